// What the rules look at, and where they report.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/clients/record_times.h"
#include "sim/oracle/disk_truth.h"
#include "sim/oracle/events.h"
#include "sim/oracle/invariants/cluster_log.h"
#include "sim/oracle/invariants/violation.h"
#include "sim/oracle/loss_ledger.h"

namespace brokersim {

using broker::Duration;
using broker::Time;

class VirtualNetwork;

/// All of it must outlive the checkers.
struct Evidence {
    const broker::Topics& topics;
    const DiskTruth& truth;
    LossLedger& losses;
    ClusterLog& logs;
    Violations& violations;
    const RecordTimes* times = nullptr;       // nullptr: those of records are unknown
    const VirtualNetwork* network = nullptr;  // required once a request arrives
};

/// The base of each class that checks rules. events.h says how it subscribes to events.
class Checker {
protected:
    explicit Checker(const Evidence& evidence)
        : topics_{evidence.topics},
          truth_{evidence.truth},
          losses_{evidence.losses},
          logs_{evidence.logs},
          violations_{evidence.violations} {}

    const broker::Topics& topics_;
    const DiskTruth& truth_;
    const LossLedger& losses_;
    ClusterLog& logs_;
    Violations& violations_;
};

}  // namespace brokersim
