// The lines of a text, as views into one buffer: for files with millions of lines.
#pragma once

#include "files/text_input.h"

#include <cstddef>
#include <cstring>
#include <memory>
#include <optional>
#include <string_view>

namespace brokersim {

class TextLines {
public:
    /// A line feed follows every line in memory, and a parser may load so many bytes from there on.
    static constexpr std::size_t padding_bytes = 32;

    explicit TextLines(TextInput& in) : in_{in} {}

    /// The next line without its line feed, valid until the next call; nullopt at the end of the
    /// text, where TextInput::error() says whether something is missing.
    [[nodiscard]] std::optional<std::string_view> next() {
        if (next_ == whole_ && !read_lines()) {
            return std::nullopt;
        }
        const char* const begin = buffer_.get() + next_;
        const auto* const end = static_cast<const char*>(std::memchr(begin, '\n', whole_ - next_));
        next_ += static_cast<std::size_t>(end - begin) + 1;
        return std::string_view{begin, end};
    }

    /// For a parser that finds the ends of lines itself: the next lines, each with its line feed;
    /// empty at the end of the text. They are valid until all of them were skipped or returned.
    [[nodiscard]] std::string_view peek() {
        if (next_ == whole_ && !read_lines()) {
            return {};
        }
        return {buffer_.get() + next_, whole_ - next_};
    }
    /// Skips the lines of peek() up to this line feed.
    void skip_through(const char* line_feed) {
        next_ = static_cast<std::size_t>(line_feed - buffer_.get()) + 1;
    }

    /// Whether no text follows the line that next() returned. May wait for input.
    [[nodiscard]] bool is_last();

private:
    /// Replaces the lines that were returned by at least one more. Returns false at the end.
    bool read_lines();
    void make_room();

    TextInput& in_;
    std::unique_ptr<char[]> buffer_;
    std::size_t capacity_ = 0;
    // Positions in the buffer, ascending.
    std::size_t next_ = 0;   // of the next line
    std::size_t whole_ = 0;  // behind the last line feed
    std::size_t size_ = 0;   // behind the last byte
};

}  // namespace brokersim
