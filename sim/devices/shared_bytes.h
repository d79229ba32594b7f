// SharedBytes: bytes with value semantics, whose copies share their memory.
//
// Faults keep images of whole disks, and a long run has dozens of them at a time. Logs mostly grow,
// so a copy remains a prefix of its original: appending copies nothing. Only a write that changes
// bytes which another copy reads gives the writer a buffer of its own.
//
// Bytes that will probably not change can be packed together with similar ones. span(), capacity()
// and write() unpack them again.
#pragma once

#include "broker_core/base/bytes.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <span>

namespace brokersim {

class PackedFiles;

class SharedBytes {
public:
    [[nodiscard]] std::size_t size() const { return buffer_ ? size_ : 0; }
    /// Valid until this object changes, whatever its copies do, and until the next pack().
    [[nodiscard]] broker::ByteSpan span() const {
        return buffer_ ? broker::ByteSpan{buffer_->unpacked().data(), size_} : broker::ByteSpan{};
    }
    /// Appends a part to `target`, and unpacks nothing else. Requires offset + length <= size().
    void copy(std::size_t offset, std::size_t length, broker::Bytes& target) const;
    /// How many bytes it can hold before it moves.
    [[nodiscard]] std::size_t capacity() const {
        return buffer_ ? buffer_->unpacked().capacity() : 0;
    }

    void reserve(std::size_t capacity);
    /// Fills a gap before `offset` with zeros. `data` must not point into this object.
    void write(std::size_t offset, broker::ByteSpan data);
    /// Drops the bytes behind `size`, if there are any.
    void truncate(std::size_t size) { size_ = std::min(size_, size); }

    /// Frees the unpacked bytes of those that were packed before. Packs the others together, if
    /// they have at least `bytes_min`. No content changes.
    static void pack(std::span<const SharedBytes* const> all, std::size_t bytes_min);
    [[nodiscard]] bool is_packed() const { return buffer_ && buffer_->is_packed(); }

private:
    struct Buffer {
        broker::Bytes bytes;                      // empty while they are packed
        std::shared_ptr<const PackedFiles> pack;  // has the same bytes, at least one; or none
        std::size_t number = 0;                   // in the pack

        [[nodiscard]] bool is_packed() const { return pack && bytes.empty(); }
        broker::Bytes& unpacked() {
            if (is_packed()) {
                unpack();
            }
            return bytes;
        }
        void unpack();
    };

    /// Whether the write would change or move bytes that another copy may read.
    [[nodiscard]] bool disturbs_copies(std::size_t offset, broker::ByteSpan data) const;
    void move_to_own_buffer(std::size_t capacity);

    std::shared_ptr<Buffer> buffer_;  // none: empty, also after a move
    std::size_t size_ = 0;  // Invariant: at most that of the buffer, whose rest other copies read.
};

/// Whether the bytes are equal. Takes no time for those that two copies share.
bool is_equal(broker::ByteSpan a, broker::ByteSpan b);
bool is_zero(broker::ByteSpan bytes);

}  // namespace brokersim
