// A stand-in for the simulator, which judges the sample.
#include "sim/run.h"
#include "tests/mutation/sample/sample.h"

namespace brokersim {

std::string_view name_of(RunVerdict verdict) {
    return verdict == RunVerdict::pass ? "pass" : "fail";
}

RunResult run_once(const Scenario& scenario, std::uint64_t seed, const RunOptions& /*options*/) {
    sample::Answer const answer = sample::answer(seed);
    RunResult result;
    result.scenario = scenario.name;
    result.seed = seed;
    result.trace_hash = static_cast<std::uint64_t>(answer.unchecked);
    if (answer.checked != 3 || !scenario.plant.empty()) {
        result.verdict = RunVerdict::fail;
        result.violated = {"R1"};
    }
    return result;
}

}  // namespace brokersim
