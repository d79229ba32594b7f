// Replaces operator new and delete of the brokersim program with an arena in front of malloc.
//
// A run allocates and frees a few small blocks per event. The program has one thread: its workers
// are processes. Programs that link the libraries keep their own allocator, and so do sanitizers,
// valgrind's memcheck and brokersim-live.
#include "sim/command/slab_arena.h"

#include <cstddef>
#include <cstdlib>
#include <new>
#include <type_traits>
#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace {

constexpr int mib = 1 << 20;

brokersim::SlabArena<std::size_t{16} * mib> arena;
static_assert(std::is_trivial_v<decltype(arena)>);

#ifdef __GLIBC__
/// Tunes glibc's malloc for many runs in one process. By default it returns a small run's heap to
/// the kernel, so the next seed page-faults it in again; and after a long run it serves large
/// arrays from the heap, which fragments it.
[[gnu::constructor]] void keep_heap_between_runs() {
    ::mallopt(M_TRIM_THRESHOLD, 32 * mib);
    ::mallopt(M_MMAP_THRESHOLD, 4 * mib);
}
#endif

void release(void* block) {
    if (arena.owns(block)) {
        arena.release(block);
    } else {
        std::free(block);
    }
}

/// Not inlined, so that operator new needs no stack frame.
[[gnu::noinline]] void* allocate_slowly(std::size_t bytes) {
    if (void* const block = arena.allocate(bytes)) {
        return block;
    }
    void* const block = std::malloc(bytes == 0 ? 1 : bytes);
    if (block == nullptr) {
        throw std::bad_alloc{};
    }
    return block;
}

}  // namespace

[[gnu::flatten]] void* operator new(std::size_t bytes) {
    void* const block = arena.allocate_in_used_slab(bytes);
    return block != nullptr ? block : allocate_slowly(bytes);
}

[[gnu::flatten]] void operator delete(void* block) noexcept {
    release(block);
}

[[gnu::flatten]] void operator delete(void* block, std::size_t /*bytes*/) noexcept {
    release(block);
}
