// The seeds that a scenario asks for, and whether their results are what it expects.
#pragma once

#include "broker_core/base/hash.h"
#include "scenarios/src/format/scenario.h"
#include "sim/process/exit_code.h"
#include "sim/run.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// Seed number k of a sequence. Sequences with neighbouring seeds share no run.
[[nodiscard]] inline std::uint64_t derived_seed(std::uint64_t seed, std::uint64_t k) {
    return broker::mix64(broker::mix64(seed) + k);
}

/// The seeds to run for a scenario: from the arguments, from the list in its file, or derived from
/// a counter. Unless `seed` is given, the pinned seeds of its regressions come first, each only
/// once. They count towards `count`.
std::vector<std::uint64_t> seeds_of(const Scenario& scenario, std::optional<std::uint64_t> seed,
                                    std::optional<std::uint64_t> count);

/// Makes the scenario expect that some seed finds `bug`, a patch from outside the catalogue.
void expect_patch(Scenario& scenario, const std::string& bug);
/// The scenario as a correct broker must pass it.
Scenario without_bug(Scenario scenario);

/// Whether a run ended as its scenario expects: every property held, the planted bug was found, or
/// the run was void for the given reason.
bool is_expected(const Scenario& scenario, const RunOptions& options, const RunResult& result);

/// How many of `runs` runs must find the planted bug: the share that expect.in_seeds demands, or
/// just one if `runs` is below the number of seeds for which that share is stated.
std::uint64_t findings_needed(const ExpectSpec& expect, std::uint64_t runs);

/// With fewer seeds than this, a probe or the effect of a fault may be missed by chance.
inline constexpr std::uint64_t seeds_to_judge_reach = 50;

struct ScenarioVerdict {
    ExitCode code = ExitCode::ok;
    std::vector<std::string> missed;  // entries of `sometimes` not reached, after enough seeds
    std::vector<std::string> broken_shares;  // ShareSums::breach() of each
    /// Whether no random fault took effect, although enough seeds had some.
    bool has_only_idle_faults = false;
};

/// Compares the sums of a scenario's seeds with its expectations. options: those of the runs.
ScenarioVerdict judge_seeds(const Scenario& scenario, const reports::ChunkResult& sums,
                            const RunOptions& options);

}  // namespace brokersim
