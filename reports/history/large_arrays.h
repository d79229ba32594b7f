// Growth of the arrays that have an element for each op, message or record.
//
// In a long history, page faults and TLB misses take a large part of the time. These functions
// ask the kernel for huge pages before an array of several MiB is first written.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <type_traits>
#include <vector>

namespace brokersim::reports {

/// Only a hint, and only for large blocks: a kernel without huge pages ignores it.
void prefer_huge_pages(void* block, std::size_t size_bytes);

/// Returns the whole pages inside a block to the kernel. The block's content is lost.
void release_pages(void* block, std::size_t size_bytes);

/// Returns the pages of all freed blocks to the kernel. Large arrays get new pages, so the holes
/// that small blocks left in the heap would add to the peak.
void release_free_heap();

/// In a walk over an array: begins to load what comes later, since the processor's own prefetching
/// stops at the end of each page. The address may be behind the array.
[[gnu::always_inline]] inline void prefetch_behind(const void* element) {
    constexpr std::uintptr_t ahead_bytes = 1024;
    __builtin_prefetch(
        reinterpret_cast<const void*>(reinterpret_cast<std::uintptr_t>(element) + ahead_bytes));
}

/// As vector::reserve(), but the elements are never in memory twice.
template <class T>
[[gnu::noinline]] void reserve_large(std::vector<T>& array, std::size_t capacity) {
    if (capacity <= array.capacity()) {
        return;
    }
    std::vector<T> larger;
    larger.reserve(capacity);
    // An array that doubles may use only the start of its last huge page. That waste must stay a
    // small share of it.
    constexpr std::size_t doubled_bytes_min = std::size_t{16} << 20U;
    if (capacity > 2 * array.size() || capacity * sizeof(T) >= doubled_bytes_min) {
        prefer_huge_pages(larger.data(), capacity * sizeof(T));
    }
    static_assert(std::is_trivially_copyable_v<T>);
    constexpr std::size_t step = (std::size_t{4} << 20U) / sizeof(T);
    std::span<T> rest{array};
    for (; rest.size() > step; rest = rest.subspan(step)) {
        larger.insert(larger.end(), rest.begin(), rest.begin() + step);
        release_pages(rest.data(), step * sizeof(T));
    }
    larger.insert(larger.end(), rest.begin(), rest.end());
    array.swap(larger);
}

/// As vector::assign().
template <class T>
[[gnu::flatten]] void assign_large(std::vector<T>& array, std::size_t size, T value) {
    array.clear();
    reserve_large(array, size);
    array.assign(size, value);
}

/// Reserves room for `more` elements, in amortised constant time for each.
template <class T>
void make_room(std::vector<T>& array, std::size_t more) {
    if (array.capacity() - array.size() < more) [[unlikely]] {
        reserve_large(array, std::max(array.size() + more, 2 * array.capacity()));
    }
}

/// As vector::push_back(). Inlined, so that the caller writes the fields of `value` straight into
/// the array: copying them from the stack in wider words would stall the processor. So would
/// stores that wait for memory, hence the prefetch.
template <class T>
[[gnu::always_inline]] inline T& push_large(std::vector<T>& array, T value) {
    if (array.size() == array.capacity()) [[unlikely]] {
        reserve_large(array, std::max<std::size_t>(1, 2 * array.capacity()));
    }
    prefetch_behind(array.data() + array.size());
    return array.emplace_back() = value;
}

}  // namespace brokersim::reports
