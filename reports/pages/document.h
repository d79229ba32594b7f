// Document: a report that is composed once, and comes out as HTML or as Markdown.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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
    std::string target;  // of a link: a file, relative to the campaign's folder
};
using Pieces = std::vector<Piece>;

/// A curve of counts that grows from left to right.
struct Curve {
    struct Point {
        double x = 0;
        double y = 0;
    };
    std::string x_name;
    std::string y_name;
    std::vector<Point> points;  // at least one
};

class Document {
public:
    enum class Tone : std::uint8_t { good, bad, neutral };
    using Rows = std::vector<std::vector<std::string>>;

    Document() = default;
    Document(const Document&) = delete;
    Document& operator=(const Document&) = delete;
    virtual ~Document() = default;

    /// The first line of the document: `word`, highlighted, and the rest of its sentence.
    virtual void title(Tone tone, std::string_view word, std::string_view rest) = 0;
    virtual void heading(std::string_view text) = 0;
    virtual void begin_card(Tone tone, std::string_view label, std::string_view text) = 0;
    virtual void end_card() = 0;
    /// The blocks up to end_fold() are hidden until the reader asks for them.
    virtual void begin_fold(std::string_view caption) = 0;
    virtual void end_fold() = 0;

    virtual void paragraph(const Pieces& pieces) = 0;
    virtual void list(const std::vector<Pieces>& items) = 0;
    virtual void table(const std::vector<std::string>& head, const Rows& rows) = 0;
    /// Text to read or copy as it stands. language: "sh", "json", or empty.
    virtual void code(std::string_view language, std::string_view text) = 0;
    virtual void curve(const Curve& curve) = 0;

    [[nodiscard]] virtual std::string finish() = 0;
};

/// One file that needs no network. link_base: the path from the page to the campaign's folder; it
/// is empty or ends with a slash.
std::unique_ptr<Document> html_document(std::string link_base);

/// Links become paths, since a CI page or a ticket is far from the campaign's folder. Ends with a
/// note before the first block that would exceed `bytes_max`.
std::unique_ptr<Document> markdown_document(std::size_t bytes_max);

}  // namespace brokersim::reports
