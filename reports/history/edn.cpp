// Recursive descent over the lines of the input, into one flat array of nodes.
#include "reports/history/edn.h"

#include "files/escape.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace brokersim::reports {

namespace {

constexpr Edn::Node nil_node{0, 3, 1, Edn::Kind::atom};
const Edn nil{&nil_node, "nil"};

constexpr bool is_blank(char c) {
    return c == ' ' || c == ',' || (c >= '\t' && c <= '\r');
}

constexpr bool is_closer(char c) {
    return c == ']' || c == ')' || c == '}';
}

constexpr bool ends_atom(char c) {
    return is_blank(c) || is_closer(c) || c == '[' || c == '(' || c == '{' || c == '"' || c == ';';
}

EdnError cut_off() {
    return {"the text ends inside an operation", true};
}

}  // namespace

Edn Edn::operator[](std::string_view key) const {
    for (Edn at = begin(); kind() == Kind::map && at != end(); ++(++at)) {
        if (at.is(key)) {
            return at.end();
        }
    }
    return nil;
}

Edn Edn::at(std::size_t index) const {
    for (Edn const item : *this) {
        if (kind() == Kind::list && index-- == 0) {
            return item;
        }
    }
    return nil;
}

EdnReader::EdnReader(TextInput& in, std::string first, std::uint32_t line,
                     std::function<void(std::string_view)> on_comment)
    : in_{in},
      first_{std::move(first)},
      rest_{first_},
      line_{line},
      on_comment_{std::move(on_comment)} {}

bool EdnReader::next_line() {
    std::optional<std::string_view> const line = in_.next_line();
    rest_ = line.value_or("");
    line_ += line ? 1U : 0U;
    return line.has_value();
}

bool EdnReader::next() {
    nodes_.clear();
    texts_.clear();
    for (; skip(0); rest_.remove_prefix(1)) {
        char const c = rest_.front();
        if (closer_ == 0 && (c == '[' || c == '(')) {
            closer_ = c == '[' ? ']' : ')';
        } else if (closer_ != 0 && c == closer_) {
            closer_ = 0;
        } else {
            first_line_ = line_;
            read(0);
            return true;
        }
    }
    if (closer_ != 0) {
        throw EdnError{"the list of operations has no end", true};
    }
    return false;
}

bool EdnReader::skip(std::size_t depth) {
    while (!rest_.empty() || next_line()) {
        if (rest_.empty()) {
            continue;
        }
        if (is_blank(rest_.front())) {
            rest_.remove_prefix(1);
        } else if (rest_.front() == ';') {
            on_comment_(std::exchange(rest_, {}).substr(1));
        } else if (rest_.starts_with("#_")) {
            rest_.remove_prefix(2);
            discard(depth + 1);
        } else {
            return true;
        }
    }
    return false;
}

void EdnReader::discard(std::size_t depth) {
    std::size_t const kept = nodes_.size();
    read(depth);
    nodes_.resize(kept);
}

void EdnReader::read(std::size_t depth) {
    if (depth > edn_depth_max) {
        throw EdnError{fmt::format("values are nested more than {} deep", edn_depth_max)};
    }
    if (!skip(depth)) {
        throw cut_off();
    }
    char const c = rest_.front();
    if (is_closer(c)) {
        throw EdnError{fmt::format("{} stands where a value must", c)};
    }
    if (c == '[' || c == '(') {
        read_items(Edn::Kind::list, c == '[' ? ']' : ')', depth);
    } else if (c == '{') {
        read_items(Edn::Kind::map, '}', depth);
    } else if (c == '"') {
        read_string(Escapes::decoded);
    } else if (c == '^') {  // metadata, then its value
        rest_.remove_prefix(1);
        discard(depth + 1);
        read(depth + 1);
    } else if (c != '#' || rest_.starts_with("##") || rest_.starts_with("#'")) {
        add(Edn::Kind::atom);
        append(take_atom());
    } else if (take_atom() == "#" && rest_.starts_with('{')) {
        read_items(Edn::Kind::list, '}', depth);
    } else if (rest_.starts_with('"')) {  // a regular expression
        read_string(Escapes::kept);
    } else {
        read(depth + 1);
    }
}

void EdnReader::read_items(Edn::Kind kind, char closer, std::size_t depth) {
    std::size_t const index = nodes_.size();
    add(kind);
    rest_.remove_prefix(1);
    std::size_t items = 0;
    for (; !skip(depth) || rest_.front() != closer; ++items) {
        if (!rest_.empty() && is_closer(rest_.front())) {
            throw EdnError{fmt::format("{} stands where {} must", rest_.front(), closer)};
        }
        read(depth + 1);
    }
    if (kind == Edn::Kind::map && items % 2 != 0) {
        throw EdnError{"the last key of a map has no value"};
    }
    rest_.remove_prefix(1);
    nodes_[index].size = static_cast<std::uint32_t>(nodes_.size() - index);
}

void EdnReader::read_string(Escapes escapes) {
    add(Edn::Kind::string);
    rest_.remove_prefix(1);
    while (!rest_.starts_with('"')) {
        std::size_t const plain = std::min(rest_.find_first_of("\"\\"), rest_.size());
        append(rest_.substr(0, plain));
        rest_.remove_prefix(plain);
        if (rest_.size() > 1 && rest_.front() == '\\' && escapes == Escapes::decoded) {
            read_escape();
        } else if (rest_.size() > 1 && rest_.front() == '\\') {
            append(rest_.substr(0, 2));
            rest_.remove_prefix(2);
        } else if (!rest_.starts_with('"')) {
            if (!next_line()) {
                throw cut_off();
            }
            append("\n");
        }
    }
    rest_.remove_prefix(1);
}

/// Clojure prints the escapes that JSON has. A character may take two \u.
void EdnReader::read_escape() {
    constexpr std::size_t unit = 6;
    std::size_t size = rest_[1] == 'u' ? unit : 2;
    while (size >= unit && size < rest_.size() && rest_.substr(size).starts_with("\\u")) {
        size += unit;
    }
    std::string_view const escape = rest_.substr(0, size);
    auto const text = nlohmann::json::parse(fmt::format("\"{}\"", escape), nullptr, false);
    if (!text.is_string()) {
        throw EdnError{fmt::format("a string has the unknown escape {}", visible_excerpt(escape)),
                       size > rest_.size() && in_.is_at_end()};
    }
    append(text.get_ref<const std::string&>());
    rest_.remove_prefix(escape.size());
}

std::string_view EdnReader::take_atom() {
    // Any character may follow a backslash.
    std::size_t size = std::min<std::size_t>(rest_.front() == '\\' ? 2 : 1, rest_.size());
    while (size < rest_.size() && !ends_atom(rest_[size])) {
        ++size;
    }
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
}

void EdnReader::add(Edn::Kind kind) {
    if (nodes_.size() == edn_values_max) {
        throw EdnError{fmt::format("an operation has more than {} values", edn_values_max)};
    }
    auto const at = static_cast<std::uint32_t>(texts_.size());
    nodes_.push_back({at, at, 1, kind});
}

void EdnReader::append(std::string_view text) {
    if (texts_.size() + text.size() > large_text.bytes) {
        throw EdnError{fmt::format("an operation has more than {} MiB", large_text.bytes >> 20U)};
    }
    texts_ += text;
    nodes_.back().text_end = static_cast<std::uint32_t>(texts_.size());
}

}  // namespace brokersim::reports
