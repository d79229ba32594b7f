// Instantiates the writers of all the broker's classes.
#include "sim/world/broker_state.h"

#include "broker_core/broker/node_parts.h"
#include "sim/engine/fields.h"

namespace brokersim {

template <>
inline constexpr bool fields::is_flat<broker::NodeParts> = true;
template <>
inline constexpr bool fields::is_flat<broker::Serving> = true;

void write_server(StateTree& out, const broker::server::Server& server) {
    fields::write(out, "node", server.node());
    fields::write(out, "server", server);
}

void write_replica(StateTree& out, const broker::Replica& replica) {
    if (replica.serving()) {
        fields::write(out, "raft", replica.raft());  // first, since most questions are about it
    }
    fields::write_members(out, replica);
}

}  // namespace brokersim
