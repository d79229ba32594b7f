// Tests of how many workers fit, with made-up trees of /proc and the control groups.
#include "sim/process/worker_count.h"

#include "files/write_file.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <map>
#include <string>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr std::uint64_t gibibyte = std::uint64_t{1} << 30U;
constexpr const char* unified_mount = "35 24 0:30 / /cg rw shared:9 - cgroup2 cgroup2 rw\n";

CgroupLimits limits_of_tree(const std::map<std::string, std::string>& tree) {
    std::filesystem::path const root =
        std::filesystem::temp_directory_path() / ("brokersim-cgroups-" + std::to_string(getpid()));
    for (const auto& [name, text] : tree) {
        std::filesystem::create_directories((root / name).parent_path());
        REQUIRE(write_file((root / name).string(), text));
    }
    CgroupLimits const limits = read_cgroup_limits(root.string());
    std::filesystem::remove_all(root);
    return limits;
}

}  // namespace

TEST_CASE("cgroup v2: the lowest limit of all ancestors counts", "[sim]") {
    CgroupLimits const limits = limits_of_tree({{"proc/self/mountinfo", unified_mount},
                                                {"proc/self/cgroup", "0::/job:7/step/task\n"},
                                                {"cg/job:7/cpu.max", "250000 100000\n"},
                                                {"cg/job:7/memory.max", "8589934592\n"},
                                                {"cg/job:7/step/cpu.max", "800000 100000\n"},
                                                {"cg/job:7/step/memory.high", "4294967296\n"},
                                                {"cg/job:7/step/task/cpu.max", "max 100000\n"},
                                                {"cg/job:7/step/task/memory.max", "max\n"},
                                                {"cg/other/cpu.max", "1000 100000\n"}});

    CHECK(limits.processors == 3U);
    CHECK(limits.memory_bytes == 4 * gibibyte);
}

TEST_CASE("cgroup v2: a container has its limits at the mount point", "[sim]") {
    CgroupLimits const limits = limits_of_tree({{"proc/self/mountinfo", unified_mount},
                                                {"proc/self/cgroup", "0::/\n"},
                                                {"cg/cpu.max", "50000 100000\n"}});

    CHECK(limits.processors == 1U);
    CHECK_FALSE(limits.memory_bytes);
}

TEST_CASE("cgroup v1: each controller has its own mount and group", "[sim]") {
    CgroupLimits const limits = limits_of_tree(
        {{"proc/self/mountinfo",
          "36 27 0:33 /docker/a /c\\040g/cpu rw - cgroup cgroup rw,cpu,cpuacct\n"
          "37 27 0:34 / /memory rw - cgroup cgroup rw,memory\n"
          "38 27 0:34 /elsewhere /foreign rw - cgroup cgroup rw,memory\n"},
         {"proc/self/cgroup", "4:memory:/job\n2:cpu,cpuacct:/docker/a/inner\n0::/\n"},
         {"c g/cpu/cpu.cfs_quota_us", "200000\n"},
         {"c g/cpu/cpu.cfs_period_us", "100000\n"},
         {"c g/cpu/inner/cpu.cfs_quota_us", "-1\n"},
         {"c g/cpu/inner/cpu.cfs_period_us", "100000\n"},
         {"memory/job/memory.limit_in_bytes", "9223372036854771712\n"},
         {"memory/job/memory.stat", "cache 1\nhierarchical_memory_limit 3221225472\n"},
         {"foreign/memory.limit_in_bytes", "4096\n"}});

    CHECK(limits.processors == 2U);
    CHECK(limits.memory_bytes == 3 * gibibyte);
}

TEST_CASE("cgroup: files that are missing or damaged set no limit", "[sim]") {
    for (const char* const groups : {"", "nonsense\n", "0::/gone\n", "0::/../outside\n"}) {
        CgroupLimits const limits =
            limits_of_tree({{"proc/self/mountinfo", std::string{"-\n1 - cgroup\n"} + unified_mount},
                            {"proc/self/cgroup", groups},
                            {"cg/cpu.max", "100000 0\n"},
                            {"cg/memory.max", "\n"},
                            {"outside/memory.max", "4096\n"}});

        CHECK_FALSE(limits.processors);
        CHECK_FALSE(limits.memory_bytes);
    }
}

TEST_CASE("workers: the scarcest of affinity, quota and memory decides", "[sim]") {
    CHECK(count_workers(64, {}, 2048).workers == 64);
    CHECK(count_workers(1, {8, 64 * gibibyte}, 2048).workers == 1);
    CHECK(count_workers(64, {8, 64 * gibibyte}, 2048).workers == 8);
    CHECK(count_workers(64, {8, 5 * gibibyte}, 2048).workers == 2);
    CHECK(count_workers(64, {8, 5 * gibibyte}, 2048).processors == 8);
    CHECK(count_workers(64, {8, 5 * gibibyte}, 1024).workers == 5);
    CHECK(count_workers(64, {8, 5 * gibibyte}, 0).workers == 2);
    CHECK(count_workers(64, {8, gibibyte}, 2048).workers == 1);
}

}  // namespace brokersim
