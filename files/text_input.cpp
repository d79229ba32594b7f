// Reads blocks, unpacks and decodes them, and makes all line ends equal.
#include "files/text_input.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <iostream>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr std::size_t block_bytes = TextBuffer::block_bytes;
constexpr std::string_view gzip_mark = "\x1f\x8b";
std::unique_ptr<Unpacker> (*make_gunzip)() = nullptr;

/// Files that are no text, by their first bytes.
struct Foreign {
    std::string_view begin;
    std::string_view what;
};
constexpr std::array foreign = {
    Foreign{"\x28\xb5\x2f\xfd", "it is compressed with zstd: unpack it first, with `zstd -d`"},
    Foreign{"\xfd\x37zXZ", "it is compressed with xz: unpack it first, with `xz -d`"},
    Foreign{"BZh", "it is compressed with bzip2: unpack it first, with `bzip2 -d`"},
    Foreign{"\x04\x22\x4d\x18", "it is compressed with lz4: unpack it first, with `lz4 -d`"},
    Foreign{"PK\x03\x04", "it is a zip archive: unpack it first, with `unzip`"},
    Foreign{"7z\xbc\xaf", "it is a 7z archive: unpack it first, with `7z x`"},
    Foreign{"version https://git-lfs.github.com/spec/",
            "it is only the pointer of Git LFS: fetch the file itself, with `git lfs pull`"},
    Foreign{"SQLite format 3", "it is an SQLite database, no text"},
    Foreign{"%PDF-", "it is a PDF, no text"}};

std::string reason_of(int error) {
    return error == ENOENT ? "there is no such file" : std::strerror(error);
}

/// A tar archive has its name behind that of the first file.
bool is_tar(std::string_view bytes) {
    constexpr std::size_t place = 257;
    return bytes.size() > place + 5 && bytes.substr(place, 5) == "ustar";
}

ReadBytes reader_of(const std::string& path) {
    struct File {
        explicit File(const std::string& path)
            : descriptor{::open(path.c_str(), O_RDONLY | O_CLOEXEC)}, error{errno} {}
        File(const File&) = delete;
        File& operator=(const File&) = delete;
        ~File() {
            if (descriptor >= 0) {
                ::close(descriptor);
            }
        }
        int descriptor;
        int error;
    };
    return [file = std::make_shared<File>(path)](char* to, std::size_t most) -> std::ptrdiff_t {
        if (file->descriptor < 0) {
            errno = file->error;
            return -1;
        }
        ssize_t got = -1;
        do {
            got = ::read(file->descriptor, to, most);
        } while (got < 0 && errno == EINTR);
        return got;
    };
}

std::expected<Text, std::string> read_up_to(TextInput& input, std::size_t most) {
    Text read;
    auto const block = std::make_unique_for_overwrite<char[]>(block_bytes);
    while (read.text.size() < most) {
        input.read(block.get(), static_cast<std::streamsize>(
                                    std::min<std::size_t>(block_bytes, most - read.text.size())));
        if (input.gcount() == 0) {
            break;
        }
        read.text.append(block.get(), static_cast<std::size_t>(input.gcount()));
    }
    if (!input.error().empty()) {
        return std::unexpected(input.error());
    }
    read.form = input.form();
    return read;
}

std::expected<Text, std::string> read_all(TextInput& input, SizeLimit limit) {
    auto read = read_up_to(input, limit.bytes);
    if (read && input.peek() != TextInput::traits_type::eof()) {
        return std::unexpected(too_large(limit));
    }
    return read;
}

}  // namespace

void read_gzip_with(std::unique_ptr<Unpacker> (*make)()) {
    make_gunzip = make;
}

TextBuffer::int_type TextBuffer::underflow() {
    text_.clear();
    while (text_.empty() && !ended_) {
        read_block();
    }
    setg(text_.data(), text_.data(), text_.data() + text_.size());
    return text_.empty() ? traits_type::eof() : traits_type::to_int_type(text_.front());
}

std::size_t TextBuffer::read_some(char* to, std::size_t most) {
    if (gptr() == egptr() && needs_no_decoding()) {
        std::string_view const block = read_from_file(to, most);
        if (block.find('\r') == std::string_view::npos) {
            return block.size();
        }
        text_.clear();
        add_lines(block);
        setg(text_.data(), text_.data(), text_.data() + text_.size());
    }
    if (sgetc() == traits_type::eof()) {
        return 0;
    }
    return static_cast<std::size_t>(
        sgetn(to, std::min(static_cast<std::streamsize>(most), in_avail())));
}

bool TextBuffer::needs_no_decoding() const {
    return !ended_ && line_ended_ && !after_return_ && !form_.compressed &&
           form_.encoding == Encoding::utf8;
}

std::string_view TextBuffer::read_from_file(char* to, std::size_t most) {
    std::ptrdiff_t const got = read_(to, most);
    if (got < 0) {
        fail(reason_of(errno));
        return {};
    }
    ended_ = got == 0;
    return {to, static_cast<std::size_t>(got)};
}

void TextBuffer::read_block() {
    if (block_ == nullptr) {
        block_ = std::make_unique_for_overwrite<char[]>(block_bytes);
    }
    std::string_view const block = read_from_file(block_.get(), block_bytes);
    if (!error_.empty() || !unpack(block)) {
        return;
    }
    constexpr std::size_t enough = 512;  // to know what it is
    if (!begun_ && bytes_.size() < enough && !ended_) {
        return;
    }
    if (!begun_) {
        begin();
    }
    std::string decoded;
    if (!decode(form_.encoding, bytes_, decoded)) {
        fail("it is damaged: half a character of UTF-16 or UTF-32");
    }
    add_lines(decoded);
}

/// Appends the unpacked bytes to `bytes_`.
bool TextBuffer::unpack(std::string_view packed) {
    if (!begun_ && !form_.compressed && (bytes_ + std::string{packed}).starts_with(gzip_mark)) {
        if (make_gunzip == nullptr) {
            fail("it is compressed with gzip: unpack it first, with `gzip -d`");
            return false;
        }
        form_.compressed = true;
        unpacker_ = make_gunzip();
        bytes_.append(packed);
        std::string const all = std::move(bytes_);
        bytes_.clear();
        return unpack(all);
    }
    if (unpacker_ == nullptr) {
        bytes_.append(packed);
        return true;
    }
    if (!unpacker_->unpack(packed, bytes_)) {
        fail("its compressed data is damaged");
    } else if (ended_ && !unpacker_->complete()) {
        error_ = "its compressed data is cut off";
        cut_ = true;
    }
    return true;
}

void TextBuffer::begin() {
    begun_ = true;
    for (const Foreign& one : foreign) {
        if (bytes_.starts_with(one.begin)) {
            fail(std::string{one.what});
            return;
        }
    }
    if (is_tar(bytes_)) {
        fail("it is a tar archive: unpack it first, with `tar -x`");
        return;
    }
    bool const compressed = form_.compressed;
    form_ = form_of(bytes_);
    form_.compressed = compressed;
    bytes_.erase(0, mark_size(form_));
}

void TextBuffer::fail(std::string why) {
    error_ = std::move(why);
    ended_ = true;
    bytes_.clear();
}

void TextBuffer::add_lines(std::string_view text) {
    if (after_return_ && text.starts_with('\n')) {
        text.remove_prefix(1);  // the line feed of a pair that two blocks share
        form_.line_end = form_.line_end == LineEnd::cr ? LineEnd::crlf : form_.line_end;
    }
    after_return_ = text.empty() ? after_return_ : text.ends_with('\r');
    while (!text.empty()) {
        std::size_t const end =
            std::min(text.find('\r'), line_ended_ ? text.npos : text.find('\n'));
        text_.append(text.substr(0, end));
        if (end == std::string_view::npos) {
            return;
        }
        bool const pair = text.substr(end, 2) == "\r\n";
        if (!line_ended_) {
            line_ended_ = true;
            form_.line_end = pair ? LineEnd::crlf : text[end] == '\r' ? LineEnd::cr : LineEnd::lf;
        }
        text_ += '\n';
        text.remove_prefix(end + (pair ? 2 : 1));
    }
}

TextInput::TextInput(const std::string& path) : std::istream{nullptr}, buffer_{reader_of(path)} {
    rdbuf(&buffer_);
    exceptions(badbit);  // else a lack of memory would look like the end of the text
}

TextInput::TextInput(std::istream& in)
    : std::istream{nullptr}, buffer_{[&in](char* to, std::size_t most) -> std::ptrdiff_t {
          try {
              in.read(to, static_cast<std::streamsize>(most));
          } catch (const std::ios::failure&) {
              // With exceptions(failbit), a stream also throws at its end. Its state tells why.
          }
          if (&in == &std::cin && std::ferror(stdin) != 0) {
              return -1;  // std::cin takes an error for the end
          }
          errno = EIO;
          return in.bad() ? -1 : in.gcount();
      }} {
    rdbuf(&buffer_);
    exceptions(badbit);
}

std::string too_large(SizeLimit limit) {
    return fmt::format("it is larger than {} MiB", limit.bytes >> 20U);
}

std::expected<Text, std::string> read_text(const std::string& path, SizeLimit limit) {
    TextInput input{path};
    input.peek();  // finds the form
    std::size_t const bytes_for_one = input.form().encoding == Encoding::utf8 ? 1 : 4;
    std::error_code is_no_file;
    if (std::filesystem::file_size(path, is_no_file) / bytes_for_one > limit.bytes && !is_no_file) {
        return std::unexpected(too_large(limit));
    }
    return read_all(input, limit);
}

std::expected<Text, std::string> read_text(std::istream& in, SizeLimit limit) {
    TextInput input{in};
    return read_all(input, limit);
}

std::expected<Text, std::string> read_text(const std::string& path, std::size_t most) {
    TextInput input{path};
    return read_up_to(input, most);
}

std::expected<std::string, std::string> read_bytes(const std::string& path) {
    ReadBytes const read = reader_of(path);
    std::string bytes;
    std::vector<char> block(block_bytes);
    for (;;) {
        std::ptrdiff_t const got = read(block.data(), block.size());
        if (got < 0) {
            return std::unexpected(reason_of(errno));
        }
        if (got == 0) {
            return bytes;
        }
        if (bytes.size() >= large_text.bytes) {
            return std::unexpected(too_large(large_text));
        }
        bytes.append(block.data(), static_cast<std::size_t>(got));
    }
}

}  // namespace brokersim
