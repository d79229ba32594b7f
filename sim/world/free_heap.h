// Returns freed heap memory to the kernel, which lowers the peak memory of a long run.
#pragma once

#include <cstdlib>

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace brokersim {

/// Large arrays get new pages, so the holes that small blocks left in the heap would add to the
/// peak.
inline void release_free_heap() {
#ifdef __GLIBC__
    ::malloc_trim(0);
#endif
}

}  // namespace brokersim
