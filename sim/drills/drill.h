// A drill: an operator acts on a copy of the simulated cluster, rightly or wrongly.
//
// The copy has the disks as a power loss would leave them at this moment of the run. Real brokers
// start on it, through start_server(). The run itself goes on unchanged, so a drill may destroy
// data, and no other rule needs an excuse for it. The rules judge it by the manual.
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/server/config.h"
#include "faults/fault.h"
#include "sim/devices/disk_file.h"
#include "sim/drills/log_end.h"

#include <optional>
#include <source_location>
#include <string>
#include <vector>

namespace brokersim {

struct DrillBroker {
    broker::server::ServerConfig flags;  // of an ordinary start
    std::optional<DiskImage> directory;  // none: the broker takes no part
};

/// The term and the log that a start must recover for one partition.
struct OwedReplica {
    broker::PartitionId partition;
    broker::Term term;
    LogEnd end;
    std::optional<broker::Offset> end_offset;  // behind that entry, if it is committed
};

struct DrillPlan {
    DrillAction action = DrillAction::any;  // a drawn one by now
    std::vector<DrillBroker> brokers;       // by id - 1
    broker::BrokerId target;                // it takes part
    /// The partitions in which the target's disk has stored a term, by the oracle.
    std::vector<broker::PartitionId> joined;
    /// These two are only for DrillAction::start. If the target's directory is what a crash of its
    /// process leaves, the machine_start() of its disk.
    std::optional<std::uint64_t> machine_start = {};
    std::vector<OwedReplica> owed = {};
    broker::Instant now;
    std::uint64_t seed = 0;
};

struct DrillOutcome {
    struct Breach {
        std::string rule;  // with its detail: "R27.started"
        std::string text;
        std::source_location where;
    };

    /// The operator's steps, and the target's log lines (indented).
    std::vector<std::string> story;
    bool is_judged = false;  // false: the copy had nothing to act on
    std::optional<Breach> breach;
    std::optional<broker::CheckFailure> failed_check;
};

/// Requires a TripOnCheck.
DrillOutcome run_drill(const DrillPlan& plan);

}  // namespace brokersim
