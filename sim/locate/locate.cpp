// Runs seeds, and replays the relevant ones with a recorder of the code that each step runs.
#include "sim/locate/locate.h"

#include "reports/results/groups.h"
#include "sim/inspect/inspector.h"
#include "sim/process/own_executable.h"
#include "sim/runner/worker.h"

namespace brokersim {
namespace {

FailurePlace place_of(const RunResult& result) {
    for (const Violation& violation : result.violations) {
        if (violation.event > 0) {
            return {violation.event, violation.node};
        }
    }
    // No invariant was violated at an event: only the clients or the end of the run show the
    // failure.
    return {failed_at(result), 0};
}

}  // namespace

Located locate(const Subject& subject, std::span<const std::uint64_t> seeds,
               const StopSignal& stop) {
    constexpr std::size_t failures_max = 12;
    constexpr std::size_t passes_max = 10;  // they are the baseline
    auto const play = [&](std::size_t place, RunOptions options) {
        options.plan = place == 0 ? subject.recorded_plan() : nullptr;
        return run_timed(subject.scenario, seeds[place], options, 0, &stop);
    };
    UsualCode usual;
    auto const record = [&](std::size_t place, const FailurePlace& failure) {
        StepRecorder recorder{usual, failure};
        play(place, {.observer = &recorder, .diagnose = false});
        return recorder.last_steps();
    };
    Located located;
    std::map<std::size_t, std::deque<CoveredStep>> failures;  // their last steps, by place
    std::size_t passes = 0;
    for (std::size_t place = 0;
         place < seeds.size() && failures.size() < failures_max && !stop.asked(); ++place) {
        RunResult const result = play(place, {});
        ++located.runs;
        if (result.ended_by_watch) {
            continue;  // the run exceeded the time limit, and so would its replay
        }
        if (result.verdict != RunVerdict::fail) {
            if (passes++ < passes_max) {
                record(place, {});
            }
            continue;
        }
        std::string const group = reports::group_of(result.signature);
        if (failures.empty()) {
            located.group = group;
            located.seed = seeds[place];
        }
        if (group == located.group) {
            failures.emplace(place, record(place, place_of(result)));
        }
    }
    // If every run fails, use the failing runs in full as the baseline, including their steps
    // after the failure.
    for (auto failure = failures.begin(); passes == 0 && failure != failures.end(); ++failure) {
        record(failure->first, {});
    }
    Suspicion suspicion;
    for (const auto& [place, steps] : failures) {
        suspicion.add(steps, usual);
    }
    std::vector<double> const bits = suspicion.of_blocks();
    std::vector<std::uint64_t> addresses;
    for (Block block = 0; block < bits.size(); ++block) {
        addresses.push_back(address_of(block));
    }
    located.failures = failures.size();
    located.functions = rank_functions(bits, places_of(own_executable(), addresses));
    return located;
}

}  // namespace brokersim
