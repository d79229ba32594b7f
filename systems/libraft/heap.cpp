// An arena behind raft_heap. Each block follows its size.
#include "systems/libraft/library.h"

#include <algorithm>
#include <cstring>
#include <memory_resource>

namespace libraft {
namespace {

using Arena = std::pmr::monotonic_buffer_resource;

constexpr int unset = 0xA5;
constexpr int freed = 0xDD;

thread_local Arena* arena = nullptr;

std::size_t& size_of(void* block) {
    return static_cast<std::size_t*>(block)[-1];
}

void* new_block(std::size_t size, int pattern) {
    void* const block = static_cast<std::size_t*>(arena->allocate(size + 8, 8)) + 1;
    size_of(block) = size;
    return std::memset(block, pattern, size);
}

void free_block(void* /*data*/, void* block) {
    if (block != nullptr) {
        std::memset(block, freed, size_of(block));
    }
}

raft_heap heap{
    .malloc = [](void*, std::size_t size) { return new_block(size, unset); },
    .free = &free_block,
    .calloc = [](void*, std::size_t count, std::size_t size) { return new_block(count * size, 0); },
    .realloc =
        [](void*, void* old, std::size_t size) {
            void* const block = new_block(size, unset);
            if (old != nullptr) {
                std::memcpy(block, old, std::min(size, size_of(old)));
                free_block(nullptr, old);
            }
            return block;
        }};

}  // namespace

void use_heap_of_run(sys::Machine& machine) {
    if (!machine.shared().has_value()) {
        machine.shared() = std::make_shared<Arena>();
    }
    arena = std::any_cast<std::shared_ptr<Arena>&>(machine.shared()).get();
    raft_heap_set(&heap);
}

raft_buffer buffer_of(std::string_view bytes) {
    raft_buffer const buffer{raft_malloc(bytes.size()), bytes.size()};
    bytes.copy(static_cast<char*>(buffer.base), bytes.size());
    return buffer;
}

}  // namespace libraft
