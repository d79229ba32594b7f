// The state of a broker process, member by member.
#pragma once

#include "broker_core/server/server.h"
#include "sim/engine/state_tree.h"

namespace brokersim {

/// Writes the groups "node" and "server", with all but the replicas.
void write_server(StateTree& out, const broker::server::Server& server);
void write_replica(StateTree& out, const broker::Replica& replica);

}  // namespace brokersim
