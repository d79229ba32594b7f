// L4: answers that will not come.
#include "sim/oracle/invariants/owed_answers.h"

#include "sim/clients/request_parts.h"

#include <fmt/core.h>

namespace brokersim {

using broker::Duration;
using broker::Time;

void OwedAnswers::on_given_up(const Connection& connection, Time now, Time well_since) {
    if (connection.arrived == 0) {
        return;
    }
    // Reads wait half a second for records, and clients a whole one for the answer.
    constexpr Duration patience{1'000'000'000};
    const RequestTag& tag = connection.expected.front();
    violations_.checked(Rule::l4);
    if (tag.arrived_at >= well_since && now - tag.arrived_at >= patience) {
        violations_.add("L4.owed", connection.broker + 1, [&] {
            return fmt::format("n{} has not answered request {} of client {} for {} ms",
                               connection.broker + 1, tag.correlation_id, connection.client + 1,
                               (now - tag.arrived_at).nanoseconds() / 1'000'000);
        });
    }
}

void OwedAnswers::on_given_up_at_idle(const Connection& connection, const broker::Node& broker) {
    if (connection.arrived == 0) {
        return;
    }
    const RequestTag& tag = connection.expected.front();
    bool may_wait = tag.kind == RequestKind::produce ||  // B20
                    tag.kind == RequestKind::fetch ||    // B18
                    tag.may_wait;
    if (tag.kind == RequestKind::list_offsets) {  // for a quorum to confirm the leader
        for_each_part(tag, [&](const RequestTag& part, std::size_t) {
            const broker::Replica* const replica =
                broker.replica(broker::PartitionId{part.partition});
            may_wait = may_wait ||
                       (replica != nullptr && replica->leads() &&
                        !std::get<broker::raft::Leader>(replica->raft().role()).reads().empty());
        });
    }
    violations_.checked(Rule::l4);
    if (!may_wait) {
        violations_.add("L4.idle", connection.broker + 1, [&] {
            return fmt::format(
                "n{} has not answered request {} of client {}, which waits neither for the disk "
                "nor for a quorum",
                connection.broker + 1, tag.correlation_id, connection.client + 1);
        });
    }
}

void OwedAnswers::on_answer(const Connection& connection) {
    // A broker stops reading a connection because of a request that it took from it. That may be a
    // request with acks=0, which no answer reveals.
    if (connection.arrived > 0 || connection.took_silent) {
        return;
    }
    violations_.checked(Rule::l4);
    if (!connection.read) {
        violations_.add("L4.unread", connection.broker + 1, [&] {
            return fmt::format(
                "n{} has answered every request it read from client {}, but reads no more from "
                "the connection",
                connection.broker + 1, connection.client + 1);
        });
    }
}

void OwedAnswers::on_let_go(std::uint32_t node, std::uint32_t incarnation,
                            broker::PartitionId partition) {
    for (std::uint32_t const id : network_.connections().live()) {
        const Connection& connection = network_.connections().at(id);
        if (connection.broker + 1 != node || !connection.reaches(incarnation) ||
            !connection.known_to_broker || connection.arrived == 0) {
            continue;
        }
        const RequestTag& tag = connection.expected.front();
        // Its other partitions may still owe their parts of the answer.
        bool const is_of_partition =
            tag.further.empty() && tag.partition == partition.value() &&
            (tag.kind == RequestKind::produce || tag.kind == RequestKind::fetch ||
             tag.kind == RequestKind::list_offsets);
        violations_.checked(Rule::l4);
        if (is_of_partition) {
            violations_.add("L4.gone", node, [&] {
                return fmt::format(
                    "n{} no longer hosts {}, but request {} of client {} for it is unanswered",
                    node, topics_.label(partition), tag.correlation_id, connection.client + 1);
            });
        }
    }
}

}  // namespace brokersim
