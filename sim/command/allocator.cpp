// Sets up mimalloc for the programs that link it.
#include "sim/harness/temporary_file.h"

#include <mimalloc.h>

namespace {

/// Short runs reuse the pages of those before them, and faults would cost a twentieth of their
/// time. But the pages that a long run has spilled would add half to its peak memory.
[[gnu::constructor]] void keep_free_pages_until_a_run_spills() {
    constexpr long kept_ms = 1000;
    constexpr long spilling_ms = 3;
    mi_option_set(mi_option_decommit_delay, kept_ms);
    brokersim::TemporaryFile::on_create = [] {
        mi_option_set(mi_option_decommit_delay, spilling_ms);
        mi_collect(true);
    };
}

}  // namespace
