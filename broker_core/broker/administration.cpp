// Administrative requests to a partition's leader: leadership transfer, change of members, deletion
// of records or of the partition. Other brokers take three kinds: a forced change of members goes
// to each remaining voter, the creation of a partition to each broker that will hold it, and a
// reassignment to any broker.
#include "broker_core/broker/node.h"

namespace broker {

void Node::on_admin(Instant time, const AdminRequested& request) {
    Time const now = time.monotonic;
    bool const known = request.partition.value() < replicas_.size();
    const auto* const forced = std::get_if<ForceMembers>(&request.what);
    Replica* replica = nullptr;
    if (known) {
        replica = forced == nullptr ? leading(request.partition)
                                    : replicas_[request.partition.value()].get();
    }
    Result<void> begun = fail(ErrorCode::not_leader, "node: not a running leader");
    if (std::holds_alternative<CreatePartition>(request.what)) {
        if (known && state_ == NodeState::running) {
            begun = create(request.partition);
        }
    } else if (const auto* reassigned = std::get_if<ReassignPartition>(&request.what)) {
        if (known && state_ == NodeState::running) {
            begun = wish_for(time, request.partition, reassigned->to);
        }
    } else if (replica != nullptr && state_ == NodeState::running) {
        touch(request.partition);
        if (forced != nullptr) {
            begun = replica->force_members(now, *forced);
        } else if (const auto* transfer = std::get_if<TransferLeadership>(&request.what)) {
            begun = replica->transfer_leadership(now, transfer->to);
        } else if (const auto* change = std::get_if<ChangeMembers>(&request.what)) {
            begun = replica->change_members(now, *change);
        } else if (const auto* deletion = std::get_if<DeleteRecords>(&request.what)) {
            begun = replica->delete_records(now, deletion->before);
        } else {
            begun = replica->delete_partition(now);
        }
    }
    Fact fact{begun ? FactKind::admin_accepted : FactKind::admin_refused, request.partition, Term{},
              LogIndex{}, LogIndex{}};
    fact.number = request.number;
    fact.reason = begun ? nullptr : begun.error().where;
    facts_.push_back(fact);
}

}  // namespace broker
