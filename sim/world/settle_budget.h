// How long a cluster may take to settle once no fault acts on it any more.
#pragma once

#include "sim/clients/client_roster.h"
#include "sim/world/cluster.h"

namespace brokersim {

/// The longest that replicating one entry takes without faults.
Duration longest_round(const Setting& setting);

/// How long a cluster that has not settled may make no progress (settle_progress.h): the longest
/// timeout of the run, twenty elections and many round trips. It does not depend on the data.
Duration settle_window(const Setting& setting, const Hosts& hosts);

}  // namespace brokersim
