// Candidates: runs smaller scenarios for the shrinker, and keeps those that fail because of the
// same bug.
#pragma once

#include "sim/run.h"
#include "sim/run/shrink.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace brokersim {

using RuleSet = std::set<std::string, std::less<>>;

/// Keeps the scenario and size of the best candidate so far in the caller's ShrinkResult.
class Candidates {
public:
    /// bug: the group of the original's signature.
    Candidates(std::uint64_t seed, std::string bug, const ShrinkOptions& options,
               ShrinkResult& result);

    /// Whether a candidate may take more events than the best one so far, up to the original's.
    enum class Grow : std::uint8_t { no, yes };
    /// Runs `candidate`, and keeps it if it fails in the same way. A smaller scenario draws other
    /// random values, so a few other seeds are tried too; later candidates use the seed that
    /// failed.
    bool attempt(const Scenario& candidate, Grow grow = Grow::no);
    /// From now on attempt() tries as many seeds as the size of the best candidate allows. Returns
    /// how many of those fail with that candidate.
    ShrinkResult::Rate become_thorough();
    /// Like attempt(), but tries only the seed of the best candidate.
    bool attempt_same_seed(const Scenario& candidate, Grow grow = Grow::yes);
    /// Like attempt_same_seed(), but also runs after a stop request. For final edits to the result.
    void replace(const Scenario& candidate);

    /// Call before the first attempt, with ShrinkOptions::expectation. Returns whether that breaks
    /// without any fault, because it asks that something happens. All scripted faults then stay.
    bool is_unmet_demand(const Scenario& original);

    [[nodiscard]] const Scenario& best() const { return result_.scenario; }
    [[nodiscard]] const RunResult& run() const { return run_; }
    [[nodiscard]] std::uint64_t seed() const { return seed_; }
    [[nodiscard]] bool stopped();

private:
    static constexpr std::uint64_t usual_seeds = 6;
    using Seeds = std::vector<std::uint64_t>;
    /// How the run of a candidate compares with the original failure.
    enum class Match : std::uint8_t { none, same, other };  // other: it shows a new bug

    /// The candidate after writing and parsing it. Empty if it is invalid, for example because it
    /// refers to a removed part.
    [[nodiscard]] std::optional<Scenario> as_read(const Scenario& candidate) const;
    /// Whether ShrinkOptions::expectation holds if the scenario has no faults.
    [[nodiscard]] bool holds_without_faults(const Scenario& scenario, std::uint64_t seed) const;
    /// The events and the virtual time that no candidate may exceed.
    [[nodiscard]] ShrinkSize longest() const;
    /// Plays a candidate. With Grow::no, ends it once it takes more events than the best one.
    /// timeline: receives the story of the run; may be nullptr.
    [[nodiscard]] RunResult run_within(const Scenario& scenario, std::uint64_t seed, Grow grow,
                                       reports::Timeline* timeline) const;
    /// Plays the seed into `run`, and diagnoses it if its signature matters.
    [[nodiscard]] Match match(const Scenario& scenario, std::uint64_t seed, Grow grow,
                              RunResult& run) const;
    /// Tries the seeds in order until one fails in the same way. The seeds of one batch may run in
    /// parallel.
    bool attempt_batches(const Scenario& candidate, std::vector<Seeds> batches, Grow grow);
    /// Tries one batch of seeds. Moves from `scenario` if it returns true.
    bool attempt_seeds(Scenario& scenario, const Seeds& seeds, Grow grow);
    /// The Match of each seed, up to the first `same`. Long runs use all cores. runs: receives the
    /// matching runs that this process played, by seed.
    [[nodiscard]] std::vector<Match> match_seeds(const Scenario& scenario, const Seeds& seeds,
                                                 Grow grow,
                                                 std::map<std::uint64_t, RunResult>& runs) const;
    void keep(Scenario scenario, RunResult run);
    [[nodiscard]] static ShrinkSize size_of(const Scenario& scenario, const RunResult& run);

    std::uint64_t seed_;
    std::string bug_;
    std::uint64_t other_seeds_ = usual_seeds;  // that attempt() tries
    const ShrinkOptions& options_;
    ShrinkResult& result_;
    RunResult run_;
    std::set<std::tuple<std::uint64_t, std::uint64_t, Grow>> rejected_;  // scenario hash, seed
    RuleSet other_rules_;        // the rules that the runs in ShrinkResult::others violated first
    bool needs_faults_ = false;  // to break ShrinkOptions::expectation
    std::set<std::string> staying_;  // ids of faults
    bool stopped_ = false;
};

}  // namespace brokersim
