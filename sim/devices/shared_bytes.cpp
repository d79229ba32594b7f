// Copy on write, except for appends.
#include "sim/devices/shared_bytes.h"

#include "broker_core/base/check.h"
#include "sim/devices/packed_files.h"

#include <algorithm>
#include <cstring>
#include <vector>

namespace brokersim {

using broker::Bytes;
using broker::ByteSpan;

bool is_equal(ByteSpan a, ByteSpan b) {
    return a.size() == b.size() &&
           (a.empty() || a.data() == b.data() || std::memcmp(a.data(), b.data(), a.size()) == 0);
}

bool is_zero(ByteSpan bytes) {
    // Each byte equals the next one, and the first one is zero.
    return bytes.empty() || (bytes.front() == std::byte{} &&
                             is_equal(bytes.first(bytes.size() - 1), bytes.subspan(1)));
}

void SharedBytes::Buffer::unpack() {
    bytes.reserve(pack->size_of(number));
    pack->copy(number, 0, pack->size_of(number), bytes);
}

void SharedBytes::copy(std::size_t offset, std::size_t length, Bytes& target) const {
    CHECK(offset + length <= size());
    if (is_packed()) {
        buffer_->pack->copy(buffer_->number, offset, length, target);
    } else {
        broker::append(target, span().subspan(offset, length));
    }
}

void SharedBytes::pack(std::span<const SharedBytes* const> all, std::size_t bytes_min) {
    std::vector<Buffer*> buffers;
    std::vector<ByteSpan> contents;
    std::size_t total_bytes = 0;
    for (const SharedBytes* const each : all) {
        if (each->size() == 0) {
            continue;
        }
        Buffer& buffer = *each->buffer_;
        if (buffer.pack) {
            buffer.bytes = Bytes{};
        } else if (total_bytes + buffer.bytes.size() < PackedFiles::total_bytes_max) {
            buffers.push_back(&buffer);
            contents.emplace_back(buffer.bytes);
            total_bytes += buffer.bytes.size();
        }
    }
    if (total_bytes < bytes_min) {
        return;
    }
    auto const pack = std::make_shared<const PackedFiles>(contents);
    for (std::size_t number = 0; number < buffers.size(); ++number) {
        *buffers[number] = Buffer{{}, pack, number};
    }
}

void SharedBytes::reserve(std::size_t capacity) {
    if (capacity > this->capacity()) {
        move_to_own_buffer(capacity);
    }
}

void SharedBytes::move_to_own_buffer(std::size_t capacity) {
    auto own = std::make_shared<Buffer>();
    own->bytes.reserve(capacity);
    copy(0, size(), own->bytes);
    size_ = own->bytes.size();
    buffer_ = std::move(own);
}

bool SharedBytes::disturbs_copies(std::size_t offset, ByteSpan data) const {
    if (buffer_.use_count() == 1) {
        return false;
    }
    if (size_ < buffer_->unpacked().size()) {
        return true;  // another copy has appended, or this one was truncated
    }
    // A log writes its last sector again when it adds a frame to it.
    ByteSpan const old = span().subspan(std::min(offset, size_));
    std::size_t const both = std::min(old.size(), data.size());
    return !is_equal(old.first(both), data.first(both));
}

void SharedBytes::write(std::size_t offset, ByteSpan data) {
    bool const appends =
        buffer_ && !buffer_->pack && offset == size_ && size_ == buffer_->bytes.size();
    if (appends && size_ + data.size() <= buffer_->bytes.capacity()) {
        broker::append(buffer_->bytes, data);
        size_ += data.size();
        return;
    }
    std::size_t const end = std::max(size(), offset + data.size());
    if (!buffer_ || end > capacity() || disturbs_copies(offset, data)) {
        move_to_own_buffer(std::max(end, capacity()));
    }
    Bytes& bytes = buffer_->unpacked();
    buffer_->pack.reset();
    bytes.resize(size_);  // drops what only a former copy read
    bytes.resize(std::max(size_, offset));
    std::size_t const replaced = std::min(data.size(), bytes.size() - offset);
    std::copy_n(data.begin(), replaced, bytes.begin() + static_cast<std::ptrdiff_t>(offset));
    broker::append(bytes, data.subspan(replaced));
    size_ = end;
}

}  // namespace brokersim
