// Runs seeds, and replays the relevant ones with a recorder of the code that each step runs.
#include "sim/locate/locate.h"

#include "reports/results/groups.h"
#include "sim/coverage/symbols.h"
#include "sim/process/own_executable.h"

#include <utility>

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
    return {result.diagnosis.event > 0 ? result.diagnosis.event : result.events, 0};
}

/// Plays the seeds in order, and collects the coverage of failing and passing runs.
class Search {
public:
    explicit Search(const LocateOptions& options) : options_{options}, plan_{options.plan} {}

    void run() {
        for (std::uint64_t const seed : options_.seeds) {
            if (failures_.size() >= options_.failures || (options_.stops && options_.stops())) {
                break;
            }
            look_at(seed);
        }
        // If every run fails, use the failing runs in full as the baseline, including their steps
        // after the failure.
        for (std::size_t i = 0; passes_ == 0 && i < failures_.size(); ++i) {
            record(failures_[i].seed, failures_[i].plan, FailurePlace{});
        }
    }
    [[nodiscard]] Located result() const { return located_; }
    [[nodiscard]] std::vector<double> bits() const {
        Suspicion suspicion;
        for (const Failed& failure : failures_) {
            suspicion.add(failure.steps, usual_);
        }
        return suspicion.of_blocks();
    }

private:
    struct Failed {
        std::uint64_t seed = 0;
        const std::vector<Element>* plan = nullptr;
        std::deque<CoveredStep> steps;  // the last steps up to the failure, newest first
    };

    void look_at(std::uint64_t seed) {
        RunOptions once;
        once.plan = std::exchange(plan_, nullptr);
        RunResult const result = options_.run(seed, once);
        ++located_.runs;
        if (result.ended_by_watch) {
            return;  // the run exceeded the time limit, and so would its replay
        }
        if (result.verdict != RunVerdict::fail) {
            if (passes_ < options_.passes) {
                ++passes_;
                record(seed, once.plan, FailurePlace{});
            }
            return;
        }
        std::string const group = reports::group_of(result.signature);
        if (failures_.empty()) {
            located_.group = group;
            located_.seed = seed;
        }
        if (group == located_.group) {
            ++located_.failures;
            failures_.push_back({seed, once.plan, record(seed, once.plan, place_of(result))});
        }
    }
    std::deque<CoveredStep> record(std::uint64_t seed, const std::vector<Element>* plan,
                                   const FailurePlace& failure) {
        StepRecorder recorder{usual_, failure};
        RunOptions observed;
        observed.plan = plan;
        observed.observer = &recorder;
        observed.diagnose = false;
        options_.run(seed, observed);
        return recorder.last_steps();
    }

    const LocateOptions& options_;
    const std::vector<Element>* plan_;
    UsualCode usual_;
    std::vector<Failed> failures_;
    std::uint64_t passes_ = 0;
    Located located_;
};

}  // namespace

std::expected<Located, std::string> locate(const LocateOptions& options) {
    Search search{options};
    search.run();
    Located located = search.result();
    std::vector<double> const bits = search.bits();
    std::vector<std::uint64_t> addresses;
    for (Block block = 0; block < bits.size(); ++block) {
        addresses.push_back(address_of(block));
    }
    auto const places = places_of(own_executable(), addresses);
    if (!places) {
        return std::unexpected{places.error()};
    }
    located.functions = rank_functions(bits, *places);
    return located;
}

}  // namespace brokersim
