// A Document as an HTML page that fits a phone.
#include "files/escape.h"
#include "reports/pages/document.h"
#include "reports/pages/page.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

namespace brokersim::reports {
namespace {

constexpr std::string_view document_style = R"(
body{max-width:860px;overflow-wrap:anywhere}h1{font-size:21px;line-height:1.35;margin:14px 0}
h2{font-size:19px;margin-top:34px}h3{font-size:17px;margin:2px 0 8px}p,ul{margin:8px 0}
a{color:var(--leads)}summary{cursor:pointer;color:var(--soft);margin:6px 0}
article{border:1px solid var(--line);border-left:5px solid var(--down);border-radius:4px;
padding:10px 14px;margin:16px 0}article.red{border-left-color:var(--bad)}
article .verdict{font-size:13px}pre{margin:6px 0}pre.command{white-space:pre-wrap}
table{overflow-wrap:normal}
svg.curve{min-width:0;max-width:400px;padding-right:20px;box-sizing:border-box}
svg.curve text{font-size:13px}svg.curve polyline{fill:none;stroke:var(--leads);stroke-width:2}
)";

class HtmlDocument final : public Document {
public:
    explicit HtmlDocument(std::string link_base) : link_base_{std::move(link_base)} {}

    void title(Tone tone, std::string_view word, std::string_view rest) override {
        title_ = fmt::format("{}: {}", word, rest);
        body_ += fmt::format("<h1>{}: {}</h1>\n", badge(tone, word), escape_xml(rest));
    }
    void heading(std::string_view text) override {
        body_ += fmt::format("<h2>{}</h2>\n", escape_xml(text));
    }
    void begin_card(Tone tone, std::string_view label, std::string_view text) override {
        body_ +=
            fmt::format("<article{}>{}<h3>{}</h3>\n", tone == Tone::bad ? " class=\"red\"" : "",
                        badge(tone, label), escape_xml(text));
    }
    void end_card() override { body_ += "</article>\n"; }
    void begin_fold(std::string_view caption) override {
        body_ += fmt::format("<details><summary>{}</summary>\n", escape_xml(caption));
    }
    void end_fold() override { body_ += "</details>\n"; }

    void paragraph(const Pieces& pieces) override { body_ += "<p>" + html_of(pieces) + "</p>\n"; }
    void list(const std::vector<Pieces>& items) override {
        body_ += "<ul>";
        for (const Pieces& item : items) {
            body_ += "<li>" + html_of(item) + "</li>\n";
        }
        body_ += "</ul>\n";
    }
    void table(const std::vector<std::string>& head, const Rows& rows) override {
        body_ += html_table(head, rows);
    }
    void code(std::string_view language, std::string_view text) override {
        bool const is_one_line = !language.empty() && text.find('\n') == std::string_view::npos;
        body_ += is_one_line ? fmt::format("<pre class=\"command\">{}</pre>\n", escape_xml(text))
                             : html_text(text);
    }
    void curve(const Curve& curve) override {
        constexpr double left = 44;
        constexpr double right = 390;
        constexpr double top = 26;
        constexpr double bottom = 136;
        const Curve::Point& last = curve.points.back();
        std::string points;
        for (const Curve::Point& point : curve.points) {
            points += fmt::format("{:.1f},{:.1f} ",
                                  left + (right - left) * point.x / std::max(last.x, 1e-9),
                                  bottom - (bottom - top) * point.y / std::max(last.y, 1.0));
        }
        body_ += fmt::format(
            R"(<svg class="curve" viewBox="0 0 400 160" role="img" aria-label="{0} by {1}">)"
            R"(<text x="0" y="13">{0}</text><path class="grid" fill="none" d="M{2} {4}V{5}H{3}"/>)"
            R"(<text class="soft end" x="38" y="30">{6:.0f}</text>)"
            R"(<text class="soft end" x="38" y="{5}">0</text>)"
            R"(<text class="soft end" x="{3}" y="154">{7:.0f} {1}</text>)"
            "<polyline points=\"{8}\"/></svg>\n",
            escape_xml(curve.y_name), escape_xml(curve.x_name), left, right, top, bottom, last.y,
            std::ceil(last.x), points);
    }

    std::string finish() override { return html_page(title_, body_, document_style); }

private:
    static std::string badge(Tone tone, std::string_view word) {
        return fmt::format("<span class=\"verdict {}\">{}</span>",
                           tone == Tone::good  ? "good"
                           : tone == Tone::bad ? "bad"
                                               : "soft",
                           escape_xml(word));
    }

    [[nodiscard]] std::string html_of(const Pieces& pieces) const {
        std::string html;
        for (const Piece& piece : pieces) {
            std::string const text = escape_xml(piece.text);
            switch (piece.style) {
                case Piece::Style::plain:
                    html += text;
                    break;
                case Piece::Style::bold:
                    html += "<b>" + text + "</b>";
                    break;
                case Piece::Style::code:
                    html += "<code>" + text + "</code>";
                    break;
                case Piece::Style::link:
                    html += fmt::format("<a href=\"{}\">{}</a>",
                                        escape_url_path(link_base_ + piece.target), text);
                    break;
            }
        }
        return html;
    }

    std::string link_base_;
    std::string title_;
    std::string body_;
};

}  // namespace

std::unique_ptr<Document> html_document(std::string link_base) {
    return std::make_unique<HtmlDocument>(std::move(link_base));
}

}  // namespace brokersim::reports
