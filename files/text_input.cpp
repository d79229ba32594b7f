// zlib unpacks, and passes other files through. GLib converts the character set.
#include "files/text_input.h"

#include "files/glib.h"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <unistd.h>
#include <utility>
#include <zlib.h>

namespace brokersim {
namespace {

constexpr std::size_t block_bytes = 1U << 16U;
constexpr const char* byte_order_mark = "\ufeff";
constexpr std::string_view cut_off = "its compressed data is cut off";

std::string reason_of(int error) {
    return error == ENOENT ? "there is no such file" : std::strerror(error);
}

std::string too_large(SizeLimit limit) {
    return fmt::format("it is larger than {} MiB", limit.bytes >> 20U);
}

/// Removes the byte-order mark, and returns the character set that it names.
const char* take_mark(std::string& bytes) {
    using namespace std::string_view_literals;
    // The mark of UTF-32 begins with that of UTF-16.
    for (const auto& [mark, charset] : {std::pair{"\xff\xfe\0\0"sv, "UTF-32LE"},
                                        {"\0\0\xfe\xff"sv, "UTF-32BE"},
                                        {"\xff\xfe"sv, "UTF-16LE"},
                                        {"\xfe\xff"sv, "UTF-16BE"},
                                        {"\xef\xbb\xbf"sv, "UTF-8"}}) {
        if (bytes.starts_with(mark)) {
            bytes.erase(0, mark.size());
            return charset;
        }
    }
    return nullptr;
}

std::string_view first_line_end(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_of("\r\n"), text.size()));
    return text.starts_with("\r\n") ? "\r\n" : text.starts_with('\r') ? "\r" : "\n";
}

std::expected<Text, std::string> read_all(TextInput& input, SizeLimit limit) {
    auto read = input.take(limit.bytes + 1);
    return read && read->text.size() > limit.bytes ? std::unexpected{too_large(limit)}
                                                   : std::move(read);
}

}  // namespace

std::string encode(std::string_view text, const TextForm& form) {
    std::string lines;
    for (char const c : text) {
        lines += c == '\n' ? form.line_end : std::string_view{&c, 1};
    }
    return form.charset == nullptr ? lines
                                   : converted(byte_order_mark + lines, "UTF-8", form.charset);
}

TextInput::TextInput(const std::string& path)
    : file_{gzopen(path.c_str(), "re")}, error_{file_ == nullptr ? reason_of(errno) : ""} {}

TextInput::TextInput(std::istream& in)
    : file_{&in == &std::cin ? gzdopen(dup(STDIN_FILENO), "r") : nullptr}, stream_{&in} {}

TextInput::~TextInput() {
    gzclose(file_);
}

bool TextInput::is_cut() const {
    return error_ == cut_off;
}

std::string TextInput::read_bytes() {
    std::string bytes(block_bytes, '\0');
    if (file_ == nullptr) {
        bytes.resize(static_cast<std::size_t>(stream_->rdbuf()->sgetn(bytes.data(), block_bytes)));
        return bytes;
    }
    bytes.resize(gzfread(bytes.data(), 1, block_bytes, file_));
    int status = Z_OK;
    gzerror(file_, &status);
    if (status == Z_ERRNO) {
        error_ = reason_of(errno);
    } else if (status != Z_OK && bytes.empty()) {
        error_ = status == Z_BUF_ERROR ? cut_off : "its compressed data is damaged";
    }
    return bytes;
}

bool TextInput::read_block() {
    std::string block = error_.empty() ? read_bytes() : "";
    if (block.empty()) {
        return false;
    }
    bool const is_first = !form_;
    if (is_first) {
        form_ = {.charset = take_mark(block), .compressed = file_ && gzdirect(file_) == 0};
    }
    // Payloads may be binary, so UTF-8 stays unchecked.
    if (form_->charset != nullptr && form_->charset != std::string_view{"UTF-8"}) {
        gsize used = 0;
        block = converted(undecoded_ += block, form_->charset, "UTF-8", &used);
        if (block.empty() && !undecoded_.empty()) {
            error_ = fmt::format("it is damaged: not all of it is {}", form_->charset);
        }
        undecoded_.erase(0, used);
    }
    if (is_first) {
        form_->line_end = first_line_end(block);
    }
    if (!after_return_ && !block.contains('\r')) {
        text_ += block;
        return true;
    }
    for (char const c : block) {
        if (!std::exchange(after_return_, c == '\r') || c != '\n') {
            text_ += c == '\r' ? '\n' : c;
        }
    }
    return true;
}

std::optional<std::string_view> TextInput::next_line() {
    std::size_t end = text_.find('\n', next_);
    while (end == std::string::npos) {
        text_.erase(0, std::exchange(next_, 0));
        std::size_t const searched = text_.size();
        if (searched > large_text.bytes) {
            error_ = fmt::format("it has a line of more than {} MiB", large_text.bytes >> 20U);
            return std::nullopt;
        }
        if (!read_block()) {
            if (text_.empty()) {
                return std::nullopt;
            }
            text_ += '\n';
        }
        end = text_.find('\n', searched);
    }
    std::size_t const begin = std::exchange(next_, end + 1);
    return std::string_view{text_}.substr(begin, end - begin);
}

bool TextInput::is_at_end() {
    while (next_ == text_.size() && read_block()) {
    }
    return next_ == text_.size();
}

std::expected<Text, std::string> TextInput::take(std::size_t most) {
    while (text_.size() < most && read_block()) {
    }
    if (!error_.empty()) {
        return std::unexpected{error_};
    }
    text_.resize(std::min(text_.size(), most));
    return Text{std::move(text_), form_.value_or(TextForm{})};
}

std::expected<Text, std::string> read_text(const std::string& path, SizeLimit limit) {
    std::error_code is_no_file;
    if (std::filesystem::file_size(path, is_no_file) > limit.bytes && !is_no_file) {
        return std::unexpected{too_large(limit)};
    }
    TextInput input{path};
    return read_all(input, limit);
}

std::expected<Text, std::string> read_text(std::istream& in, SizeLimit limit) {
    TextInput input{in};
    return read_all(input, limit);
}

std::expected<Text, std::string> read_text(const std::string& path, std::size_t most) {
    return TextInput{path}.take(most);
}

std::expected<std::string, std::string> read_bytes(const std::string& path) {
    std::ifstream file{path, std::ios::binary};
    std::string bytes;
    for (std::array<char, block_bytes> block; file && bytes.size() <= large_text.bytes;) {
        file.read(block.data(), block_bytes);
        bytes.append(block.data(), static_cast<std::size_t>(file.gcount()));
    }
    if (!file.eof()) {
        return std::unexpected{file ? too_large(large_text) : reason_of(errno)};
    }
    return bytes;
}

}  // namespace brokersim
