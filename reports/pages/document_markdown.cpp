// A Document as the Markdown of GitHub and GitLab.
#include "files/escape.h"
#include "reports/pages/document.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim::reports {
namespace {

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

std::string markdown_of(const Pieces& pieces) {
    std::string text;
    for (const Piece& piece : pieces) {
        switch (piece.style) {
            case Piece::Style::plain:
                text += escape_markdown(piece.text);
                break;
            case Piece::Style::bold:
                text += "**" + escape_markdown(piece.text) + "**";
                break;
            case Piece::Style::code:
                text += inline_code(piece.text);
                break;
            case Piece::Style::link:
                text +=
                    fmt::format("{} ({})", escape_markdown(piece.text), inline_code(piece.target));
                break;
        }
    }
    return text;
}

std::string markdown_row(const std::vector<std::string>& cells) {
    std::string row = "|";
    for (const std::string& cell : cells) {
        row += " " + escape_markdown(cell) + " |";
    }
    return row + "\n";
}

class MarkdownDocument final : public Document {
public:
    explicit MarkdownDocument(std::size_t bytes_max) : bytes_max_{bytes_max} {}

    void title(Tone /*tone*/, std::string_view word, std::string_view rest) override {
        add(fmt::format("# {}: {}\n", escape_markdown(word), escape_markdown(rest)));
    }
    void heading(std::string_view text) override { add("## " + escape_markdown(text) + "\n"); }
    void begin_card(Tone /*tone*/, std::string_view label, std::string_view text) override {
        add(fmt::format("### {}: {}\n", escape_markdown(label), escape_markdown(text)));
    }
    void end_card() override {}
    void begin_fold(std::string_view caption) override {
        add(fmt::format("<details><summary>{}</summary>\n", escape_xml(caption)));
        is_in_fold_ = !is_full_;
    }
    void end_fold() override { text_ += std::exchange(is_in_fold_, false) ? "</details>\n\n" : ""; }

    void paragraph(const Pieces& pieces) override { add(markdown_of(pieces) + "\n"); }
    void list(const std::vector<Pieces>& items) override {
        std::string block;
        for (const Pieces& item : items) {
            block += "- " + markdown_of(item) + "\n";
        }
        add(block);
    }
    void table(const std::vector<std::string>& head, const Rows& rows) override {
        std::string block = markdown_row(head) + "|";
        for (std::size_t i = 0; i < head.size(); ++i) {
            block += "---|";
        }
        block += "\n";
        for (const std::vector<std::string>& row : rows) {
            block += markdown_row(row);
        }
        add(block);
    }
    void code(std::string_view language, std::string_view text) override {
        add(fmt::format("{0}{1}\n{2}{3}{0}\n", fence_for(text, 3), language, clean_utf8(text),
                        text.ends_with('\n') ? "" : "\n"));
    }
    /// A table of the last point, and of those at about a half, a quarter .. of its x.
    void curve(const Curve& curve) override {
        constexpr std::size_t shown_max = 6;
        std::vector<std::string> xs;
        std::vector<std::string> ys;
        double limit = curve.points.back().x;
        for (auto point = curve.points.rbegin(); point != curve.points.rend(); ++point) {
            if (point->x <= limit && point->x >= 1 && xs.size() < shown_max) {
                xs.insert(xs.begin(), fmt::format("{:.0f}", point->x));
                ys.insert(ys.begin(), fmt::format("{:.0f}", point->y));
                limit = point->x / 2;
            }
        }
        xs.insert(xs.begin(), curve.x_name);
        ys.insert(ys.begin(), curve.y_name);
        table(xs, {ys});
    }

    std::string finish() override {
        return text_ + (is_full_ ? "The rest is in summary.json and report.html.\n" : "");
    }

private:
    void add(const std::string& block) {
        constexpr std::size_t room_to_end = 100;
        is_full_ = is_full_ || text_.size() + block.size() + room_to_end > bytes_max_;
        text_ += is_full_ ? "" : block + "\n";
    }

    std::size_t bytes_max_;
    std::string text_;
    bool is_full_ = false;
    bool is_in_fold_ = false;
};

}  // namespace

std::unique_ptr<Document> markdown_document(std::size_t bytes_max) {
    return std::make_unique<MarkdownDocument>(bytes_max);
}

}  // namespace brokersim::reports
