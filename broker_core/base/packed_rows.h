// Rows of bytes that resemble their predecessors, such as the headers of record batches, in a
// fraction of their size.
//
// A row is kept as its difference from the row before it. Rows come in blocks that begin with a
// complete one, so that a row can be read without all those before it. Old blocks are in a
// PageFile, if there is one.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/paged_list.h"

#include <cstddef>
#include <cstdint>

namespace broker {

class PackedRows {
public:
    PackedRows() = default;
    /// file: as for PagedList.
    explicit PackedRows(PageFile* file) : full_{file}, begins_{file} {}

    [[nodiscard]] std::size_t size() const { return packed_ - dropped_; }
    [[nodiscard]] bool empty() const { return size() == 0; }
    void push_back(ByteSpan row);
    /// Valid until the next call of any function. Going from row to row is cheap, and so is going
    /// back to where that walk began; any other step unpacks up to a block.
    [[nodiscard]] ByteSpan at(std::size_t position) const;
    /// Keeps the first `size` rows. Requires size <= size().
    void truncate(std::size_t size);
    /// Requires count <= size().
    void drop_front(std::size_t count);
    void clear();

private:
    static constexpr std::size_t none = SIZE_MAX;

    struct Cursor {
        std::size_t unpacked = 0;  // rows up to the one in `row`, from the first block on; 0: none
        std::size_t offset = 0;    // behind that row in its block
        Bytes row;

        /// Whether the row with this number is this one, or a later one of its block.
        [[nodiscard]] bool leads_to(std::size_t wanted) const;
    };

    /// The packed rows of a block.
    [[nodiscard]] ByteSpan block_at(std::size_t number) const;
    void forget_cursor() const;

    PagedList<std::byte> full_;        // the packed rows of all blocks but the last one
    PagedList<std::uint64_t> begins_;  // of these blocks, in bytes since the first one ever
    std::uint64_t gone_ = 0;           // bytes of the blocks that were dropped at the front
    Bytes open_;                       // the packed rows of the last block
    std::size_t packed_ = 0;           // rows in all blocks
    std::size_t dropped_ = 0;          // rows of the first block that count no more
    Bytes last_;                       // the row before the next one
    mutable Cursor cursor_;
    mutable Cursor walk_start_;          // retention reads the oldest rows again in every step
    mutable Bytes block_;                // a full one
    mutable std::size_t loaded_ = none;  // its number
};

}  // namespace broker
