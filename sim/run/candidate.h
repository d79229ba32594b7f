// Trying candidates: written, read back, run, and kept if the signature is the same.
#pragma once

#include "sim/run/run.h"
#include "sim/run/shrink.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// ShrinkResult's file and sizes always belong to `best()`.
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
    bool attempt_same_seed(Scenario candidate, Grow grow = Grow::yes);
    /// The same for the original scenario.
    bool begin(const Scenario& original);

    [[nodiscard]] const Scenario& best() const { return best_; }
    [[nodiscard]] const RunResult& run() const { return run_; }
    [[nodiscard]] std::uint64_t seed() const { return seed_; }
    [[nodiscard]] bool stopped();

private:
    /// A candidate as it would be read from its file.
    struct Written {
        std::string text;
        std::optional<Scenario>
            scenario;  // none: it refers to a removed part, or the format forbids it
    };

    [[nodiscard]] Written written(Scenario candidate, std::uint64_t seed) const;
    /// Ends a run that may not grow once it takes more events than the best one.
    [[nodiscard]] RunResult run_within(const Scenario& scenario, std::uint64_t seed, Grow grow,
                                       RunOptions options = {}) const;
    /// Tries the seeds in their order until one fails in the same way.
    bool attempt_seeds(const Scenario& candidate, const std::vector<std::uint64_t>& seeds,
                       Grow grow);
    bool attempt_with(Scenario candidate, std::uint64_t seed, Grow grow);
    [[nodiscard]] static ShrinkSize size_of(const Scenario& scenario, const RunResult& run);

    std::uint64_t seed_;
    std::string signature_;
    const ShrinkOptions& options_;
    ShrinkResult& result_;
    Scenario best_;
    RunResult run_;
    bool stopped_ = false;
};

}  // namespace brokersim
