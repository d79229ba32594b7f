// Returns freed heap memory to the kernel, which lowers the peak memory of a long run.
#pragma once

#include <cstdlib>

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace brokersim {

/// Returns the heap's free pages to the kernel. Large arrays get new pages instead of reusing the
/// holes that small blocks left, so those holes would add to the peak memory.
inline void release_free_heap() {
#ifdef __GLIBC__
    ::malloc_trim(0);
#endif
}

}  // namespace brokersim
