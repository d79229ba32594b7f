// ReachedCode: which lines of the broker the runs of a guided campaign have executed, and when.
//
//   {"v":1,"type":"code",...}     the lines that count, by file and function; once per result file
//   {"v":1,"type":"reached",...}  the lines that runs have reached since the last such line
//
// The lines that count are those at which a basic block begins, and those that --since names.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim::reports {

using FileAndLine = std::pair<std::string, std::uint32_t>;

struct LineOfCode {
    std::string function;
    bool is_changed = false;
    std::optional<std::int64_t> reached_ns;  // by the elapsed time of its shard
};
using ReachedCode = std::map<FileAndLine, LineOfCode>;

/// Joins the knowledge of two results, in any order.
void add_code(ReachedCode& all, const ReachedCode& more);

/// A function with lines that no run has reached.
struct UntestedFunction {
    std::string file;
    std::string function;
    bool is_entered = false;
    std::vector<std::uint32_t> lines;
};

struct DiscoveryPoint {
    std::int64_t elapsed_ns = 0;
    std::uint64_t lines = 0;  // reached until then
};

struct Untested {
    std::uint64_t lines = 0;  // 0: the campaign has no coverage
    std::uint64_t reached = 0;
    std::vector<UntestedFunction> functions;  // by file and line
    std::uint64_t changed = 0;
    std::vector<UntestedFunction> changed_functions;  // with their changed lines only
    /// After 1 s, 2 s, 4 s and so on, and at the last discovery.
    std::vector<DiscoveryPoint> curve;
};
[[nodiscard]] Untested untested_of(const ReachedCode& code);

/// "broker_core/wal/wal.cpp:12 wal::Wal::open: never entered", or its other lines at the end.
[[nodiscard]] std::string text_of(const UntestedFunction& function);

}  // namespace brokersim::reports
