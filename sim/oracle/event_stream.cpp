// Turns facts, datagrams and responses into events.
#include "sim/oracle/event_stream.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/server/blocking_disk.h"
#include "checker_headers.inc"
#include "sim/clients/request_parts.h"
#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/events.h"
#include "sim/oracle/invariants/raft_invariants.h"
#include "sim/oracle/subscribers.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

using broker::FactKind;

// clang-format off
using AllCheckers = CheckerSet<>
#define RULE(name, id, kind, properties, source, sentence, ...) ::With<__VA_ARGS__>
#include "reports/terms/rule_table.h"
    ::AsSubscribers;
// clang-format on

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

}  // namespace

class EventStream::Decoder : Checker {
public:
    Decoder(const Evidence& evidence, const broker::Tuning& tuning, RaftInvariants& logs)
        : Checker{evidence}, raft_{logs}, checkers_{evidence, tuning} {}

    void decode_step(std::uint32_t node, const broker::Node& broker, const BrokerStep& step) {
        now_ = step.clock.monotonic;
        checkers_.publish(StepBegan{node, broker});
        if (step.late_deadline < now_) {
            checkers_.publish(TimerOverdue{node, now_ - step.late_deadline});
        }
        const auto* const datagram = std::get_if<broker::DatagramReceived>(&step.event);
        if (datagram != nullptr) {
            checkers_.publish(DatagramArrived{node, *datagram, now_});
        }
        if (!broker.facts().empty()) {
            decode_facts(node, broker, step);
        }
        if (broker.over()) {
            return;
        }
        if (datagram != nullptr) {
            decode_arrival(node, broker, datagram->bytes, step.began_in);
        } else {
            decode_other_input(node, broker, step.event);
        }
        for (PartitionId const partition : broker.stepped()) {
            decode_state(node, broker, partition, step.event);
        }
    }

    void decode_datagram(std::uint32_t node, ByteSpan datagram) {
        std::optional<PartitionId> const partition = datagram_partition(datagram);
        if (broker::is_notice(datagram)) {
            decode_notice(node, datagram);
        } else if (partition && broker::is_deletion_notice(datagram)) {
            checkers_.publish(DeletionReported{node, *partition});
        } else if (partition && decode_message(datagram) && is_broker(received_.message.from) &&
                   is_broker(received_.message.to)) {
            with_constant(received_.message.kind, [&]<MessageKind kind>() {
                checkers_.publish(MessageSent<kind>{{node, *partition, received_.message, now_}});
                if constexpr (kind == MessageKind::append || kind == MessageKind::snapshot) {
                    checkers_.publish(PayloadSent{*partition, received_});
                }
            });
        } else {
            checkers_.publish(GarbageSent{node});
        }
    }

    void decode_response(std::uint32_t node, const broker::Node& broker, const RequestTag& request,
                         ByteSpan payload, const ResponseSummary& summary) {
        if (request.kind == RequestKind::metadata) {
            decode_metadata(node, broker, request, payload);
        } else if (request.kind == RequestKind::produce) {
            for_each_part(request, [&](const RequestTag& part, std::size_t) {
                checkers_.publish(ProduceAnswered{node, part});
            });
        }
        checkers_.publish(Answered{node, broker, request, summary, now_});
    }

    /// For the events that need no decoding.
    template <class Event>
    void publish(const Event& event) {
        checkers_.publish(event);
    }
    [[nodiscard]] Time now() const { return now_; }

private:
    [[nodiscard]] bool is_broker(broker::BrokerId id) const {
        return id.value() >= 1 && id.value() <= topics_.brokers();
    }
    bool decode_message(ByteSpan datagram) {
        return broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received_)
            .has_value();
    }

    void decode_facts(std::uint32_t node, const broker::Node& broker, const BrokerStep& step) {
        for (const broker::Fact& fact : broker.facts()) {
            if (fact.kind == FactKind::stepped_down) {
                checkers_.publish(SteppingDown{node, fact});
            }
        }
        raft_.on_step(node, broker, step.clock.wall, step.damage_met);
        if (const auto* const request = std::get_if<broker::AdminRequested>(&step.event)) {
            decode_admin(node, broker, *request);
        }
        for (const broker::Fact& fact : broker.facts()) {
            if (fact.kind == FactKind::fate) {
                checkers_.publish(FateSettled{fact});
            } else if (const broker::Replica* const replica = broker.replica(fact.partition)) {
                decode_fact(node, broker, *replica, fact, step.event);
            }
        }
    }

    void decode_admin(std::uint32_t node, const broker::Node& broker,
                      const broker::AdminRequested& request) {
        auto const accepted =
            std::ranges::find(broker.facts(), FactKind::admin_accepted, &broker::Fact::kind);
        const broker::Replica* const replica =
            accepted == broker.facts().end() ? nullptr : broker.replica(accepted->partition);
        if (replica != nullptr && replica->leads()) {
            checkers_.publish(AdminAccepted{node, *replica, request});
        }
    }

    void decode_fact(std::uint32_t node, const broker::Node& broker, const broker::Replica& replica,
                     const broker::Fact& fact, const broker::Event& cause) {
        bool const exists = !logs_.has_ended(fact.partition);
        if (exists && changes_log(fact)) {
            checkers_.publish(LogChanged{node, replica, fact});
        } else if (exists && fact.kind == FactKind::log_start && !broker.over()) {
            checkers_.publish(LogStartMoved{node, replica});
        } else if (fact.kind == FactKind::stepped_down) {
            checkers_.publish(SteppedDown{node, replica, cause});
        }
        if (!replica.leads()) {
            return;
        }
        if (fact.kind == FactKind::became_leader) {
            checkers_.publish(BecameLeader{node, replica, now_});
        } else if (fact.kind == FactKind::accepted && !broker.over()) {
            checkers_.publish(BatchAccepted{node, replica, fact.index});
        } else if (fact.kind == FactKind::compacted) {
            checkers_.publish(LeaderCompacted{node, replica, now_});
        } else if (fact.kind == FactKind::appended) {
            checkers_.publish(LeaderAppended{node, replica, fact, now_});
            const InfoLog& log = logs_.memory(node, fact.partition);
            if (!exists || log.configuration_index(fact.last) >= fact.index) {
                checkers_.publish(LeaderReconfigured{
                    node, replica, exists ? log.configuration_at(fact.last) : nullptr, now_});
            }
        }
    }

    void decode_arrival(std::uint32_t node, const broker::Node& broker, ByteSpan datagram,
                        broker::NodeState began_in) {
        std::optional<PartitionId> const partition = datagram_partition(datagram);
        const broker::Replica* const replica = partition ? broker.replica(*partition) : nullptr;
        if (replica == nullptr) {
            return;
        }
        checkers_.publish(ReplicaHadInput{node, *replica});
        // A deleted replica gets input until its removal begins, which a stopping broker postpones.
        if (began_in == broker::NodeState::syncing || broker::is_deletion_notice(datagram) ||
            std::ranges::count(broker.stepped(), *partition) == 0) {
            return;
        }
        if (replica->leads()) {
            decode_reply(node, *replica, datagram);
        } else if (replica->serving() && !replica->deleted()) {
            auto const first_byte =
                static_cast<MessageKind>(datagram[broker::datagram_header_bytes]);
            with_constant(first_byte, [&]<MessageKind kind>() {
                if (AllCheckers::want<MessageHandled<kind>> && decode_message(datagram)) {
                    checkers_.publish(MessageHandled<kind>{node, *replica, received_, now_});
                }
            });
        }
    }

    void decode_reply(std::uint32_t node, const broker::Replica& leader, ByteSpan datagram) {
        if (!decode_message(datagram)) {
            return;
        }
        const broker::raft::Message& reply = received_.message;
        if (reply.term < leader.raft().term()) {
            checkers_.publish(StaleReply{node, leader, reply});
        }
        // A leader need not remember what others than its members confirm.
        if (reply.term == leader.raft().term() && reply.to.value() == node &&
            reply.to_disk == truth_.disk_of(node) &&
            leader.raft().configuration().contains({reply.from, reply.from_disk})) {
            with_constant(reply.kind, [&]<MessageKind kind>() {
                checkers_.publish(ReplyHandled<kind>{{node, leader, reply, now_}});
            });
        }
    }

    void decode_other_input(std::uint32_t node, const broker::Node& broker,
                            const broker::Event& event) {
        auto const had_input = [&](PartitionId partition) {
            if (const broker::Replica* const replica = broker.replica(partition)) {
                checkers_.publish(ReplicaHadInput{node, *replica});
            }
        };
        const auto* const done = std::get_if<broker::DiskDone>(&event);
        if (done != nullptr && broker::partition_of(done->op) != broker::server::whole_directory) {
            had_input(broker::partition_of(done->op));
        } else if (!std::holds_alternative<broker::RequestReceived>(event)) {
            std::ranges::for_each(broker.stepped(), had_input);
        }
    }

    void decode_state(std::uint32_t node, const broker::Node& broker, PartitionId partition,
                      const broker::Event& event) {
        const broker::Replica* const replica = broker.replica(partition);
        if (replica != nullptr && replica->leads() && !replica->deleted() &&
            broker.state() != broker::NodeState::syncing) {
            checkers_.publish(LeaderStepped{node, *replica});
            if (std::holds_alternative<broker::DeadlineReached>(event)) {
                checkers_.publish(LeaderTimerFired{node, *replica, now_});
            }
        }
        checkers_.publish(PartitionStepped{node, broker, partition, now_});
    }

    void decode_notice(std::uint32_t node, ByteSpan datagram) {
        if (!broker::is_notice(datagram, broker::NoticeKind::sync)) {
            return;
        }
        if (auto const notices = broker::decode_sync_notice(datagram)) {
            for (const broker::OutOfSync& notice : *notices) {
                checkers_.publish(SyncNoticeSent{node, notice, now_});
            }
        }
    }

    void decode_metadata(std::uint32_t node, const broker::Node& broker, const RequestTag& request,
                         ByteSpan payload) {
        namespace protocol = broker::protocol;
        auto const frame = protocol::decode_response_frame(payload);
        auto const answer = frame ? protocol::decode_metadata_response(frame->body, request.version)
                                  : tl::unexpected(frame.error());
        if (!answer) {
            return;  // SendInvariants reports it
        }
        for (const protocol::MetadataTopic& topic : answer->topics) {
            for (const protocol::MetadataPartition& named : topic.partitions) {
                checkers_.publish(MetadataAnswered{node, broker, request, *answer, topic, named,
                                                   topics_.find(topic.name, named.index), now_});
            }
        }
    }

    RaftInvariants& raft_;
    AllCheckers checkers_;
    broker::raft::Received received_;
    Time now_;  // of the node that made the last step
};

EventStream::EventStream(const Evidence& evidence, const broker::Tuning& tuning,
                         RaftInvariants& logs)
    : decoder_{std::make_unique<Decoder>(evidence, tuning, logs)} {}

EventStream::~EventStream() = default;

void EventStream::on_request(const RequestArrived& arrival) {
    decoder_->publish(arrival);
}

[[gnu::flatten]] void EventStream::on_step(std::uint32_t node, const broker::Node& broker,
                                           const BrokerStep& step) {
    decoder_->decode_step(node, broker, step);
}

[[gnu::flatten]] void EventStream::on_datagram(std::uint32_t node, ByteSpan datagram) {
    decoder_->decode_datagram(node, datagram);
}

void EventStream::on_response(std::uint32_t node, const broker::Node& broker,
                              const RequestTag& request, ByteSpan payload,
                              const ResponseSummary& summary) {
    decoder_->decode_response(node, broker, request, payload, summary);
}

void EventStream::on_step_over(std::uint32_t node, const broker::Node& broker,
                               const broker::Event& cause) {
    decoder_->publish(StepEnded{node, broker, cause, decoder_->now()});
}

void EventStream::on_down(std::uint32_t node) {
    decoder_->publish(ProcessEnded{node});
}

}  // namespace brokersim
