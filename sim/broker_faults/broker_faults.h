// The faults that need to know the broker: its files, its Raft groups, its topics or its protocol.
#pragma once

#include "broker_core/raft/configuration.h"
#include "sim/faults/active_fault.h"

#include <memory>

namespace brokersim {

/// Creates a fault of any kind but `heal`, not yet begun.
std::unique_ptr<ActiveFault> make_fault(FaultKind kind);

// One factory per family of faults.
std::unique_ptr<ActiveFault> make_topic_creation();
std::unique_ptr<ActiveFault> make_topic_deletion();
std::unique_ptr<ActiveFault> make_forced_reconfiguration();
std::unique_ptr<ActiveFault> make_forced_leader();
std::unique_ptr<ActiveFault> make_drill();
std::unique_ptr<ActiveFault> make_requests();
std::unique_ptr<ActiveFault> make_member_fault(FaultKind kind);
std::unique_ptr<ActiveFault> make_group_administration();
std::unique_ptr<ActiveFault> make_damage(FaultKind kind);

inline ReplicaSet membership_of(const broker::raft::Configuration& members) {
    return {members.voters, members.outgoing, members.learners};
}
inline broker::raft::Configuration configuration_of(const ReplicaSet& members) {
    return {members.voters, members.outgoing, members.learners};
}

}  // namespace brokersim
