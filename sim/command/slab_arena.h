// SlabArena: memory for small blocks, which each seed reuses.
//
// A slab holds blocks of one size, and has its own free list. So blocks that are allocated together
// are neighbours, however many seeds the process has run; one free list for each size would scatter
// them over the whole heap. An empty slab serves any size again, in the order of its addresses.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <new>
#include <utility>

namespace brokersim {

/// Not thread-safe. Must be zero-initialised: a static one then works before any constructor has
/// run, and takes memory only as far as it is used.
template <std::size_t capacity_bytes>
class SlabArena {
public:
    static constexpr std::size_t block_bytes_max = 1024;
    static constexpr std::size_t slab_bytes = 8192;

    /// Aligned as by operator new. nullptr: the size is 0 or too large, or the arena is full.
    [[nodiscard]] void* allocate(std::size_t bytes) {
        std::size_t const size_class = class_of(bytes);
        bool const has_room = size_class < size_classes &&
                              (with_room_[size_class] != nullptr || add_slab(size_class));
        return has_room ? allocate_in_used_slab(bytes) : nullptr;
    }
    /// Like allocate(), but also returns nullptr if the block needs a new slab. Calls no other
    /// function.
    [[nodiscard]] void* allocate_in_used_slab(std::size_t bytes) {
        std::size_t const size_class = class_of(bytes);
        if (size_class >= size_classes || with_room_[size_class] == nullptr) [[unlikely]] {
            return nullptr;
        }
        Slab& slab = *with_room_[size_class];
        FreeBlock* const block = slab.free;
        slab.free = block->next;
        // Prefetch the next free block: blocks freed by a simulated crash are often not in the CPU
        // cache.
        __builtin_prefetch(slab.free);
        ++slab.used;
        if (slab.free == nullptr) [[unlikely]] {
            unlink(slab);
        }
        return block;
    }

    [[nodiscard]] bool owns(const void* block) const { return offset_of(block) < capacity_bytes; }

    /// Requires owns(block).
    void release(void* block) {
        Slab& slab = slabs_[offset_of(block) / slab_bytes];
        bool const was_full = slab.free == nullptr;
        slab.free = new (block) FreeBlock{slab.free};
        --slab.used;
        if (was_full) [[unlikely]] {
            link(slab);
        } else if (slab.used == 0 && spare_[slab.size_class] != &slab) [[unlikely]] {
            replace_spare(slab);
        }
    }

private:
    static constexpr std::size_t alignment = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
    static constexpr std::size_t size_classes = block_bytes_max / alignment;
    static_assert(capacity_bytes % slab_bytes == 0 && slab_bytes >= 2 * block_bytes_max);

    struct FreeBlock {
        FreeBlock* next;
    };
    struct Slab {
        FreeBlock* free;
        std::uint32_t used;
        std::uint32_t size_class;
        Slab* previous;
        Slab* next;
    };

    /// The size class of a block. A size of 0 wraps around to an invalid class.
    static std::size_t class_of(std::size_t bytes) { return (bytes - 1) / alignment; }
    [[nodiscard]] std::size_t offset_of(const void* block) const {
        return reinterpret_cast<std::uintptr_t>(block) -
               reinterpret_cast<std::uintptr_t>(memory_.data());
    }

    void link(Slab& slab) {
        slab.previous = nullptr;
        slab.next = std::exchange(with_room_[slab.size_class], &slab);
        if (slab.next != nullptr) {
            slab.next->previous = &slab;
        }
    }
    void unlink(Slab& slab) {
        (slab.previous != nullptr ? slab.previous->next : with_room_[slab.size_class]) = slab.next;
        if (slab.next != nullptr) {
            slab.next->previous = slab.previous;
        }
    }
    void replace_spare(Slab& slab) {
        Slab* const former = std::exchange(spare_[slab.size_class], &slab);
        if (former != nullptr && former->used == 0) {
            unlink(*former);
            former->next = std::exchange(empty_, former);
        }
    }

    /// Returns false if all slabs are in use.
    [[gnu::noinline]] bool add_slab(std::size_t size_class) {
        if (empty_ == nullptr && touched_ == slabs_.size()) {
            return false;
        }
        Slab& slab = empty_ != nullptr ? *std::exchange(empty_, empty_->next) : slabs_[touched_++];
        std::byte* const begin =
            &memory_[static_cast<std::size_t>(&slab - slabs_.data()) * slab_bytes];
        std::size_t const bytes = (size_class + 1) * alignment;
        FreeBlock* first = nullptr;
        for (std::size_t count = slab_bytes / bytes; count > 0; --count) {
            first = new (begin + (count - 1) * bytes) FreeBlock{first};
        }
        slab = Slab{.free = first, .size_class = static_cast<std::uint32_t>(size_class)};
        link(slab);
        return true;
    }

    alignas(4096) std::array<std::byte, capacity_bytes> memory_;
    std::array<Slab, capacity_bytes / slab_bytes> slabs_;
    std::array<Slab*, size_classes> with_room_;  // lists of the slabs with a free block
    /// Per size class, the slab that was emptied last. It keeps its block size; otherwise each
    /// short-lived block could cost the setup of a slab.
    std::array<Slab*, size_classes> spare_;
    Slab* empty_;          // linked by `next` only
    std::size_t touched_;  // slabs that were ever used
};

}  // namespace brokersim
