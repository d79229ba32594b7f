// Shrink: the smallest scenario that still shows the same bug: it fails with the same mechanism,
// and with a signature of the same group (reports::group_of).
//
// Delta debugging on the scenario itself, not on its random streams. The reductions are, in order:
// the faults that are known to be needless, the time after the violation or the cause, the message
// rate, faults and the gaps between them, messages and clients, partitions and brokers, durations,
// settings (back to their defaults), and rounding of values. Each candidate is written as a file,
// read back and run, so a candidate that is kept is known to fail from the file alone. A candidate
// that fails in another way is not followed.
#pragma once

#include "broker_core/base/time.h"
#include "scenarios/src/format/scenario.h"
#include "sim/rules/measured.h"
#include "sim/rules/mechanism.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct ShrinkSize {
    std::uint64_t events = 0;
    std::size_t faults = 0;
    std::uint64_t brokers = 0;
    std::uint64_t messages = 0;  // messages that the workload asks for
    std::int64_t virtual_ns = 0;
};

struct ShrinkResult {
    struct Rate {
        std::uint64_t failed = 0;
        std::uint64_t seeds = 0;
    };

    bool started = false;    // false: the scripted plan did not reproduce the failure
    Scenario scenario;       // the smallest one found
    std::uint64_t seed = 0;  // the seed with which `scenario` fails
    ShrinkSize after;
    std::uint64_t tries = 0;
    bool finished = false;  // true: all reductions were tried; false: stopped early
    /// Of other seeds, with `scenario`. If `finished`, none of them fails, nor its own seed,
    /// without any one of its faults or settings.
    Rate rate;
    /// Faults of the original: id, and whether the failure needs it.
    std::vector<std::pair<std::string, bool>> faults;
    std::vector<std::string> settings;  // unusual_settings() of `scenario`
    /// Examples of other failures that appeared, by group: the scenario and seed of each.
    std::map<std::string, std::pair<Scenario, std::uint64_t>> others;
};

/// Given `count` and `f`, returns f(0) to f(count - 1), which it may compute in other processes. It
/// may omit the last ones, and give any other text for one that it could not compute.
using Spreading = std::function<std::vector<std::string>(
    std::uint64_t, const std::function<std::string(std::uint64_t)>&)>;

struct ShrinkOptions {
    /// Called before each attempt; true: stop, and keep the best so far.
    std::function<bool()> stop;
    /// Called after each successful reduction.
    std::function<void(const ShrinkResult&)> progress;
    /// If set, this mechanism must explain the first violation of every candidate, since two bugs
    /// can share a signature.
    std::optional<Mechanism> mechanism;
    /// If the original fails with this expectation. Doing less breaks many an expectation without
    /// any bug, so the cluster stays, and a candidate must need its faults if the original did.
    std::optional<Measured> expectation;
    /// When the original first violated an invariant. The first attempt ends soon after.
    std::optional<broker::Time> violated_at;
    /// The ids of faults that are known to suffice. The first attempt has only those.
    std::optional<std::vector<std::string>> sufficient;
    /// The size of the original. No reduction makes the run take more events or virtual time.
    std::optional<ShrinkSize> original;
    Spreading spread;  // empty: candidates run sequentially, with the same result
    std::string path;  // the path of the output; relative references are resolved against it
};

/// Shrinks a failing scenario. plan: the faults that `seed` drew for it. signature: that of its
/// failure.
ShrinkResult shrink(const Scenario& scenario, const std::vector<Element>& plan, std::uint64_t seed,
                    const std::string& signature, const ShrinkOptions& options);

}  // namespace brokersim
