// Trying candidates: written, read back, run, and kept if the signature is the same.
#pragma once

#include "sim/run/run.h"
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

/// ShrinkResult's scenario and size are always those of the best candidate.
class Candidates {
public:
    Candidates(std::uint64_t seed, std::string signature, const ShrinkOptions& options,
               ShrinkResult& result);

    /// Runs `candidate`; keeps it if it fails in the same way. grow: also if it takes more events
    /// than the best one. A smaller scenario draws other random values, so it is tried with a few
    /// other seeds, too; later candidates use the seed that showed the failure.
    enum class Grow : std::uint8_t { no, yes };
    bool attempt(const Scenario& candidate, Grow grow = Grow::no);
    /// The same, with the seed of the best one only.
    bool attempt_same_seed(const Scenario& candidate, Grow grow = Grow::yes);
    /// The same, also after a stop: for the last changes to the result.
    void replace(const Scenario& candidate);

    [[nodiscard]] const Scenario& best() const { return result_.scenario; }
    [[nodiscard]] const RunResult& run() const { return run_; }
    [[nodiscard]] std::uint64_t seed() const { return seed_; }
    [[nodiscard]] bool stopped();

private:
    using Seeds = std::vector<std::uint64_t>;
    /// How a run of a candidate ends, in two bits.
    enum class Match : std::uint8_t { none, same, other };  // other: with a new signature

    /// As from its file. None: it refers to a removed part, or the format forbids it.
    [[nodiscard]] std::optional<Scenario> as_read(const Scenario& candidate) const;
    /// Ends a run that may not grow once it takes more events than the best one. timeline: receives
    /// its story.
    [[nodiscard]] RunResult run_within(const Scenario& scenario, std::uint64_t seed, Grow grow,
                                       reports::Timeline* timeline) const;
    /// Plays the seed into `run`, and diagnoses it if its signature matters.
    [[nodiscard]] Match match(const Scenario& scenario, std::uint64_t seed, Grow grow,
                              RunResult& run) const;
    /// Tries the seeds in their order until one fails in the same way. Those of a batch may run at
    /// the same time.
    bool attempt_batches(const Scenario& candidate, std::vector<Seeds> batches, Grow grow);
    /// The same for one batch. Moves from `scenario` if it returns true.
    bool attempt_seeds(Scenario& scenario, const Seeds& seeds, Grow grow);
    /// The matches of the seeds up to the first `same`; long runs use all cores. runs: those that
    /// failed in this process, by seed.
    [[nodiscard]] std::vector<Match> match_seeds(const Scenario& scenario, const Seeds& seeds,
                                                 Grow grow,
                                                 std::map<std::uint64_t, RunResult>& runs) const;
    void keep(Scenario scenario, RunResult run);
    [[nodiscard]] static ShrinkSize size_of(const Scenario& scenario, const RunResult& run);

    std::uint64_t seed_;
    std::string signature_;
    const ShrinkOptions& options_;
    ShrinkResult& result_;
    RunResult run_;
    std::set<std::tuple<std::uint64_t, std::uint64_t, Grow>> rejected_;  // scenario hash, seed
    RuleSet other_rules_;  // first violations of ShrinkResult::others
    bool stopped_ = false;
};

}  // namespace brokersim
