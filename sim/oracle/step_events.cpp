// Turns the input of a step, the state after it and its datagrams into events.
#include "broker_core/server/blocking_disk.h"
#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/stream.h"

namespace brokersim {

namespace {

/// Calls act.operator()<kind>(), unless `kind` is none of MessageKind.
template <class Act>
void with_constant(MessageKind kind, Act act) {
    constexpr std::size_t kinds = static_cast<std::size_t>(MessageKind::timeout_now) + 1;
    [&]<std::size_t... each>(std::index_sequence<each...>) {
        (void)((kind == MessageKind{each} &&
                (act.template operator()<MessageKind{each}>(), true)) ||
               ...);
    }(std::make_index_sequence<kinds>{});
}

bool decode_message(Stream& stream, ByteSpan datagram) {
    return broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), stream.received)
        .has_value();
}

/// Calls visit(AtReplica) if the broker serves the partition, and that exists.
template <class Visit>
void with_serving(const Stream& stream, const AtBroker& at, PartitionId partition, Visit visit) {
    const broker::Replica* const replica = at.broker.replica(partition);
    if (replica != nullptr && replica->serving() && !stream.model[partition].has_ended) {
        visit(AtReplica{{at.node, stream.model[partition], at.now}, at.broker, *replica});
    }
}

void publish_message(Stream& stream, const AtReplica& at, ByteSpan datagram) {
    const broker::raft::Message& message = stream.received.message;
    if (!at.replica.leads()) {
        with_constant(datagram_kind(datagram), [&]<MessageKind kind>() {
            if (AllCheckers::want<MessageHandled<kind>> && !at.replica.deleted() &&
                decode_message(stream, datagram)) {
                stream.publish(MessageHandled<kind>{at, message});
            }
        });
    } else if (decode_message(stream, datagram) && message.term == at.raft().term() &&
               message.to.value() == at.node &&
               message.to_disk == stream.model.disks.disk_of(at.node) &&
               // A leader need not remember what others than its members confirm.
               at.raft().configuration().contains({message.from, message.from_disk})) {
        with_constant(message.kind, [&]<MessageKind kind>() {
            stream.publish(ReplyHandled<kind>{{at, message}});
        });
        stream.publish(AnyReplyHandled{{at, message}});
    }
}

void publish_input(Stream& stream, const AtBroker& at, const BrokerStep& step) {
    auto const had_input = [&](const AtReplica& replica) {
        stream.publish(ReplicaHadInput{replica});
    };
    const auto* const done = std::get_if<broker::DiskDone>(&step.event);
    if (const auto* const datagram = std::get_if<broker::DatagramReceived>(&step.event)) {
        std::optional<PartitionId> const partition = datagram_partition(datagram->bytes);
        if (!partition) {
            return;
        }
        with_serving(stream, at, *partition, [&](const AtReplica& replica) {
            had_input(replica);
            // A deleted replica gets input until its removal, which a stopping broker postpones.
            if (step.began_in != broker::NodeState::syncing &&
                !broker::is_deletion_notice(datagram->bytes) &&
                std::ranges::count(at.broker.stepped(), *partition) > 0) {
                publish_message(stream, replica, datagram->bytes);
            }
        });
    } else if (done != nullptr &&
               broker::partition_of(done->op) != broker::server::whole_directory) {
        with_serving(stream, at, broker::partition_of(done->op), had_input);
    } else if (!std::holds_alternative<broker::RequestReceived>(step.event)) {
        for (PartitionId const partition : at.broker.stepped()) {
            with_serving(stream, at, partition, had_input);
        }
    }
}

void publish_notices(Stream& stream, std::uint32_t node, ByteSpan datagram) {
    if (broker::is_notice(datagram, broker::NoticeKind::sync)) {
        for (const broker::OutOfSync& notice :
             broker::decode_sync_notice(datagram).value_or(std::vector<broker::OutOfSync>{})) {
            stream.publish(SyncNoticeSent{node, notice, stream.now});
        }
    } else if (broker::is_notice(datagram, broker::NoticeKind::reassignment)) {
        for (const broker::Reassignment& notice :
             broker::decode_reassignments(datagram).value_or(std::vector<broker::Reassignment>{})) {
            stream.publish(MoveAnnounced{node, notice});
        }
    }
}

}  // namespace

[[gnu::flatten]] const std::vector<PartitionId>& EventStream::on_step(std::uint32_t node,
                                                                      const broker::Node& broker,
                                                                      const BrokerStep& step) {
    Stream& stream = *stream_;
    stream.now = step.clock.monotonic;
    stream.replaced.clear();
    AtBroker const at{node, broker, stream.now};
    stream.publish(StepBegan{at, at.now - std::min(at.now, step.late_deadline)});
    if (const auto* const datagram = std::get_if<broker::DatagramReceived>(&step.event)) {
        stream.publish(DatagramArrived{node, *datagram, at.now});
    }
    if (!broker.facts().empty()) {
        publish_facts(stream, at, step);
    }
    if (!broker.over()) {
        publish_input(stream, at, step);
        for (PartitionId const partition : broker.stepped()) {
            with_serving(stream, at, partition, [&](const AtReplica& replica) {
                if (replica.replica.leads() && !replica.replica.deleted() &&
                    broker.state() != broker::NodeState::syncing) {
                    stream.publish(LeaderStepped{
                        replica, std::holds_alternative<broker::DeadlineReached>(step.event)});
                }
                stream.publish(ReplicaStepped{replica});
            });
        }
    }
    stream.publish(StepHandled{at, step.event, step.clock.wall, step.began_in});
    for (PartitionId const partition : stream.replaced) {
        stream.publish(HistoryReplaced{partition});
    }
    return stream.replaced;
}

void EventStream::on_datagram(std::uint32_t node, ByteSpan datagram) {
    Stream& stream = *stream_;
    if (broker::is_notice(datagram)) {
        publish_notices(stream, node, datagram);
        return;
    }
    std::optional<PartitionId> const partition = datagram_partition(datagram);
    const broker::raft::Message& message = stream.received.message;
    auto const is_broker = [&](broker::BrokerId id) {
        return id.value() >= 1 && id.value() <= stream.topics.brokers();
    };
    bool const is_deletion = partition && broker::is_deletion_notice(datagram);
    if (!partition || (!is_deletion && !(decode_message(stream, datagram) &&
                                         is_broker(message.from) && is_broker(message.to)))) {
        stream.publish(GarbageSent{node});
        return;
    }
    AtPartition const at{node, stream.model[*partition], stream.now};
    if (at.model.has_ended) {
        return;
    }
    if (is_deletion) {
        stream.publish(DeletionReported{at});
        return;
    }
    with_constant(message.kind, [&]<MessageKind kind>() {
        stream.publish(MessageSent<kind>{{at, message, stream.received}});
    });
}

}  // namespace brokersim
