// Which rule looks at which message of a leader.
#include "sim/oracle/invariants/leader_checks.h"

#include "broker_core/broker/notice.h"
#include "sim/clients/request_parts.h"
#include "sim/oracle/invariants/metadata_shape.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

/// The term in which the replica follows this leader; 0 if it does not, or if its broker may have
/// heard of a later term of that leader, as those outside the group do.
Term followed_term(const DiskTruth& truth, const broker::Replica* replica, std::int32_t leader) {
    if (replica == nullptr || !replica->serving() || replica->records().ending() || leader <= 0 ||
        std::cmp_not_equal(replica->raft().leader().value(), leader)) {
        return Term{};
    }
    Term const latest =
        truth.hard_state(static_cast<std::uint32_t>(leader), replica->partition()).term;
    return latest == replica->raft().term() ? latest : Term{};
}

}  // namespace

[[gnu::flatten]] void LeaderChecks::on_datagram(std::uint32_t node, broker::BrokerId to,
                                                ByteSpan datagram, Time now) {
    using broker::raft::MessageKind;
    const broker::raft::Message* message = messages_.on_datagram(node, datagram, now);
    std::optional<PartitionId> const partition = datagram_partition(datagram);
    if (!partition && broker::is_notice(datagram, broker::NoticeKind::sync)) {
        on_sync_notice(node, datagram, now);
    }
    if (!partition || datagram.size() == broker::datagram_header_bytes) {
        return;
    }
    heartbeats_.on_sent(node, *partition, to, now);
    auto const kind = static_cast<MessageKind>(datagram[broker::datagram_header_bytes]);
    auto const decodes = [&] {
        if (message == nullptr &&
            broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received_)) {
            message = &received_.message;
        }
        return message != nullptr;
    };
    if (kind == MessageKind::append || kind == MessageKind::snapshot) {
        lagging_.on_served(node, *partition, to);
    } else if (kind == MessageKind::heartbeat && decodes()) {
        lagging_.on_heartbeat(*partition, *message);
    } else if (kind == MessageKind::snapshot_reply && decodes()) {
        incoming_.on_reply(node, *partition, *message);
    } else if (kind == MessageKind::pre_vote_reply && decodes()) {
        pre_votes_.on_reply(*partition, *message, now);
    } else if (kind == MessageKind::vote && decodes()) {
        pre_votes_.on_vote_request(*partition, *message);
    } else if (kind == MessageKind::timeout_now) {
        handovers_.on_timeout_now_sent(node, *partition);
    }
}

void LeaderChecks::on_sync_notice(std::uint32_t node, ByteSpan datagram, Time now) {
    if (auto const notices = broker::decode_sync_notice(datagram)) {
        for (const broker::OutOfSync& notice : *notices) {
            in_sync_.on_notice(node, notice, now);
        }
    }
}

void LeaderChecks::before_facts(std::uint32_t node, const broker::Node& state) {
    for (const broker::Fact& fact : state.facts()) {
        if (fact.kind == broker::FactKind::stepped_down) {
            messages_.on_stepping_down(node, fact);
        }
    }
}

void LeaderChecks::on_facts(std::uint32_t node, const broker::Node& state,
                            const broker::Event& event, const MembershipRules& members, Time now) {
    broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    for (const broker::Fact& fact : state.facts()) {
        if (fact.kind == broker::FactKind::fate) {
            in_sync_.on_fate(fact);
            continue;
        }
        const broker::Replica* const replica = state.replica(fact.partition);
        if (fact.kind == broker::FactKind::stepped_down && replica != nullptr) {
            handovers_.on_stepped_down(node, *replica, event);
        }
        if (replica == nullptr || !replica->leads()) {
            continue;
        }
        if (fact.kind == broker::FactKind::became_leader) {
            messages_.on_leader(node, *replica, members.named(fact.partition, self));
            expiry_.on_leader(node, fact.partition, now);
            anchors_.on_leader(node, *replica);
        } else if (fact.kind == broker::FactKind::appended) {
            on_appended(node, *replica, fact, event, now);
        } else if (fact.kind == broker::FactKind::accepted && !state.over()) {
            lagging_.on_accepted(node, *replica, fact.index);
        } else if (fact.kind == broker::FactKind::admin_accepted) {
            on_admin(node, *replica, std::get<broker::AdminRequested>(event));
        } else if (fact.kind == broker::FactKind::compacted) {
            transfers_.on_compacted(node, *replica, now);
        }
    }
}

void LeaderChecks::on_appended(std::uint32_t node, const broker::Replica& leader,
                               const broker::Fact& fact, const broker::Event& event, Time now) {
    in_sync_.on_appended(node, leader, now);
    // The oracle no longer follows a deleted log, so any append there may change members.
    if (!logs_.has_ended(fact.partition)) {
        expiry_.on_appended(node, fact, leader.records().producers(), now);
        window_.on_appended(node, leader, fact);
        const InfoLog& memory = logs_.memory(node, fact.partition);
        if (memory.configuration_index(fact.last) < fact.index) {
            return;
        }
        handovers_.on_reconfigured(node, leader);
        moves_.on_configuration(node, leader, *memory.configuration_at(fact.last), event, now);
    }
    transfers_.on_reconfigured(leader);
    lagging_.on_reconfigured(node, leader);
}

void LeaderChecks::on_admin(std::uint32_t node, const broker::Replica& leader,
                            const broker::AdminRequested& request) {
    moves_.on_admin(node, request);
    const auto* const deletion = std::get_if<broker::DeleteRecords>(&request.what);
    if (deletion == nullptr || logs_.has_ended(request.partition)) {
        return;
    }
    const InfoLog& memory = logs_.memory(node, request.partition);
    const EntryInfo* const last = memory.at(memory.last_index());
    std::int64_t const start =
        std::max(leader.records().log_start().value(), last == nullptr ? 0 : last->log_start);
    violations_.checked(Rule::b11);
    if (start < deletion->before.value()) {
        violations_.add("B11.ignored", node, [&] {
            return fmt::format("n{} accepts to delete {} below offset {}, and keeps it from {} on",
                               node, topics_.label(request.partition), deletion->before.value(),
                               start);
        });
    }
}

[[gnu::flatten]] void LeaderChecks::on_delivered(std::uint32_t node, const broker::Replica& leader,
                                                 ByteSpan datagram, Time now) {
    if (!broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received_)) {
        return;
    }
    const broker::raft::Message& reply = received_.message;
    broker::Member const from{reply.from, reply.from_disk};
    if (reply.term < leader.raft().term()) {
        contact_.on_late_answer(node, leader, from);
        if (reply.kind == broker::raft::MessageKind::append_reply && reply.to.value() == node) {
            messages_.on_late_append_reply(leader.partition(), reply);
        }
    }
    // A leader need not remember what others than its members confirm.
    if (reply.term != leader.raft().term() || reply.to.value() != node ||
        reply.to_disk != truth_.disk_of(node) || !leader.raft().configuration().contains(from)) {
        return;
    }
    contact_.on_answer(node, leader, from);
    transfers_.on_reply(leader, reply, now);
    lagging_.on_reply(leader, reply, now);
    in_sync_.on_reply(node, leader, reply, now);
    if (reply.kind == broker::raft::MessageKind::append_reply) {
        messages_.on_append_reply(leader, reply, now);
        confirmations_.on_append_reply(node, leader, reply);
    } else if (reply.kind == broker::raft::MessageKind::heartbeat_reply) {
        anchors_.on_heartbeat_reply(node, leader.partition(), reply);
    }
}

void LeaderChecks::on_delivered_to_follower(std::uint32_t node, const broker::Replica& replica,
                                            ByteSpan datagram, Time now) {
    using broker::raft::MessageKind;
    ByteSpan const message = datagram.subspan(broker::datagram_header_bytes);
    if (message.empty()) {
        return;
    }
    // Most messages need not be decoded.
    auto const kind = static_cast<MessageKind>(message.front());
    if (kind == MessageKind::vote && broker::raft::decode(message, received_)) {
        messages_.on_vote_request(node, replica, received_.message);
    } else if (kind == MessageKind::pre_vote && broker::raft::decode(message, received_)) {
        pre_votes_.on_request(replica, received_.message, now);
    } else if (kind == MessageKind::vote_reply && broker::raft::decode(message, received_)) {
        messages_.on_vote_reply(node, replica, received_.message);
    } else if (kind == MessageKind::snapshot && broker::raft::decode(message, received_)) {
        incoming_.on_chunk(node, replica.partition(), received_, now);
    } else if (kind == MessageKind::timeout_now && broker::raft::decode(message, received_)) {
        handovers_.on_timeout_now(node, replica, received_.message);
    }
}

void LeaderChecks::on_metadata(std::uint32_t node, const RequestTag& tag, ByteSpan payload,
                               const broker::Node& state, Time now) {
    namespace protocol = broker::protocol;
    broker::Result<protocol::ResponseFrame> const frame = protocol::decode_response_frame(payload);
    broker::Result<protocol::MetadataResponse> const answer =
        frame ? protocol::decode_metadata_response(frame->body, tag.version)
              : tl::unexpected(frame.error());
    if (!answer) {
        return;
    }
    // A broker that is about to exit still answers, but ignores datagrams.
    bool const hears_notices = state.state() != broker::NodeState::syncing && !state.over();
    // A stopping broker continues its step after it has answered.
    bool const may_be_stale =
        tag.arrived_at < violations_.now() && state.state() == broker::NodeState::running;
    for (const protocol::MetadataTopic& topic : answer->topics) {
        for (const protocol::MetadataPartition& named : topic.partitions) {
            if (const char* const flaw =
                    metadata_flaw(*answer, named, static_cast<std::int32_t>(node))) {
                violations_.add("B13.metadata", node, [&] {
                    return fmt::format("the metadata of n{} for {}/{} names {}", node, topic.name,
                                       named.index, flaw);
                });
            }
            std::optional<PartitionId> const id = topics_.find(topic.name, named.index);
            if (id && may_be_stale) {
                check_named_leader(node, *id, named.leader_id, state.leader_of(*id, now));
            }
            const broker::Replica* const replica = id ? state.replica(*id) : nullptr;
            if (replica != nullptr && replica->leads() && !replica->records().ending()) {
                in_sync_.on_metadata(node, tag, *replica, named, now);
            } else if (id && hears_notices && named.error == protocol::KafkaError::none &&
                       named.leader_id != static_cast<std::int32_t>(node)) {
                relayed_.on_metadata(node, tag, *id, named,
                                     followed_term(truth_, replica, named.leader_id), now);
            }
        }
    }
}

void LeaderChecks::check_named_leader(std::uint32_t node, PartitionId partition, std::int32_t named,
                                      broker::BrokerId known) {
    broker::BrokerId const told{static_cast<std::uint32_t>(std::max(named, 0))};
    violations_.checked(Rule::b13);
    if (told == known) {
        return;
    }
    violations_.add("B13.stale", node, [&] {
        auto const text_of = [](broker::BrokerId id) {
            return id == broker::BrokerId{} ? "no broker" : fmt::format("n{}", id.value());
        };
        return fmt::format("n{} tells a client that {} leads {}, but believes that {} does", node,
                           text_of(told), topics_.label(partition), text_of(known));
    });
}

void LeaderChecks::on_answer(std::uint32_t node, const RequestTag& tag, ByteSpan payload,
                             const broker::Node& state, Time now) {
    if (tag.kind == RequestKind::metadata) {
        on_metadata(node, tag, payload, state, now);
    } else if (tag.kind == RequestKind::produce) {
        for_each_part(tag,
                      [&](const RequestTag& part, std::size_t) { in_sync_.on_answer(node, part); });
    }
}

}  // namespace brokersim
