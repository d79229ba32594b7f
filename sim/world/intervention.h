// Options with which a caller alters or observes a run, besides its scenario and seed.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/engine/spill_file.h"
#include "sim/world/power_cut.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

namespace brokersim {

/// Which checks a run makes; benchmarks switch them off.
struct Checks {
    bool invariants = true;
};

/// Where and when a run moves old data to a file, to save memory. This changes no result.
struct Spilling {
    std::shared_ptr<SpillFile> file;      // nullptr: all stays in memory
    std::uint64_t bytes_min = 8U << 20U;  // least bytes written to the disks between two spills
};

struct Intervention {
    Branch branch;
    const PowerCut* power_cut = nullptr;  // all brokers lose power at one instant
    /// Receives the events at which a power cut can be planned: each one in which a disk operation
    /// was submitted or completed, up to the end of the run phase.
    std::vector<std::uint64_t>* disk_events = nullptr;
    RunWatch* watch = nullptr;
    Spilling spilling;
};

}  // namespace brokersim
