// The one way in for text files: scenarios, histories, known findings, patches, bundles and
// results.
//
// A file may be compressed with gzip, and have any line ends. It is UTF-8 unless a byte-order mark
// names UTF-16 or UTF-32. Readers get UTF-8 without a mark and with line feeds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

struct gzFile_s;  // NOLINT(readability-identifier-naming): of zlib

namespace brokersim {

/// How a text was saved.
struct TextForm {
    const char* charset = nullptr;     // as its byte-order mark says; nullptr: it has none
    std::string_view line_end = "\n";  // of its first line
    bool compressed = false;
};

/// A whole text file.
struct Text {
    std::string text;
    TextForm form;
};

/// Turns UTF-8 with line feeds back into the form in which it was read; does not compress.
std::string encode(std::string_view text, const TextForm& form);

/// A reader refuses a longer text, so that a compressed file or a device cannot fill the memory.
struct SizeLimit {
    std::size_t bytes;
};
/// For files that programs write, and for one line of a history.
inline constexpr SizeLimit large_text{std::size_t{1} << 30U};

/// Reads block by block, so that a long history need not fit in memory.
class TextInput {
public:
    /// If the file cannot be opened, error() says why, and the text is empty.
    explicit TextInput(const std::string& path);
    /// Of all streams, only std::cin may be compressed.
    explicit TextInput(std::istream& in);
    TextInput(const TextInput&) = delete;
    TextInput& operator=(const TextInput&) = delete;
    ~TextInput();

    /// The next line without its line feed, valid until the next call; nullopt at the end.
    [[nodiscard]] std::optional<std::string_view> next_line();
    /// Whether no text follows that line. Invalidates it, and may wait for input.
    [[nodiscard]] bool is_at_end();
    /// Reads the first `most` bytes instead of lines.
    [[nodiscard]] std::expected<Text, std::string> take(std::size_t most);

    /// Why the text ended early; empty: it did not.
    [[nodiscard]] const std::string& error() const { return error_; }
    /// Whether the text that was read is right, and only its end is missing.
    [[nodiscard]] bool is_cut() const;

private:
    /// Appends to `text_`. Returns false at the end.
    bool read_block();
    std::string read_bytes();

    gzFile_s* file_ = nullptr;
    std::istream* stream_ = nullptr;
    std::optional<TextForm> form_;  // known from the first block
    std::string undecoded_;         // the beginning of a character
    bool after_return_ = false;
    std::string text_;
    std::size_t next_ = 0;  // the next line in `text_`
    std::string error_;
};

/// Reads a whole file or stream. Errors: why it cannot be read, without its path.
std::expected<Text, std::string> read_text(const std::string& path, SizeLimit limit = large_text);
std::expected<Text, std::string> read_text(std::istream& in, SizeLimit limit = large_text);
/// Reads the first `most` bytes of a file's text.
std::expected<Text, std::string> read_text(const std::string& path, std::size_t most);

/// Reads a file that is no text, such as trace.hash, up to the limit large_text.
std::expected<std::string, std::string> read_bytes(const std::string& path);

}  // namespace brokersim
