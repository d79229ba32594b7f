// Each kind of block in the three formats, and the style sheet of all pages. Colour never carries
// information alone: there is always a word or a shape too.
#include "reports/document/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <ranges>

namespace brokersim::reports {
namespace {

constexpr std::string_view page_style = R"(
:root{color-scheme:light dark;--ink:#1b1f24;--soft:#5b6673;--paper:#fff;
--line:#d5dbe1;--shade:#f3f5f7;
--leads:#1f6feb;--follows:#b9d3f5;--recovers:#d9a300;--down:#8d949c;
--fault:#b45309;--bad:#c62828;--good:#2e7d32}
@media(prefers-color-scheme:dark){:root{--ink:#e4e8ec;--soft:#9aa5b1;--paper:#14181d;--line:#323a43;
--shade:#1d232a;--leads:#58a0ff;--follows:#2c4a70;--recovers:#c79a1c;--down:#5a626b;--fault:#e08a3c;
--bad:#ff7b72;--good:#7ccf80}}
body{font:15px/1.5 system-ui,sans-serif;color:var(--ink);background:var(--paper);margin:0 auto;
max-width:1180px;padding:16px 24px}
h1{font-size:22px;margin:8px 0}h2{font-size:17px;margin:28px 0 8px}
pre,code,td.code{font:13px/1.45 ui-monospace,monospace}
pre{background:var(--shade);border:1px solid var(--line);padding:10px 12px;overflow-x:auto}
summary{cursor:pointer;color:var(--soft);margin:6px 0}pre.command{user-select:all;margin:2px 0 10px}
table{border-collapse:collapse}td,th{border-bottom:1px solid var(--line);padding:4px 14px 4px 0;
text-align:left;vertical-align:top}th{color:var(--soft);font-weight:600}
.wide{overflow-x:auto}.soft{color:var(--soft)}.verdict{font-weight:700;text-transform:uppercase}
.bad{color:var(--bad)}.good{color:var(--good)}
svg{width:100%;min-width:760px;height:auto}svg text{font:11px system-ui,sans-serif;fill:var(--ink)}
svg .soft{fill:var(--soft)}.leads{fill:var(--leads)}.follows{fill:var(--follows)}
.bare{fill:none;stroke:var(--follows)}.recovers{fill:var(--recovers)}
.down{fill:none;stroke:var(--down);stroke-dasharray:3 3}
.fault{fill:var(--fault)}.idle{fill:none;stroke:var(--fault);stroke-dasharray:2 3}
.grid{fill:none;stroke:var(--line)}.violation{stroke:var(--bad);stroke-width:2}
.failed{fill:var(--bad)}.gap{fill:var(--bad);opacity:.12}svg .end{text-anchor:end}
.bad-text{fill:var(--bad)!important}
.station{fill:var(--paper);stroke:var(--ink)}.commit{fill:none;stroke:var(--leads);stroke-width:1.6}
.commit.b1{stroke-dasharray:6 3}.commit.b2{stroke-dasharray:2 2}.commit.b3{stroke-dasharray:8 2 2 2}
@media(max-width:600px){body{padding:8px 12px}}
@media print{body{max-width:none}details{display:block}svg{min-width:0}h2{break-after:avoid}
pre{white-space:pre-wrap;overflow-wrap:anywhere;font-size:10px}td{overflow-wrap:anywhere}}
)";

constexpr std::string_view prose_style = R"(
body{max-width:860px;overflow-wrap:anywhere}h1{font-size:21px;line-height:1.35;margin:14px 0}
h2{font-size:19px;margin-top:34px}h3{font-size:17px;margin:2px 0 8px}p,ul{margin:8px 0}
a{color:var(--leads)}
article{border:1px solid var(--line);border-left:5px solid var(--down);border-radius:4px;
padding:10px 14px;margin:16px 0}article.red{border-left-color:var(--bad)}
article .verdict{font-size:13px}pre{margin:6px 0}pre.command{white-space:pre-wrap}
table{overflow-wrap:normal}
svg.curve{min-width:0;max-width:400px;padding-right:20px;box-sizing:border-box}
svg.curve text{font-size:13px}
)";

/// A run of backticks that the text does not contain.
std::string fence_for(std::string_view text, std::size_t shortest) {
    std::string fence(shortest, '`');
    while (text.find(fence) != std::string_view::npos) {
        fence += '`';
    }
    return fence;
}

std::string inline_code(std::string_view text) {
    bool const is_simple = !text.empty() && text.find_first_of("`\n\r<|") == std::string_view::npos;
    return is_simple ? "`" + clean_utf8(text) + "`" : escape_markdown(text);
}

std::string badge(Document::Tone tone, std::string_view word) {
    constexpr std::array styles = {"good", "bad", "soft"};
    return fmt::format("<span class=\"verdict {}\">{}</span>",
                       styles.at(static_cast<std::size_t>(tone)), escape_xml(word));
}

/// Calls `write` with the first items, and in a fold with the others.
template <class Items>
void fold_rest(Document& document, const Items& items, const auto& write) {
    constexpr std::ptrdiff_t open_max = 10;
    auto const rest = items.begin() + std::min(std::ssize(items), open_max);
    write(Items(items.begin(), rest));
    if (rest != items.end()) {
        document.begin_fold(fmt::format("The other {}", items.end() - rest));
        write(Items(rest, items.end()));
        document.end_fold();
    }
}

}  // namespace

std::string Document::escaped(std::string_view text) const {
    return is<Html>()       ? escape_xml(text)
           : is<Markdown>() ? escape_markdown(text)
                            : std::string{text};
}

std::string Document::written(const Pieces& pieces) const {
    using enum Piece::Style;
    std::string all;
    for (const auto& [style, words, target] : pieces) {
        std::string const text = escaped(words);
        bool const is_within_page = target.starts_with('#');
        if (const Html* const page = std::get_if<Html>(&format_);
            page != nullptr && style != plain) {
            all += style == link
                       ? fmt::format("<a href=\"{}\">{}</a>",
                                     is_within_page ? escape_xml(target)
                                                    : escape_url_path(page->link_base + target),
                                     text)
                       : fmt::format("<{0}>{1}</{0}>", style == bold ? "b" : "code", text);
        } else if (style == link && !is_within_page) {
            all += fmt::format("{} ({})", text, is<Text>() ? target : inline_code(target));
        } else {
            all += is<Text>()                    ? text
                   : style == bold               ? "**" + text + "**"
                   : style == Piece::Style::code ? inline_code(words)
                                                 : text;
        }
    }
    return all;
}

void Document::add(const std::string& block) {
    if (const Markdown* const markdown = std::get_if<Markdown>(&format_)) {
        constexpr std::size_t room_to_end = 100;
        is_full_ = is_full_ || text_.size() + block.size() + room_to_end > markdown->bytes_max;
        text_ += is_full_ ? "" : block + "\n";
    } else if (const Text* const plain = std::get_if<Text>(&format_)) {
        if (is_in_fold_ && !plain->shows_folds) {
            return;
        }
        for (auto const line : block | std::views::split('\n')) {
            text_ += plain->indent + std::string{line.begin(), line.end()} + "\n";
        }
        text_.resize(text_.size() - plain->indent.size() - 1);  // what follows the last line break
    } else {
        text_ += block;
    }
}

void Document::add(std::string_view tag, std::string_view marker, const std::string& line) {
    add(is<Html>() ? fmt::format("<{0}>{1}</{0}>\n", tag, line)
                   : fmt::format("{}{}\n", is<Markdown>() ? marker : "", line));
}

void Document::title(Tone tone, std::string_view word, std::string_view rest) {
    title_ = fmt::format("{}: {}", word, rest);
    add("h1", "# ", (is<Html>() ? badge(tone, word) : escaped(word)) + ": " + escaped(rest));
}

void Document::heading(std::string_view text) {
    add("h2", "## ", escaped(text));
}

void Document::begin_card(Tone tone, std::string_view label, std::string_view text) {
    html((tone == Tone::bad ? "<article class=\"red\">" : "<article>") + badge(tone, label));
    add("h3", "### ", (is<Html>() ? "" : escaped(label) + ": ") + escaped(text));
}

void Document::begin_fold(std::string_view caption) {
    const Text* const plain = std::get_if<Text>(&format_);
    add(plain != nullptr
            ? fmt::format("{}:{}\n", caption, plain->shows_folds ? "" : " see the report")
            : fmt::format("<details><summary>{}</summary>\n", escape_xml(caption)));
    is_in_fold_ = !is_full_;
}

void Document::end_fold() {
    text_ += std::exchange(is_in_fold_, false) && !is<Text>() ? "</details>\n\n" : "";
}

void Document::paragraph(const Pieces& pieces) {
    add("p", "", written(pieces));
}

void Document::fact(std::string label, Pieces pieces) {
    pieces.insert(pieces.begin(), {{Piece::Style::bold, std::move(label)}, " "});
    paragraph(pieces);
}

void Document::list(const std::vector<Pieces>& items) {
    std::string block;
    for (const Pieces& item : items) {
        block += is<Html>() ? "<li>" + written(item) + "</li>\n"
                            : (is<Text>() ? "  " : "- ") + written(item) + "\n";
    }
    if (!items.empty()) {
        add(is<Html>() ? "<ul>" + block + "</ul>\n" : block);
    }
}

void Document::list(const std::vector<std::string>& items) {
    std::vector<Pieces> plain;
    for (const std::string& item : items) {
        plain.push_back({item});
    }
    list(plain);
}

void Document::table(const std::vector<std::string>& head, const Rows& rows) {
    if (rows.empty()) {
        return;
    }
    std::vector<std::size_t> widths(rows.front().size());
    for (std::size_t i = 0; i < widths.size(); ++i) {
        widths[i] = head.empty() ? 0 : head[i].size();
        for (const std::vector<std::string>& row : rows) {
            widths[i] = std::max(widths[i], row[i].size());
        }
    }
    auto const line = [&](const std::vector<std::string>& cells, std::string_view tag) {
        std::string text;
        for (std::size_t i = 0; i < widths.size(); ++i) {
            std::string const cell = cells.empty() ? "" : escaped(cells[i]);
            text += is<Html>()   ? fmt::format("<{0}>{1}</{0}>", tag, cell)
                    : is<Text>() ? fmt::format("  {:<{}}", cell, widths[i])
                                 : " " + cell + " |";
        }
        return is<Html>()   ? "<tr>" + text + "</tr>\n"
               : is<Text>() ? text.erase(text.find_last_not_of(' ') + 1) + "\n"
                            : "|" + text + "\n";
    };
    std::string block = head.empty() && !is<Markdown>() ? "" : line(head, "th");
    for (std::size_t i = 0; is<Markdown>() && i <= widths.size(); ++i) {
        block += i < widths.size() ? "|---" : "|\n";
    }
    for (const std::vector<std::string>& row : rows) {
        block += line(row, "td");
    }
    add(is<Html>() ? "<div class=\"wide\"><table>" + block + "</table></div>\n" : block);
}

void Document::short_list(const std::vector<Pieces>& items) {
    fold_rest(*this, items, [&](const std::vector<Pieces>& part) { list(part); });
}

void Document::short_table(const std::vector<std::string>& head, const Rows& rows) {
    fold_rest(*this, rows, [&](const Rows& part) { table(head, part); });
}

void Document::exhibit(const Exhibit& exhibit) {
    if (!exhibit.rows.empty()) {
        paragraph({exhibit.title + ":"});
        table(exhibit.head, exhibit.rows);
    }
}

void Document::code(std::string_view language, std::string_view text) {
    std::string const lines = clean_utf8(text) + (text.ends_with('\n') ? "" : "\n");
    bool const is_command = !language.empty() && !text.contains('\n');  // one click selects it
    add(is<Html>()   ? fmt::format("<pre{}>{}</pre>\n", is_command ? " class=\"command\"" : "",
                                   escape_xml(text))
        : is<Text>() ? lines
                     : fmt::format("{0}{1}\n{2}{0}\n", fence_for(text, 3), language, lines));
}

void Document::command(const std::string& purpose, const std::string& line) {
    paragraph({purpose + ":"});
    is<Text>() ? add("    " + line + "\n") : code("sh", line);
}

void Document::curve(const Curve& curve) {
    const Point& last = curve.points.back();
    if (is<Html>()) {
        constexpr Point origin{44, 136};
        constexpr Point corner{390, 26};
        std::vector<Point> points;
        for (const Point& point : curve.points) {
            points.push_back({std::lerp(origin.x, corner.x, point.x / std::max(last.x, 1e-9)),
                              std::lerp(origin.y, corner.y, point.y / std::max(last.y, 1.0))});
        }
        Drawing drawing;
        drawing.label({0, 13}, curve.y_name);
        drawing.line("grid", {{origin.x, corner.y}, origin, {corner.x, origin.y}});
        drawing.label({38, 30}, fmt::format("{:.0f}", last.y), "soft end");
        drawing.label({38, origin.y}, "0", "soft end");
        drawing.label({corner.x, 154}, fmt::format("{:.0f} {}", std::ceil(last.x), curve.x_name),
                      "soft end");
        drawing.line("commit", points);
        return html(drawing.svg({400, 160}, curve.y_name + " by " + curve.x_name, "curve"));
    }
    // A table of the last point, and of those at about a half, a quarter .. of its x.
    constexpr std::size_t shown_max = 6;
    std::vector<std::string> xs{curve.x_name};
    std::vector<std::string> ys{curve.y_name};
    double limit = last.x;
    for (const Point& point : curve.points | std::views::reverse) {
        if (point.x <= limit && point.x >= 1 && xs.size() <= shown_max) {
            xs.insert(xs.begin() + 1, fmt::format("{:.0f}", point.x));
            ys.insert(ys.begin() + 1, fmt::format("{:.0f}", point.y));
            limit = point.x / 2;
        }
    }
    table(xs, {ys});
}

std::string Document::finish() const {
    const Html* const page = std::get_if<Html>(&format_);
    if (page == nullptr) {
        return text_ + (is_full_ ? "The rest is in summary.json and report.html.\n" : "");
    }
    return fmt::format(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta name=\"viewport\" content=\"width=device-width\">\n<title>{}</title>\n"
        "<style>{}{}</style>\n</head>\n<body>\n{}</body>\n</html>\n",
        escape_xml(page->name.empty() ? title_ : page->name), page_style,
        page->style.empty() ? prose_style : page->style, text_);
}

}  // namespace brokersim::reports
