// Replaces operator new and delete of the brokersim program with free lists in front of malloc.
//
// A run allocates and frees a few small blocks per event. Sized delete tells the size of a block,
// so a free list costs a fraction of malloc and free. Every block still comes from malloc and may
// return to it. Programs that link the libraries keep their own allocator, and so do sanitizers.
#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

struct FreeBlock {
    FreeBlock* next;
};
struct FreeList {
    FreeBlock* first = nullptr;
    std::size_t length = 0;
};

// The sizes are 8, 24, 40, ..: malloc of glibc rounds up to these anyway.
constexpr std::size_t size_classes = 64;
// A crash frees the entries of a log at once, and the restart allocates as many.
constexpr std::size_t list_bytes_max = std::size_t{512} * 1024;

constexpr std::size_t class_of(std::size_t bytes) {
    return (bytes + 7) / 16;
}
constexpr std::size_t bytes_of(std::size_t size_class) {
    return size_class * 16 + 8;
}
constexpr std::size_t cached_bytes_max = bytes_of(size_classes - 1);

constinit thread_local FreeList free_lists[size_classes];

}  // namespace

void* operator new(std::size_t bytes) {
    if (bytes <= cached_bytes_max) {
        FreeList& list = free_lists[class_of(bytes)];
        if (FreeBlock* const block = list.first) {
            list = {block->next, list.length - 1};
            __builtin_prefetch(
                list.first);  // after a crash, the list holds blocks of the whole run
            return block;
        }
        bytes = bytes_of(class_of(bytes));
    }
    void* const block = std::malloc(bytes);
    if (block == nullptr) {
        throw std::bad_alloc{};
    }
    return block;
}

void operator delete(void* block) noexcept {
    std::free(block);
}

void operator delete(void* block, std::size_t bytes) noexcept {
    if (block != nullptr && bytes <= cached_bytes_max) {
        FreeList& list = free_lists[class_of(bytes)];
        if (list.length * bytes < list_bytes_max) {
            list = {new (block) FreeBlock{list.first}, list.length + 1};
            return;
        }
    }
    std::free(block);
}
