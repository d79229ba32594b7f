// The default number of worker processes, from the processors and memory that are available.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace brokersim {

/// An empty field means that there is no such limit.
struct CgroupLimits {
    std::optional<std::uint64_t> processors;  // the CPU quota, rounded up
    std::optional<std::uint64_t> memory_bytes;
};

/// The lowest limits of the process's cgroups and their ancestors, in cgroup v1 and v2. A file that
/// cannot be read sets no limit. root: a prefix for every path that is read, for tests.
CgroupLimits read_cgroup_limits(const std::string& root = "");

/// The address space of a worker, unless --memory sets another.
inline constexpr std::uint64_t default_worker_mib = 2048;

struct WorkerCount {
    std::uint32_t workers = 1;
    /// The usable processors; more than `workers` if memory limits the number of workers.
    std::uint32_t processors = 1;
};

/// One worker for each processor that the affinity mask and the CPU quota allow, but no more than
/// fit into the memory limit with `mib_each`, and at least one. 0 MiB count as the default.
WorkerCount count_workers(std::uint32_t in_affinity_mask, const CgroupLimits& limits,
                          std::uint64_t mib_each);

/// Counts the workers from the affinity mask and the cgroup limits of this process.
WorkerCount count_workers(std::uint64_t mib_each = default_worker_mib);

}  // namespace brokersim
