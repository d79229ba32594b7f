// Sets up mimalloc for the programs that link it.
#include <mimalloc.h>

namespace {

/// With the default of 25 ms, the pages that a long run has spilled add a sixth to its peak memory.
[[gnu::constructor]] void return_free_pages_soon() {
    constexpr long delay_ms = 3;
    mi_option_set(mi_option_decommit_delay, delay_ms);
}

}  // namespace
