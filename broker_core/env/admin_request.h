// AdminRequested: what an operator can ask of a replicated log.
#pragma once

#include "broker_core/base/ids.h"

#include <cstdint>
#include <variant>
#include <vector>

namespace broker {

/// Transfer the leadership of a partition to another broker.
struct TransferLeadership {
    BrokerId to;
};
/// Replace the voters and learners of a partition. Each list is ascending, without duplicates.
struct ChangeMembers {
    std::vector<Member> voters;
    std::vector<Member> learners;
};
/// Delete the records below offset `before`; -1: all committed records (KIP-107).
struct DeleteRecords {
    Offset before;
};
/// Continue with a subset of the voters, since the others are lost permanently. Sent to each
/// remaining voter, as there is no leader to send it to (unclean election of KIP-966). Ascending.
struct ForceMembers {
    std::vector<Member> voters;
    /// The highest term of any replica that may rejoin: it would depose a leader of a lower term.
    Term highest_term{};
};
/// Create the partition. Sent to each broker that will hold a replica, and again to brokers that
/// missed the request or crashed while handling it. Succeeds if the replica already exists.
struct CreatePartition {};
/// Delete the partition with all its records, permanently.
struct DeletePartition {};
/// Have other brokers hold the partition (KIP-455); ascending. Any broker takes it, as from a
/// client.
struct ReassignPartition {
    std::vector<BrokerId> to;
};
/// An administrator's request to the leader of a partition; other brokers reject it. The node
/// reports the outcome as a fact with the same number. An accepted request can still be lost when
/// the leader loses its leadership.
struct AdminRequested {
    std::uint64_t number = 0;
    PartitionId partition;
    std::variant<TransferLeadership, ChangeMembers, DeleteRecords, ForceMembers, CreatePartition,
                 DeletePartition, ReassignPartition>
        what;
};

}  // namespace broker
