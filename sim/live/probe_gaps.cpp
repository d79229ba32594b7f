// Simulates a scenario, and compares the probes.
#include "sim/live/probe_gaps.h"

#include "scenarios/src/format/library.h"
#include "sim/process/exit_code.h"
#include "sim/runner/worker.h"
#include "sim/selection/expectations.h"
#include "sim/selection/scenarios.h"

#include <fmt/format.h>

#include <charconv>
#include <vector>

namespace brokersim {
namespace {

constexpr std::uint64_t seeds_usual = 200;

struct Against {
    std::string scenario;
    std::uint64_t seeds = seeds_usual;
};

Against parse_against(const std::string& text) {
    std::size_t const colon = text.rfind(':');
    Against against{text.substr(0, colon)};
    if (colon != std::string::npos) {
        const char* const end = text.data() + text.size();
        auto const [at, error] = std::from_chars(text.data() + colon + 1, end, against.seeds);
        if (error != std::errc{} || at != end || against.seeds == 0) {
            fail_with(ExitCode::usage, "--against '{}' is not SCENARIO[:SEEDS]", text);
        }
    }
    return against;
}

}  // namespace

std::string gaps_line(const broker::Probes& real, const std::string& text) {
    Against const against = parse_against(text);
    FoundScenarios const found = find_scenario(against.scenario, library_roots());
    std::optional<Scenario> const scenario =
        found.paths.empty() ? std::nullopt : load_scenario(found.paths.front(), false);
    if (!scenario) {
        fail_with(ExitCode::scenario, "{}", found.error.empty() ? against.scenario : found.error);
    }
    broker::Probes simulated;
    RunOptions options;
    options.diagnose = false;
    for (std::uint64_t const seed : seeds_of(*scenario, 0, against.seeds)) {
        for (const NodeLife& life : run_timed(*scenario, seed, options).lives) {
            simulated.add(life.probes);
        }
    }
    std::vector<std::string_view> gaps;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        auto const probe = static_cast<broker::Probe>(i);
        if (real.count(probe) > 0 && simulated.count(probe) == 0) {
            gaps.push_back(broker::name_of(probe));
        }
    }
    return fmt::format("probes that only real brokers reached: {} ({} seeds of {})\n",
                       gaps.empty() ? "none" : fmt::format("{}", fmt::join(gaps, ", ")),
                       against.seeds, scenario->name);
}

}  // namespace brokersim
