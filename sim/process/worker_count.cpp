// Asks the kernel for the affinity mask, and applies the limits of the control groups.
#include "sim/process/worker_count.h"

#include <algorithm>
#include <array>
#include <sched.h>

namespace brokersim {
namespace {

std::uint32_t processors_in_affinity_mask() {
    std::array<cpu_set_t, 16> mask{};  // one set holds 1024 processors, and a kernel may have more
    if (sched_getaffinity(0, sizeof mask, mask.data()) != 0) {
        return 1;
    }
    return static_cast<std::uint32_t>(CPU_COUNT_S(sizeof mask, mask.data()));
}

}  // namespace

WorkerCount count_workers(std::uint32_t in_affinity_mask, const CgroupLimits& limits,
                          std::uint64_t mib_each) {
    auto const at_most = [](std::uint32_t count, std::uint64_t limit) {
        return static_cast<std::uint32_t>(
            std::max<std::uint64_t>(std::min<std::uint64_t>(count, limit), 1));
    };
    std::uint32_t const processors =
        at_most(in_affinity_mask, limits.processors.value_or(UINT64_MAX));
    std::uint64_t const fitting =
        limits.memory_bytes
            ? (*limits.memory_bytes >> 20U) / (mib_each > 0 ? mib_each : default_worker_mib)
            : UINT64_MAX;
    return {at_most(processors, fitting), processors};
}

WorkerCount count_workers(std::uint64_t mib_each) {
    static CgroupLimits const limits = read_cgroup_limits();  // cached: shrinking calls this often
    return count_workers(processors_in_affinity_mask(), limits, mib_each);
}

}  // namespace brokersim
