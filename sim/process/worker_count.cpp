// Asks the kernel for the affinity mask, and reads the limits of the control groups; see
// cgroups(7).
#include "sim/process/worker_count.h"

#include "files/text_input.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <sched.h>
#include <sstream>
#include <string_view>
#include <vector>

namespace brokersim {
namespace {

using Path = std::filesystem::path;
using Limit = std::optional<std::uint64_t>;

std::vector<std::string> split(const std::string& text, char separator) {
    std::vector<std::string> parts;
    std::istringstream stream{text};
    for (std::string part; std::getline(stream, part, separator);) {
        parts.push_back(part);
    }
    return parts;
}

std::vector<std::string> lines_of(const Path& file) {
    return split(read_bytes(file.string()).value_or(""), '\n');
}

/// Reads word number `place` after `prefix` in a line of the file, as a number. Returns nothing for
/// the values that mean "unlimited": "max", -1, or nearly 2^63 (memory controller of v1).
Limit number_in(const Path& file, std::size_t place = 0, std::string_view prefix = "") {
    constexpr std::uint64_t unlimited_from = std::uint64_t{1} << 62U;
    for (const std::string& line : lines_of(file)) {
        if (!line.starts_with(prefix)) {
            continue;
        }
        std::vector<std::string> const words = split(line.substr(prefix.size()), ' ');
        std::string const word = place < words.size() ? words[place] : "";
        std::uint64_t number = 0;
        std::from_chars(word.data(), word.data() + word.size(), number);
        return number > 0 && number < unlimited_from ? Limit{number} : std::nullopt;
    }
    return std::nullopt;
}

Limit processors_of(Limit quota, Limit period) {
    return quota && period ? Limit{(*quota + *period - 1) / *period} : std::nullopt;
}

void lower(Limit& limit, Limit other) {
    if (other && (!limit || *other < *limit)) {
        limit = other;
    }
}

/// Lowers `limits` to those of the cgroup in `folder`. Tries the files of both cgroup versions and
/// of all controllers, although a folder has only some of them.
void add_group(const Path& folder, CgroupLimits& limits) {
    lower(limits.processors,
          processors_of(number_in(folder / "cpu.max"), number_in(folder / "cpu.max", 1)));
    lower(limits.processors, processors_of(number_in(folder / "cpu.cfs_quota_us"),
                                           number_in(folder / "cpu.cfs_period_us")));
    for (const char* const file : {"memory.max", "memory.high", "memory.limit_in_bytes"}) {
        lower(limits.memory_bytes, number_in(folder / file));
    }
    // In cgroup v1, memory.stat also gives the limit of ancestors that a container cannot see.
    lower(limits.memory_bytes, number_in(folder / "memory.stat", 0, "hierarchical_memory_limit "));
}

/// Decodes a path of /proc/self/mountinfo, where the kernel writes a space as \040.
std::string unescaped(std::string path) {
    constexpr int octal = 8;
    for (std::size_t at = path.find('\\'); at != std::string::npos && at + 4 <= path.size();
         at = path.find('\\', at + 1)) {
        int code = 0;
        std::from_chars(path.data() + at + 1, path.data() + at + 4, code, octal);
        path.replace(at, 4, 1, static_cast<char>(code));
    }
    return path;
}

/// A mounted cgroup hierarchy.
struct Mount {
    Path top;  // the cgroup that appears at the mount point
    Path point;
    // In cgroup v1 the mount options, which include the controllers' names; in v2 one empty name.
    std::vector<std::string> controllers;
};

/// Parses the cgroup mounts in /proc/self/mountinfo. A line is "ID PARENT DEVICE TOP POINT OPTIONS
/// [TAG...] - TYPE SOURCE OPTIONS".
std::vector<Mount> cgroup_mounts(const std::string& root) {
    constexpr std::ptrdiff_t fields_before_tags = 6;
    std::vector<Mount> mounts;
    for (const std::string& line : lines_of(root + "/proc/self/mountinfo")) {
        std::vector<std::string> const fields = split(line, ' ');
        auto const dash = std::ranges::find(fields, "-");
        if (dash - fields.begin() < fields_before_tags || fields.end() - dash < 4) {
            continue;
        }
        if (const std::string& type = *std::next(dash); type == "cgroup" || type == "cgroup2") {
            mounts.push_back(
                Mount{unescaped(fields[3]), root + unescaped(fields[4]),
                      type == "cgroup" ? split(fields.back(), ',') : std::vector{std::string{}}});
        }
    }
    return mounts;
}

/// Lowers `limits` to those of `group` and of its ancestors that are visible in the mount.
void add_ancestry(const Mount& mount, const Path& group, CgroupLimits& limits) {
    Path const below = group.lexically_relative(mount.top);
    if (below.empty() || *below.begin() == "..") {
        return;  // the group is outside this mount
    }
    Path folder = mount.point;
    add_group(folder, limits);
    for (const Path& name : below) {
        folder /= name;
        add_group(folder, limits);
    }
}

std::uint32_t processors_in_affinity_mask() {
    std::array<cpu_set_t, 16> mask{};  // one set holds 1024 processors, and a kernel may have more
    if (sched_getaffinity(0, sizeof mask, mask.data()) != 0) {
        return 1;
    }
    return static_cast<std::uint32_t>(CPU_COUNT_S(sizeof mask, mask.data()));
}

}  // namespace

CgroupLimits read_cgroup_limits(const std::string& root) {
    std::vector<Mount> const mounts = cgroup_mounts(root);
    CgroupLimits limits;
    // A line is "ID:CONTROLLER,CONTROLLER:GROUP", and the name of a group may contain colons.
    for (const std::string& line : lines_of(root + "/proc/self/cgroup")) {
        std::size_t const begin = line.find(':') + 1;
        std::size_t const end = line.find(':', begin);
        if (end == std::string::npos) {
            continue;
        }
        std::string const controller = line.substr(begin, line.find_first_of(",:", begin) - begin);
        for (const Mount& mount : mounts) {
            if (std::ranges::count(mount.controllers, controller) > 0) {
                add_ancestry(mount, line.substr(end + 1), limits);
            }
        }
    }
    return limits;
}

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
