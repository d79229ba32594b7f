// The one way in for text files: scenarios, histories, known findings, patches, bundles and
// results.
//
// A file says by its content how it was saved: UTF-8, UTF-16 or UTF-32, with or without a
// byte-order mark; line feeds, carriage returns or both; compressed with gzip. Readers get UTF-8
// without a mark and with line feeds. Other forms are named, with the way out.
#pragma once

#include "files/encoding.h"

#include <cstddef>
#include <expected>
#include <functional>
#include <istream>
#include <memory>
#include <streambuf>
#include <string>

namespace brokersim {

/// Undoes a compression, block by block.
class Unpacker {
public:
    Unpacker() = default;
    Unpacker(const Unpacker&) = delete;
    Unpacker& operator=(const Unpacker&) = delete;
    virtual ~Unpacker() = default;

    /// Appends the content of the next packed bytes to `text`. Returns false if they are damaged.
    virtual bool unpack(std::string_view packed, std::string& text) = 0;
    /// Whether nothing is missing at the end.
    [[nodiscard]] virtual bool complete() const = 0;
};

/// Reads gzip from now on. Without this call, a compressed file is refused with the way out: not
/// every program that judges a history links zlib.
void read_gzip_with(std::unique_ptr<Unpacker> (*make)());

/// Reads up to `most` bytes to `to`. Returns their number, 0 at the end; an error sets errno and
/// returns -1.
using ReadBytes = std::function<std::ptrdiff_t(char* to, std::size_t most)>;

/// Decodes while it reads, so that a long history need not fit in memory.
class TextBuffer final : public std::streambuf {
public:
    static constexpr std::size_t block_bytes = 1U << 16U;

    explicit TextBuffer(ReadBytes read) : read_{std::move(read)} {}

    /// Reads up to `most` bytes of the text, at least one, to `to`. Returns their number, 0 at the
    /// end. UTF-8 with line feeds goes there from the file without a copy.
    std::size_t read_some(char* to, std::size_t most);

    /// Ends the text with an error.
    void fail(std::string why);

    /// Why the text ended before its end; empty: it did not.
    [[nodiscard]] const std::string& error() const { return error_; }
    /// Whether the text that was read is right, and only its end is missing.
    [[nodiscard]] bool is_cut() const { return cut_; }
    /// How the file was saved; known once something was read.
    [[nodiscard]] const TextForm& form() const { return form_; }

protected:
    int_type underflow() override;

private:
    [[nodiscard]] bool needs_no_decoding() const;
    /// Empty at the end, and after an error.
    std::string_view read_from_file(char* to, std::size_t most);
    void read_block();
    void begin();
    bool unpack(std::string_view packed);
    void add_lines(std::string_view text);

    ReadBytes read_;
    std::unique_ptr<char[]> block_;  // read from the file at once
    std::unique_ptr<Unpacker> unpacker_;
    std::string bytes_;  // unpacked, not yet decoded
    std::string text_;   // what the reader gets next
    std::string error_;
    TextForm form_;
    bool begun_ = false;
    bool ended_ = false;
    bool cut_ = false;
    bool line_ended_ = false;  // the form has the first line end
    bool after_return_ = false;
};

/// A text file, or another stream, as a stream of UTF-8 lines.
class TextInput final : public std::istream {
public:
    /// Opens a file. If that fails, error() says why, and the stream is at its end.
    explicit TextInput(const std::string& path);
    /// Decodes `in`, such as standard input.
    explicit TextInput(std::istream& in);

    std::size_t read_some(char* to, std::size_t most) { return buffer_.read_some(to, most); }
    void fail(std::string why) { buffer_.fail(std::move(why)); }
    [[nodiscard]] const std::string& error() const { return buffer_.error(); }
    [[nodiscard]] bool is_cut() const { return buffer_.is_cut(); }
    [[nodiscard]] const TextForm& form() const { return buffer_.form(); }

private:
    TextBuffer buffer_;
};

/// A whole text file.
struct Text {
    std::string text;
    TextForm form;
};

/// A reader refuses a longer text, so that a compressed file or a device cannot fill the memory.
struct SizeLimit {
    std::size_t bytes;
};
/// For files that programs write, and for one line of a history.
inline constexpr SizeLimit large_text{std::size_t{1} << 30U};

/// "it is larger than 16 MiB"
std::string too_large(SizeLimit limit);

/// Reads a whole file or stream. Errors: why it cannot be read, without its path.
std::expected<Text, std::string> read_text(const std::string& path, SizeLimit limit = large_text);
std::expected<Text, std::string> read_text(std::istream& in, SizeLimit limit = large_text);
/// Reads the first `most` bytes of a file's text.
std::expected<Text, std::string> read_text(const std::string& path, std::size_t most);

/// Reads a file that is no text, such as trace.hash, up to the limit large_text.
std::expected<std::string, std::string> read_bytes(const std::string& path);

}  // namespace brokersim
