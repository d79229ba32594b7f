// `scenario preview`: runs some seeds, and counts which faults take effect and which probes fire.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/run.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// A scripted fault, or all random faults of one kind.
struct FaultPreview {
    std::string name;  // the id of the scripted fault, or the kind of the random ones
    bool scripted = true;
    bool may_miss = false;
    std::uint64_t seeds = 0;            // seeds that planned it
    std::uint64_t scheduled = 0;        // planned occurrences
    std::uint64_t fired = 0;            // occurrences that fired
    std::uint64_t effective = 0;        // occurrences that took effect
    std::uint64_t effective_seeds = 0;  // seeds in which it took effect at least once
    std::uint64_t no_target = 0;
    std::uint64_t not_reached = 0;
};

struct ProbePreview {
    std::string name;
    bool every = false;       // listed under `reaches`, so every seed must hit it
    std::uint64_t seeds = 0;  // seeds that hit it
};

struct PreviewWarning {
    std::string code;  // SCN102-106, 108, 112, 113
    std::string text;
};

struct Preview {
    std::uint64_t runs = 0;
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
    std::uint64_t voided = 0;
    std::uint64_t inconclusive = 0;
    std::uint64_t cut_off = 0;      // runs that reached the event limit
    std::uint64_t quorum_lost = 0;  // seeds in which a leader lost its quorum
    std::uint64_t acked = 0;
    std::int64_t virtual_ns = 0;
    std::vector<FaultPreview> faults;
    std::vector<ProbePreview> probes;
    std::vector<PreviewWarning> warnings;
};

/// Runs the scenario with these seeds and counts.
Preview preview_scenario(const Scenario& scenario, const std::vector<std::uint64_t>& seeds);

std::string preview_text(const Scenario& scenario, const Preview& preview);
/// Formats the preview as one JSON object.
std::string preview_json(const Scenario& scenario, const Preview& preview);

}  // namespace brokersim
