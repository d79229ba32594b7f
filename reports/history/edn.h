// Reads EDN, the notation of Jepsen's histories, one operation at a time.
//
// It takes all that Clojure prints, such as #object[..], ##Inf, 1/2 and #"regex", because errors in
// a history hold any value. Tags are dropped. Debian has no library for it.
// Source: github.com/edn-format/edn, and clojure.org/reference/reader.
#pragma once

#include "files/text_input.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

inline constexpr std::size_t edn_depth_max = 200;
inline constexpr std::size_t edn_values_max = 1U << 25U;  // in one operation

/// Why a text is no EDN, or past a limit.
struct EdnError {
    std::string text;
    bool is_cut = false;  // the text ends inside a value
};

/// A value. It is valid until the reader reads the next operation.
class Edn {
public:
    /// atom: a number, keyword, symbol or character, also nil. list: also a vector or a set.
    enum class Kind : std::uint8_t { atom, string, list, map };
    struct Node {
        std::uint32_t text_begin;
        std::uint32_t text_end;
        std::uint32_t size;  // of its tree, which follows it
        Kind kind;
    };

    Edn(const Node* node, const char* texts) : node_{node}, texts_{texts} {}

    [[nodiscard]] Kind kind() const { return node_->kind; }
    /// An atom as written, or the content of a string.
    [[nodiscard]] std::string_view text() const {
        return {texts_ + node_->text_begin, texts_ + node_->text_end};
    }
    [[nodiscard]] bool is(std::string_view atom) const {
        return kind() == Kind::atom && text() == atom;
    }

    /// An Edn is also the iterator over its siblings. Those in a map are keys and values in turn.
    [[nodiscard]] Edn begin() const { return {node_ + 1, texts_}; }
    [[nodiscard]] Edn end() const { return {node_ + node_->size, texts_}; }
    Edn operator*() const { return *this; }
    Edn& operator++() { return *this = end(); }
    friend bool operator==(const Edn&, const Edn&) = default;

    /// The value of a key of a map, or the item of a list at an index; nil if there is none.
    [[nodiscard]] Edn operator[](std::string_view key) const;
    [[nodiscard]] Edn at(std::size_t index) const;

private:
    const Node* node_;
    const char* texts_;
};

class EdnReader {
public:
    /// first: the text that has been taken from `in` already, which ends in line `line`.
    /// on_comment: gets each comment, without its semicolon.
    EdnReader(TextInput& in, std::string first, std::uint32_t line,
              std::function<void(std::string_view)> on_comment);

    /// Reads the next value at the top level, or in a list there. Returns false at the end. Throws
    /// EdnError.
    bool next();
    [[nodiscard]] Edn value() const { return {nodes_.data(), texts_.data()}; }
    /// The line in which that value began.
    [[nodiscard]] std::uint32_t first_line() const { return first_line_; }
    [[nodiscard]] std::uint32_t line() const { return line_; }

private:
    bool next_line();
    /// Skips blanks, comments and discarded values. Returns false at the end of the text.
    bool skip(std::size_t depth);
    void read(std::size_t depth);
    void discard(std::size_t depth);
    void read_items(Edn::Kind kind, char closer, std::size_t depth);
    enum class Escapes : std::uint8_t { decoded, kept };
    void read_string(Escapes escapes);
    void read_escape();
    std::string_view take_atom();
    void add(Edn::Kind kind);
    void append(std::string_view text);

    TextInput& in_;
    std::string first_;
    std::string_view rest_;  // of the line
    std::uint32_t line_;
    std::uint32_t first_line_ = 0;
    char closer_ = 0;  // of the list around all operations; 0: there is none
    std::function<void(std::string_view)> on_comment_;
    std::vector<Edn::Node> nodes_;
    std::string texts_;
};

}  // namespace brokersim::reports
