// Fills the buffer block by block, and moves only the unfinished line at its end.
#include "files/text_lines.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {

bool TextLines::is_last() {
    return next_ == size_ && in_.rdbuf()->sgetc() == std::istream::traits_type::eof();
}

bool TextLines::read_lines() {
    std::copy(buffer_.get() + whole_, buffer_.get() + size_, buffer_.get());
    size_ -= whole_;
    next_ = 0;
    whole_ = 0;
    while (whole_ == 0) {
        if (size_ > large_text.bytes) {
            in_.fail(fmt::format("it has a line of more than {} MiB", large_text.bytes >> 20U));
            return false;
        }
        make_room();
        char* const block = buffer_.get() + size_;
        std::size_t got = in_.read_some(block, TextBuffer::block_bytes);
        if (got == 0 && size_ == 0) {
            return false;
        }
        if (got == 0) {
            block[got++] = '\n';  // the last line had none
        }
        if (const auto* const last = static_cast<const char*>(::memrchr(block, '\n', got))) {
            whole_ = static_cast<std::size_t>(last - buffer_.get()) + 1;
        }
        size_ += got;
    }
    std::memset(buffer_.get() + size_, 0, padding_bytes);
    return true;
}

void TextLines::make_room() {
    std::size_t const needed = size_ + TextBuffer::block_bytes + padding_bytes;
    if (needed > capacity_) {
        capacity_ = 2 * needed;
        auto larger = std::make_unique_for_overwrite<char[]>(capacity_);
        std::copy_n(buffer_.get(), size_, larger.get());
        buffer_ = std::move(larger);
    }
}

}  // namespace brokersim
