// Document: a report that is described once, and comes out as text, Markdown or HTML.
#pragma once

#include "reports/document/drawing.h"
#include "reports/terms/exhibit.h"

#include <cstdint>
#include <utility>
#include <variant>

namespace brokersim::reports {

/// A piece of a paragraph. Its text is plain; the document escapes it.
struct Piece {
    enum class Style : std::uint8_t { plain, bold, code, link };

    Piece(std::string words) : text{std::move(words)} {}  // implicit, as most pieces are plain
    Piece(const char* words) : text{words} {}
    Piece(Style how, std::string words, std::string path = {})
        : style{how}, text{std::move(words)}, target{std::move(path)} {}

    Style style = Style::plain;
    std::string text;
    std::string target;  // of a link: a file, relative to the campaign's folder, or "#.."
};
using Pieces = std::vector<Piece>;

/// A curve of counts that grows from left to right.
struct Curve {
    std::string x_name;
    std::string y_name;
    std::vector<Point> points;  // at least one
};

class Document {
public:
    /// For a console.
    struct Text {
        std::string indent = {};  // begins every line
        bool shows_folds = true;  // false: only their captions, which refer to the report
    };
    /// For GitHub and GitLab. Links become paths, since a CI page or a ticket is far from the
    /// campaign's folder. Ends with a note before the first block that would exceed `bytes_max`.
    struct Markdown {
        std::size_t bytes_max = SIZE_MAX;
    };
    /// One file that needs no network: it opens from a folder or a CI artifact, prints, and is
    /// readable in a text browser.
    struct Html {
        std::string link_base =
            {};                 // the path to the campaign's folder; empty or ends with a slash
        std::string name = {};  // of the page; empty: its title
        std::string_view style = {};  // further CSS; empty: that of a narrow page of prose
    };
    enum class Tone : std::uint8_t { good, bad, neutral };
    using Rows = std::vector<std::vector<std::string>>;

    explicit Document(std::variant<Text, Markdown, Html> format) : format_{std::move(format)} {}

    /// The first line of the document: `word`, highlighted, and the rest of its sentence.
    void title(Tone tone, std::string_view word, std::string_view rest);
    void heading(std::string_view text);
    void begin_card(Tone tone, std::string_view label, std::string_view text);
    void end_card() { html("</article>\n"); }
    /// The blocks up to end_fold() are hidden until the reader asks for them.
    void begin_fold(std::string_view caption);
    void end_fold();

    void paragraph(const Pieces& pieces);
    /// A paragraph that begins with a bold label.
    void fact(std::string label, Pieces pieces);
    /// Lists and tables without items are left out.
    void list(const std::vector<Pieces>& items);
    void list(const std::vector<std::string>& items);
    /// head: empty if the first cell labels each row.
    void table(const std::vector<std::string>& head, const Rows& rows);
    /// The same, but all that follows the first ten items is in a fold.
    void short_list(const std::vector<Pieces>& items);
    void short_table(const std::vector<std::string>& head, const Rows& rows);
    void exhibit(const Exhibit& exhibit);
    /// Text to read or copy as it stands. language: "sh", "json", or empty.
    void code(std::string_view language, std::string_view text);
    /// A line to copy, below its purpose.
    void command(const std::string& purpose, const std::string& line);
    void curve(const Curve& curve);
    /// Markup that only the page has, such as a drawing.
    void html(std::string_view markup) { text_ += is<Html>() ? markup : ""; }

    [[nodiscard]] std::string finish() const;

private:
    template <class Format>
    [[nodiscard]] bool is() const {
        return std::holds_alternative<Format>(format_);
    }
    [[nodiscard]] std::string escaped(std::string_view text) const;
    [[nodiscard]] std::string written(const Pieces& pieces) const;
    /// Adds whole lines, which are escaped already.
    void add(const std::string& block);
    /// Adds a block of one line, with the HTML tag or the Markdown marker.
    void add(std::string_view tag, std::string_view marker, const std::string& line);

    std::variant<Text, Markdown, Html> format_;
    std::string title_;
    std::string text_;
    bool is_full_ = false;
    bool is_in_fold_ = false;
};

}  // namespace brokersim::reports
