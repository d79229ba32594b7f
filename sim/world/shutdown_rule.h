// ShutdownRule: L11, a graceful stop finishes in time.
//
// A broker that waits out its grace period exits without its clean-shutdown mark, and loses no
// record by that, so no other rule notices. The rule applies while no fault delays the broker's
// steps or timers. Faults of its disk and links excuse nothing:
//
//   L11.idle      it waits for its own disk, although no operation is in flight
//   L11.handover  it waits for a successor for longer than raft.transfer_timeout
//   L11.grace     it still runs after broker.shutdown_grace
//
// While admitted batches wait for replicas or for their group commit, only L11.grace applies.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/shutdown_watch.h"
#include "sim/world/run_checks.h"

#include <vector>

namespace brokersim {

struct Host;

class ShutdownRule {
public:
    /// slack: added to each timeout. It should span several calls of look(), since a fault may
    /// begin and end between two calls.
    ShutdownRule(const Setting& setting, RunChecks& checks, Duration slack);

    void look(const Host& host);

private:
    Setting setting_;
    RunChecks& checks_;
    ShutdownWatch::Windows windows_;
    std::vector<ShutdownWatch> watches_;  // by host
};

}  // namespace brokersim
