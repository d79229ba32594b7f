// SharedBytes: bytes with value semantics, whose copies share their memory.
//
// Faults keep images of whole disks, and a long run has dozens of them at a time. Logs mostly grow,
// so a copy remains a prefix of its original: appending copies nothing. Only a write that changes
// bytes which another copy reads gives the writer a buffer of its own.
//
// Bytes that will probably not change can be spilled. span(), capacity() and write() load them
// again.
#pragma once

#include "broker_core/base/bytes.h"
#include "sim/engine/spillable.h"

#include <algorithm>
#include <cstddef>
#include <memory>

namespace brokersim {

class SharedBytes {
public:
    [[nodiscard]] std::size_t size() const { return buffer_ ? size_ : 0; }
    /// The bytes. The span stays valid until this object changes or spill() is called; changes to
    /// copies do not affect it.
    [[nodiscard]] broker::ByteSpan span() const {
        return buffer_ ? broker::ByteSpan{buffer_->items().data(), size_} : broker::ByteSpan{};
    }
    /// Appends a range to `target` without loading a spilled buffer.
    /// Requires offset + length <= size().
    void copy(std::size_t offset, std::size_t length, broker::Bytes& target) const;
    /// Takes constant time, and loads nothing, if both objects share their buffer.
    [[nodiscard]] bool starts_with(const SharedBytes& prefix) const;
    /// How many bytes fit without a reallocation.
    [[nodiscard]] std::size_t capacity() const { return buffer_ ? buffer_->items().capacity() : 0; }

    void reserve(std::size_t capacity);
    /// Fills a gap before `offset` with zeros. `data` must not point into this object.
    void write(std::size_t offset, broker::ByteSpan data);
    /// Swaps the content with `other` if no copy shares it, and returns whether it did.
    [[nodiscard]] bool try_swap(broker::Bytes& other);
    /// Drops the bytes past `size`, if there are any.
    void truncate(std::size_t size) { size_ = std::min(size_, size); }

    /// Moves the bytes out of memory into `file`, also for the copies that share them.
    void spill(SpillFile& file) const {
        if (buffer_) {
            buffer_->spill(file);
        }
    }
    [[nodiscard]] bool is_spilled() const { return buffer_ && buffer_->is_spilled(); }

private:
    using Buffer = Spillable<std::byte>;

    /// Whether the write would change or move bytes that another copy may read.
    [[nodiscard]] bool disturbs_copies(std::size_t offset, broker::ByteSpan data) const;
    void move_to_own_buffer(std::size_t capacity);

    std::shared_ptr<Buffer> buffer_;  // null if empty, also after a move
    std::size_t size_ = 0;  // Invariant: <= the buffer's size; other copies may use the rest.
};

/// Whether the bytes are equal. Takes constant time if both spans view the same memory.
bool is_equal(broker::ByteSpan a, broker::ByteSpan b);
bool is_zero(broker::ByteSpan bytes);

}  // namespace brokersim
