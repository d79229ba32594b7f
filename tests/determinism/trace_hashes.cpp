// Prints the hashes that determinism.sh compares between builds. Unlike brokersim, it links only
// what takes part in a run, so another compiler builds it in three quarters of the time.
//
// usage: trace_hashes run SCENARIO SEED SEEDS
//        trace_hashes enumerate SCENARIO SEED none|shaped
#include "scenarios/parser.h"
#include "scenarios/src/format/systems.h"
#include "sim/enumerate/log_enumeration.h"
#include "sim/run.h"
#include "sim/selection/expectations.h"
#include "sim/systems/broker/plain_broker.h"

#include <fmt/core.h>

#include <string>
#include <vector>

namespace {

using namespace brokersim;

void print_runs(const Scenario& scenario, std::uint64_t seed, std::uint64_t count) {
    for (std::uint64_t k = 0; k < count; ++k) {
        RunResult const result = run_once(scenario, derived_seed(seed, k));
        fmt::print("{} {:#x} {:016x} {} {}\n", scenario.name, result.seed, result.trace_hash,
                   result.events, name_of(result.verdict));
    }
}

void print_enumeration(const Scenario& scenario, std::uint64_t seed, enumeration::Nested nested) {
    enumeration::LogReport const report =
        enumerate_log(enumeration::plan_log(draw_run(scenario, seed)).value(), nested);
    fmt::print("{} {:#x} {:016x} \"visited\":{},\"nested\":{},\"distinct\":{}\n", scenario.name,
               seed, report.hash, report.visited, report.nested, report.distinct);
}

}  // namespace

int main(int count, char** words) try {
    std::vector<std::string> const arguments(words + 1, words + count);
    add_system(plain_broker::description());
    Scenario const scenario = parse_scenario(arguments.at(1)).scenario.value();
    std::uint64_t const seed = std::stoull(arguments.at(2));
    if (arguments.at(0) == "run") {
        print_runs(scenario, seed, std::stoull(arguments.at(3)));
    } else {
        print_enumeration(
            scenario, seed,
            arguments.at(3) == "none" ? enumeration::Nested::none : enumeration::Nested::shaped);
    }
    return 0;
} catch (const std::exception& error) {
    fmt::print(stderr, "trace_hashes: wrong arguments, or an invalid scenario: {}\n", error.what());
    return 2;
}
