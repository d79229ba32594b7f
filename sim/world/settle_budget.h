// How long a cluster may take to settle once no fault acts on it any more.
#pragma once

#include "sim/world/cluster.h"

namespace brokersim {

/// The latency of disk reads while a broker serves; by default that of writes.
const Distribution& read_times(const RunConfig& config);
/// The longest that a disk operation takes on any of the disks.
Duration slowest(const RunConfig& config, const Distribution& operation);

/// The longest that replicating one entry takes without faults.
Duration longest_round(const Setting& setting);

/// The request timeout of the clients for which a scenario sets none: consumers, look-ups, the
/// settle producer and the drain. It is 1 s, unless a healthy broker may need longer to answer.
Duration harness_timeout(const Setting& setting);

/// How long a cluster that has not settled may make no progress (settle_progress.h): the longest
/// timeout of the run, twenty elections and many round trips. It does not depend on the data.
Duration settle_window(const Setting& setting, const Hosts& hosts);

}  // namespace brokersim
