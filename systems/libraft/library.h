// libraft's header, which does not declare its linkage, and the memory of the library.
#pragma once

#include "systems/system.h"

extern "C" {
#include <raft.h>
}

#include <string_view>

namespace libraft {

namespace sys = brokersim::sys;

/// From now on libraft allocates from an arena of this run, which frees what a crash leaves behind.
/// New and freed blocks hold a fixed pattern, so that a misuse has the same effect in every replay.
void use_heap_of_run(sys::Machine& machine);

/// A copy that libraft may free.
raft_buffer buffer_of(std::string_view bytes);
inline std::string_view bytes_of(const raft_buffer& buffer) {
    return {static_cast<const char*>(buffer.base), buffer.len};
}

template <class Item>
Item* allocate(std::size_t count = 1) {
    return count == 0 ? nullptr : static_cast<Item*>(raft_calloc(count, sizeof(Item)));
}

}  // namespace libraft
