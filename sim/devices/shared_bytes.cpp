// SharedBytes: a write copies a shared buffer first, unless it only appends.
#include "sim/devices/shared_bytes.h"

#include "broker_core/base/check.h"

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

void SharedBytes::copy(std::size_t offset, std::size_t length, Bytes& target) const {
    CHECK(offset + length <= size());
    if (is_spilled()) {
        broker::append_zeros(target, length);
        buffer_->copy(offset, std::span{target}.last(length));
    } else {
        broker::append(target, span().subspan(offset, length));
    }
}

bool SharedBytes::starts_with(const SharedBytes& prefix) const {
    if (prefix.size() > size()) {
        return false;
    }
    return prefix.size() == 0 || buffer_ == prefix.buffer_ ||
           is_equal(span().first(prefix.size()), prefix.span());
}

void SharedBytes::reserve(std::size_t capacity) {
    if (capacity > this->capacity()) {
        move_to_own_buffer(capacity);
    }
}

void SharedBytes::move_to_own_buffer(std::size_t capacity) {
    auto own = std::make_shared<Buffer>();
    own->edit().reserve(capacity);
    copy(0, size(), own->edit());
    size_ = own->size();
    buffer_ = std::move(own);
}

bool SharedBytes::disturbs_copies(std::size_t offset, ByteSpan data) const {
    if (buffer_.use_count() == 1) {
        return false;
    }
    if (size_ < buffer_->size()) {
        return true;  // another copy has appended, or this one was truncated
    }
    // Rewriting the same bytes disturbs no copy. A log does that to its last sector when it adds a
    // frame.
    ByteSpan const old = span().subspan(std::min(offset, size_));
    std::size_t const both = std::min(old.size(), data.size());
    return !is_equal(old.first(both), data.first(both));
}

bool SharedBytes::try_swap(Bytes& other) {
    if (buffer_.use_count() != 1) {
        return false;
    }
    buffer_->edit().swap(other);
    size_ = buffer_->size();
    return true;
}

void SharedBytes::write(std::size_t offset, ByteSpan data) {
    bool const appends = buffer_ && offset >= size_ && size_ == buffer_->items().size();
    if (appends && offset + data.size() <= buffer_->items().capacity()) {
        if (offset > size_) {
            broker::append_zeros(buffer_->edit(), offset - size_);
        }
        broker::append(buffer_->edit(), data);
        size_ = offset + data.size();
        return;
    }
    std::size_t const end = std::max(size(), offset + data.size());
    if (!buffer_ || end > capacity() || disturbs_copies(offset, data)) {
        move_to_own_buffer(std::max(end, capacity()));
    }
    Bytes& bytes = buffer_->edit();
    bytes.resize(size_);  // drops bytes that only a destroyed copy used
    bytes.resize(std::max(size_, offset));
    std::size_t const replaced = std::min(data.size(), bytes.size() - offset);
    std::copy_n(data.begin(), replaced, bytes.begin() + static_cast<std::ptrdiff_t>(offset));
    broker::append(bytes, data.subspan(replaced));
    size_ = end;
}

}  // namespace brokersim
