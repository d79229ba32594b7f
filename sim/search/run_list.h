// A run list: the runs that a search has played on the broker without a bug, one on each line.
//
//   CPU_NS SEED PATH
//
// CPU_NS is the processor time of the search up to the end of that run. The time to detection of a
// bug is that of the first run which fails with it, so a search never sees the bug that it is to
// find, and one search serves any number of bugs. Only runs that passed are listed.
#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <optional>
#include <sstream>
#include <string>

namespace brokersim {

struct ListedRun {
    std::int64_t cpu_ns = 0;
    std::uint64_t seed = 0;
    std::string path;  // of the scenario
};

inline std::string write_listed_run(const ListedRun& run) {
    return fmt::format("{} {:#x} {}", run.cpu_ns, run.seed, run.path);
}

inline std::optional<ListedRun> read_listed_run(const std::string& line) {
    std::istringstream words{line};
    ListedRun run;
    words >> run.cpu_ns >> std::hex >> run.seed >> std::ws;
    return std::getline(words, run.path) ? std::optional{run} : std::nullopt;
}

}  // namespace brokersim
