// Groups the unreached lines by function, and counts the reached ones by time.
#include "reports/results/reached_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace brokersim::reports {
namespace {

void add_untested(std::vector<UntestedFunction>& functions, const FileAndLine& at,
                  const LineOfCode& line, bool is_entered) {
    if (functions.empty() || functions.back().file != at.first ||
        functions.back().function != line.function) {
        functions.push_back({at.first, line.function, is_entered});
    }
    functions.back().lines.push_back(at.second);
}

std::vector<DiscoveryPoint> curve_of(std::vector<std::int64_t> times) {
    std::ranges::sort(times);
    std::vector<DiscoveryPoint> curve;
    for (std::int64_t end = 1'000'000'000; !times.empty(); end *= 2) {
        auto const lines = std::ranges::upper_bound(times, end) - times.begin();
        curve.push_back({std::min(end, times.back()), static_cast<std::uint64_t>(lines)});
        if (end >= times.back()) {
            break;
        }
    }
    return curve;
}

}  // namespace

void add_code(ReachedCode& all, const ReachedCode& more) {
    for (const auto& [at, line] : more) {
        LineOfCode& known = all[at];
        known.function = std::max(known.function, line.function);
        known.is_changed = known.is_changed || line.is_changed;
        if (line.reached_ns) {
            known.reached_ns = std::min(*line.reached_ns, known.reached_ns.value_or(INT64_MAX));
        }
    }
}

Untested untested_of(const ReachedCode& code) {
    std::set<std::pair<std::string_view, std::string_view>> entered;
    std::vector<std::int64_t> times;
    for (const auto& [at, line] : code) {
        if (line.reached_ns) {
            entered.emplace(at.first, line.function);
            times.push_back(*line.reached_ns);
        }
    }
    Untested untested{.lines = code.size(), .reached = times.size(), .curve = curve_of(times)};
    for (const auto& [at, line] : code) {
        untested.changed += line.is_changed ? 1U : 0U;
        if (line.reached_ns) {
            continue;
        }
        bool const is_entered = entered.contains({at.first, line.function});
        add_untested(untested.functions, at, line, is_entered);
        if (line.is_changed) {
            add_untested(untested.changed_functions, at, line, is_entered);
        }
    }
    return untested;
}

std::string text_of(const UntestedFunction& function) {
    std::string const head =
        fmt::format("{}:{} {}", function.file, function.lines.front(), function.function);
    if (!function.is_entered) {
        return head + ": never entered";
    }
    return function.lines.size() == 1
               ? head
               : fmt::format("{}: lines {}", head, fmt::join(function.lines, " "));
}

}  // namespace brokersim::reports
