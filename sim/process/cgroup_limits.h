// The limits that control groups set for this process, as a container or a job scheduler does.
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

}  // namespace brokersim
