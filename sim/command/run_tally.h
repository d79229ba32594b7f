// Collects the results of one scenario in `run`, and prints them at its end.
#pragma once

#include "reports/judge/check_counts.h"
#include "sim/command/run_command.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_runs.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

struct LoadedScenario {
    std::string path;
    Scenario scenario;
};

struct Seeds {
    std::vector<std::uint64_t> all;
    /// How many seeds were requested. The rest of `all` runs only until the expected violation
    /// occurs.
    std::size_t asked = 0;
    bool is_endless = false;
};

/// Groups the seeds that were not as expected by signature or verdict, and names the first of each.
class Unexpected {
public:
    void add(const reports::SeedResult& result);
    /// The list of groups; empty for a single seed, whose own report is printed at the end.
    [[nodiscard]] std::string text() const;
    [[nodiscard]] std::uint64_t seeds() const { return seeds_; }

private:
    struct Kind {
        std::uint64_t first = 0;
        std::uint64_t seeds = 0;
    };

    std::map<std::string, Kind> kinds_;
    std::uint64_t seeds_ = 0;
};

class Tally {
public:
    /// The arguments must outlive the tally.
    Tally(const RunCommand& command, const LoadedScenario& loaded, const RunOptions& options,
          const Seeds& seeds)
        : command_{command}, loaded_{loaded}, options_{options}, seeds_{seeds} {}

    /// Prints the run, if the command asks for each. Returns whether the command needs another
    /// seed. whole: gives the run's whole result, which only a finding needs.
    bool add(const SeedOutcome& outcome, const std::function<RunResult()>& whole);
    /// The outcome of a run, with the texts that add() prints.
    [[nodiscard]] SeedOutcome condense(const RunResult& run) const;
    /// Prints how often faults took effect, checks were made and probes were reached. Without
    /// --counters, prints only the kinds of faults that hardly ever took effect.
    void print_counters(const ScenarioOutcome& outcome) const;
    /// Prints the first finding, or which expected finding did not occur.
    void print_findings(const ScenarioOutcome& outcome) const;
    /// Whether a bundle could not be written.
    [[nodiscard]] bool is_bundle_lost() const { return is_bundle_lost_; }
    /// Whether --until-fail has ended the scenario, because too few seeds showed its planted bug.
    [[nodiscard]] bool has_missed_share() const { return expects_violation() && has_given_up_; }

private:
    enum class Bundle : std::uint8_t { no, yes };
    /// The text of a run that is reported in full; may write its bundle.
    std::string finding_of(RunResult run, Bundle bundle);
    /// Whether this unexpected run is one more than the scenario tolerates.
    [[nodiscard]] bool is_one_too_many(const reports::SeedResult& result) const;
    [[nodiscard]] bool is_single() const { return seeds_.all.size() == 1; }
    [[nodiscard]] bool shows_findings() const { return !command_.json && !command_.quiet; }
    [[nodiscard]] bool expects_violation() const {
        return loaded_.scenario.expect.kind == ExpectSpec::Kind::violates;
    }

    const RunCommand& command_;
    const LoadedScenario& loaded_;
    const RunOptions& options_;
    const Seeds& seeds_;
    std::map<std::string, std::uint64_t> other_violations_;  // failed runs by first rule
    std::string first_unexpected_;
    std::string first_found_;
    Unexpected unexpected_;
    FaultTotals faults_;
    reports::CheckCounts checks_;
    broker::Probes probes_;
    reports::CheckCounts system_probes_;
    std::size_t done_ = 0;
    std::uint64_t found_ = 0;  // seeds that ended as expected
    bool has_given_up_ = false;
    bool is_bundle_lost_ = false;
};

}  // namespace brokersim
