// Lets a partition go on after damage that no other replica can repair.
//
// A broker whose log lost entries has no vote until the other replicas have repaired it. Without
// other replicas that never happens, and the partition stays without a leader until its operator
// accepts the loss.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/posix_disk.h"
#include "broker_core/posix/sole_replicas.h"

namespace broker::posix {

/// Recovers every log, and returns its vote to each partition whose only replica is on this disk.
/// The records before the damage stay; they must include the change of members, if that made it the
/// only one. Call it before the node that will serve exists. Errors: those of Node::boot(),
/// no_space, io_error.
Result<void> accept_loss(PosixDisk& disk, const NodeConfig& config, const SoleReplicas& sole,
                         const Log& log);

}  // namespace broker::posix
