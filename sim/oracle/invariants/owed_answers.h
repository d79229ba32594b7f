// OwedAnswers: requests that wait for an answer which will not come. Checks L4 at all times, but
// L4.owed only once the faults are over.
//
// Most such requests end when the client gives up, and leave no trace, so the cause is checked when
// it happens. A broker that defers a request has to resume it when the reason is gone: that is
// where a broken one forgets it.
#pragma once

#include "sim/clients/request_parts.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class OwedAnswers : Checker {
public:
    using Checker::Checker;

    void on(const ClientGaveUp& e) {
        // Reads wait half a second for records, and clients a whole one for the answer.
        constexpr Duration patience{1'000'000'000};
        const RequestTag& tag = e.connection.expected.front();
        std::uint32_t const node = e.connection.broker + 1;
        Duration const waited = violations_.now() - tag.arrived_at;
        require("L4.owed", tag.arrived_at < e.well_since || waited < patience, node,
                "has not answered request {} of client {} for {}", tag.correlation_id,
                e.connection.client + 1, waited);
        require(
            "L4.idle", !e.is_idle || may_wait(tag, e.broker), node,
            "has not answered request {} of client {}, which waits neither for the disk nor for "
            "a quorum",
            tag.correlation_id, e.connection.client + 1);
    }

    /// A broker stops reading a connection because of a request that it took from it. That may be
    /// one with acks=0, which no answer reveals.
    void on(const ConnectionServed& e) {
        const Connection& connection = e.connection;
        require("L4.unread", connection.read || connection.arrived > 0 || connection.took_silent,
                connection.broker + 1,
                "has answered every request it read from client {}, but reads no more from the "
                "connection",
                connection.client + 1);
    }

    void on(const ReplicaDeleted& e) {
        for (std::uint32_t const id : network_->connections().live()) {
            const Connection& connection = network_->connections().at(id);
            if (connection.broker + 1 != e.node || !connection.reaches(e.incarnation) ||
                !connection.known_to_broker || connection.arrived == 0) {
                continue;
            }
            const RequestTag& tag = connection.expected.front();
            // Its other partitions may still owe their parts of the answer.
            bool const is_of_partition =
                tag.further.empty() && tag.partition == e.partition.value() &&
                (tag.kind == RequestKind::produce || tag.kind == RequestKind::fetch ||
                 tag.kind == RequestKind::list_offsets);
            require("L4.gone", !is_of_partition, e.node,
                    "no longer hosts {}, but request {} of client {} for it is unanswered",
                    model_[e.partition].name, tag.correlation_id, connection.client + 1);
        }
    }

private:
    /// B20 and B18 judge produce requests and fetches. A look-up may wait for a quorum to confirm
    /// the leader.
    static bool may_wait(const RequestTag& tag, const broker::Node& broker) {
        bool may =
            tag.may_wait || tag.kind == RequestKind::produce || tag.kind == RequestKind::fetch;
        if (tag.kind == RequestKind::list_offsets) {
            for_each_part(tag, [&](const RequestTag& part, std::size_t) {
                const broker::Replica* const replica = broker.replica(PartitionId{part.partition});
                may = may ||
                      (replica != nullptr && replica->leads() &&
                       std::get<broker::raft::Leader>(replica->raft().role()).has_waiting_reads());
            });
        }
        return may;
    }
};

}  // namespace brokersim
