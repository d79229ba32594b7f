// R27.unlisted: a replica serves only after the durable manifest lists its partition. Otherwise a
// copy of the directory that lacks the partition would pass for complete.
#pragma once

#include "sim/oracle/invariants/violation.h"
#include "sim/oracle/loss_ledger.h"
#include "sim/world/host.h"

namespace brokersim {

/// Whether the disk has lost synced writes, and a wrong read may have shown them all the same.
[[nodiscard]] inline bool may_have_read_lost_manifest(const Host& host, LossLedger& losses) {
    return losses.disk(host.number).lost_synced_data && host.disk->faults().damage.bad_reads() > 0;
}

/// Call it in the step in which the replica begins to serve.
void check_listed(const Host& host, const broker::Topics& topics, broker::PartitionId partition,
                  Violations& violations);

}  // namespace brokersim
