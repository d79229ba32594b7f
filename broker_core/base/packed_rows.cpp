// A packed row:
//
//   {0 u8}, or {1 u8, size u32} if its size is not that of the row before it,
//   for each 64 bytes: {which of their eight groups differ u8},
//     for each such group: {which of its eight bytes differ u8, their exclusive or}
#include "broker_core/base/packed_rows.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

namespace broker {
namespace {

constexpr std::size_t block_rows = 64;
constexpr std::size_t group_bytes = 8;
constexpr std::size_t part_bytes = 8 * group_bytes;

/// The eight bytes from `at` on, with zeros behind the end.
std::uint64_t group_of(ByteSpan bytes, std::size_t at) {
    if (at + group_bytes <= bytes.size()) {
        return load_le<std::uint64_t>(bytes.data() + at);
    }
    std::uint64_t group = 0;
    for (std::size_t i = bytes.size(); i > at; --i) {
        group = group << 8U | std::to_integer<std::uint64_t>(bytes[i - 1]);
    }
    return group;
}

void pack(Bytes& target, ByteSpan before, ByteSpan row) {
    if (before.size() == row.size()) {
        target.push_back(std::byte{0});
    } else {
        target.push_back(std::byte{1});
        append_le(target, static_cast<std::uint32_t>(row.size()));
        before = before.first(std::min(before.size(), row.size()));
    }
    std::array<std::byte, 1 + 8 * (1 + group_bytes)> part{};
    for (std::size_t begin = 0; begin < row.size(); begin += part_bytes) {
        unsigned groups = 0;
        std::size_t end = 1;
        std::size_t const part_end = std::min(row.size(), begin + part_bytes);
        unsigned group = 0;
        for (std::size_t at = begin; at < part_end; at += group_bytes, ++group) {
            std::uint64_t difference = group_of(row, at) ^ group_of(before, at);
            if (difference == 0) {
                continue;
            }
            groups |= 1U << group;
            std::byte& which = part[end++];
            unsigned bytes = 0;
            while (difference != 0) {
                unsigned const i = static_cast<unsigned>(std::countr_zero(difference)) / 8;
                bytes |= 1U << i;
                part[end++] = static_cast<std::byte>(difference >> (8 * i));
                difference &= ~(std::uint64_t{0xff} << (8 * i));
            }
            which = static_cast<std::byte>(bytes);
        }
        part[0] = static_cast<std::byte>(groups);
        append(target, ByteSpan{part}.first(end));
    }
}

/// Turns the row before into the one that is packed at `at`. Returns the offset behind that one.
std::size_t unpack(ByteSpan packed, std::size_t at, Bytes& row) {
    if (packed[at++] != std::byte{0}) {
        row.resize(load_le<std::uint32_t>(packed.data() + at));
        at += sizeof(std::uint32_t);
    }
    MutableByteSpan const target = row;  // else each store of a byte reloads the vector
    for (std::size_t begin = 0; begin < target.size(); begin += part_bytes) {
        for (auto groups = static_cast<unsigned>(packed[at++]); groups != 0; groups &= groups - 1) {
            std::size_t const group =
                begin + static_cast<unsigned>(std::countr_zero(groups)) * group_bytes;
            for (auto bytes = static_cast<unsigned>(packed[at++]); bytes != 0; bytes &= bytes - 1) {
                target[group + static_cast<unsigned>(std::countr_zero(bytes))] ^= packed[at++];
            }
        }
    }
    return at;
}

}  // namespace

void PackedRows::push_back(ByteSpan row) {
    if (packed_ == (begins_.size() + 1) * block_rows) {
        begins_.push_back(gone_ + full_.size());
        full_.append(open_);
        open_.clear();
        last_.clear();
    }
    pack(open_, last_, row);
    last_.assign(row.begin(), row.end());
    ++packed_;
}

ByteSpan PackedRows::block_at(std::size_t number) const {
    if (number == begins_.size()) {
        return open_;
    }
    if (loaded_ != number) {
        std::uint64_t const begin = begins_[number] - gone_;
        std::uint64_t const end =
            number + 1 == begins_.size() ? full_.size() : begins_[number + 1] - gone_;
        block_.clear();
        full_.copy(begin, end - begin, block_);
        loaded_ = number;
    }
    return block_;
}

void PackedRows::forget_cursor() const {
    cursor_.unpacked = 0;
    walk_start_.unpacked = 0;
    loaded_ = none;
}

bool PackedRows::Cursor::leads_to(std::size_t wanted) const {
    return unpacked > 0 && unpacked <= wanted + 1 &&
           (unpacked - 1) / block_rows == wanted / block_rows;
}

ByteSpan PackedRows::at(std::size_t position) const {
    CHECK(position < size());
    std::size_t const wanted = dropped_ + position;
    std::size_t const number = wanted / block_rows;
    bool const follows = cursor_.leads_to(wanted);
    if (!follows && walk_start_.leads_to(wanted)) {
        cursor_ = walk_start_;
    } else if (!follows) {
        cursor_.unpacked = number * block_rows;
        cursor_.offset = 0;
        cursor_.row.clear();
    }
    ByteSpan const block = block_at(number);
    while (cursor_.unpacked <= wanted) {
        cursor_.offset = unpack(block, cursor_.offset, cursor_.row);
        ++cursor_.unpacked;
    }
    if (!follows && walk_start_.unpacked != cursor_.unpacked) {
        walk_start_ = cursor_;
    }
    return cursor_.row;
}

void PackedRows::truncate(std::size_t size) {
    CHECK(size <= this->size());
    if (size == this->size()) {
        return;
    }
    if (size == 0) {
        clear();
        return;
    }
    ByteSpan const last = at(size - 1);
    last_.assign(last.begin(), last.end());
    packed_ = dropped_ + size;
    std::size_t const number = (packed_ - 1) / block_rows;
    if (number < begins_.size()) {
        open_ = block_;
        full_.truncate(begins_[number] - gone_);
        begins_.truncate(number);
    }
    open_.resize(cursor_.offset);
    forget_cursor();
}

void PackedRows::drop_front(std::size_t count) {
    CHECK(count <= size());
    if (count == size()) {
        clear();
        return;
    }
    dropped_ += count;
    if (std::size_t const blocks = dropped_ / block_rows; blocks > 0) {
        std::uint64_t const bytes =
            blocks == begins_.size() ? full_.size() : begins_[blocks] - gone_;
        full_.drop_front(bytes);
        begins_.drop_front(blocks);
        gone_ += bytes;
        packed_ -= blocks * block_rows;
        dropped_ -= blocks * block_rows;
        forget_cursor();
    }
}

void PackedRows::clear() {
    full_.clear();
    begins_.clear();
    gone_ = 0;
    open_.clear();
    packed_ = 0;
    dropped_ = 0;
    last_.clear();
    forget_cursor();
}

}  // namespace broker
