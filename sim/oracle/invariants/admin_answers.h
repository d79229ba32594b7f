// AdminAnswers: a broker reacts to each request of the administrator's client as the manual says.
// Checks R31.
//
//   R31.answer  the answer has the expected parts, errors and content (sim/clients/admin_call.h)
//   R31.served  a malformed request, or one of an unknown API or version, ends its connection
//   R31.closed  a running broker keeps the connection of any other request
//   R31.harm    it closes no connection of another client because of the request
//
// The other rules see any further harm: a refused batch that is stored, a move that no client asked
// for, a broker that stops.
#pragma once

#include "broker_core/protocol/frame.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/answer_parts.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class AdminAnswers : Checker {
public:
    explicit AdminAnswers(const Evidence& evidence) : Checker{evidence}, calls_{*evidence.calls} {}
    static bool applies(const Evidence& evidence) { return evidence.calls != nullptr; }

    void on(const RequestArrived& e) {
        if (e.request.kind != RequestKind::admin) {
            return;
        }
        const AdminCall& call = calls_[e.request.call];
        interrupted_.push_back(std::exchange(reading_, Reading{e.node, e.request.call, {}}));
        if (call.move) {
            reading_->parts = {expect_move(e, *call.move)};
        }
        for (PartitionId const partition : call.lists) {
            expect_listed(e, partition, reading_->parts);
        }
    }

    void on(const ConnectionClosing& e) {
        if (!reading_ || reading_->node != e.node ||
            e.broker.state() != broker::NodeState::running) {
            return;
        }
        const AdminCall& call = calls_[reading_->call];
        const auto& expected = e.connection.expected;
        if (!expected.empty() && expected.front().kind == RequestKind::admin &&
            expected.front().call == reading_->call) {
            require("R31.closed", call.reaction != Reaction::answer, e.node,
                    "closes the connection instead of answering {}", call.text);
        } else {  // a batch with acks=0 may expire in any step
            require("R31.harm", e.connection.took_silent, e.node,
                    "closes a connection of client {} when another one sends {}",
                    e.connection.client + 1, call.text);
        }
    }

    void on(const AdminRequestRead& e) {
        Reading read = std::exchange(reading_, std::move(interrupted_.back())).value();
        interrupted_.pop_back();
        const AdminCall& call = calls_[read.call];
        if (call.move) {
            moves_.insert_or_assign(std::pair{read.node, read.call}, std::move(read.parts));
        }
        require("R31.served",
                e.connection.closed_by_broker || e.broker == nullptr ||
                    call.reaction != Reaction::close,
                e.connection.broker + 1, "keeps the connection after {}", call.text);
    }

    void on(const Answered& e) {
        if (e.request.kind != RequestKind::admin) {
            return;
        }
        const AdminCall& call = calls_[e.request.call];
        auto const frame = broker::protocol::decode_response_frame(e.payload);
        auto const parts = frame ? parts_of(call.api, call.version, frame->body) : std::nullopt;
        bool const is_at_once = reading_ && reading_->call == e.request.call;
        // The acceptance of a move may wait for the disk.
        auto const move = moves_.find({e.node, e.request.call});
        if (!is_at_once && move != moves_.end() && parts && parts->size() == 1 &&
            parts->front().error == KafkaError::none) {
            compare(e, move->second, *parts);
        } else if (require("R31.served", call.reaction != Reaction::close, e.node, "answers {}",
                           call.text) &&
                   require("R31.answer", parts && (is_at_once || e.request.may_wait), e.node,
                           "answers {} {}", call.text,
                           parts ? "late, without a reason" : "unreadably") &&
                   call.reaction == Reaction::answer) {
            bool const is_by_view = is_at_once && (call.move || !call.lists.empty());
            compare(e, is_by_view ? reading_.value().parts : call.parts, parts.value());
        }
    }

private:
    using KafkaError = broker::protocol::KafkaError;
    using Reaction = AdminCall::Reaction;

    /// The request that a broker is reading now.
    struct Reading {
        std::uint32_t node = 0;
        std::uint32_t call = 0;
        std::vector<ExpectedPart> parts;  // for a move or a list, by the broker's view
    };

    /// That of a replica that follows or leads through a change of voters; else nullptr.
    static const Configuration* joint_of(const AtBroker& e, PartitionId partition) {
        const broker::Replica* const replica = e.broker.replica(partition);
        bool const is_joint = replica != nullptr && replica->leader() != broker::BrokerId{} &&
                              replica->raft().configuration().joint();
        return is_joint ? &replica->raft().configuration() : nullptr;
    }

    static std::string text_of(const AnswerPart& part) {
        constexpr std::size_t name_max = 40;
        bool const has_content = part.error == KafkaError::none && !part.content.empty();
        return fmt::format("\"{}\"/{}: {}", part.name.substr(0, name_max), part.index,
                           has_content ? part.content : broker::protocol::name_of(part.error));
    }

    [[nodiscard]] ExpectedPart expect_move(const AtBroker& e, const Move& move) const {
        broker::Node::Placement const view = e.broker.placement_of(move.partition, e.now);
        ExpectedPart expected{
            {topics_.topic_of(move.partition).name, topics_.partition(move.partition).index},
            move.partition};
        if (move.to.empty() && view.moves_to.empty()) {
            expected.part.error = KafkaError::no_reassignment_in_progress;
        } else if (!move.to.empty() && move.keeps_count && move.to.size() != view.voters.size()) {
            expected.part.error = KafkaError::invalid_replication_factor;
        } else if (view.leader == broker::BrokerId{}) {
            expected.part.error = KafkaError::leader_not_available;
        }
        if (move.to.empty() && joint_of(e, move.partition) != nullptr) {
            expected.or_else.push_back(KafkaError::reassignment_in_progress);  // too late
        }
        const broker::Replica* const replica = e.broker.replica(move.partition);
        if (e.broker.state() != broker::NodeState::running ||
            (replica != nullptr && replica->serving() && replica->raft().is_catching_up(e.now))) {
            expected.or_else.push_back(KafkaError::leader_not_available);
        }
        return expected;
    }

    /// A broker lists a change of voters only if it knows the request behind it.
    void expect_listed(const AtBroker& e, PartitionId partition,
                       std::vector<ExpectedPart>& parts) const {
        broker::Node::Placement const view = e.broker.placement_of(partition, e.now);
        const Configuration* const joint = joint_of(e, partition);
        auto const from = joint != nullptr ? broker::raft::ids_of(joint->outgoing) : view.voters;
        if (!view.moves_to.empty()) {
            parts.push_back(
                {.part = {topics_.topic_of(partition).name, topics_.partition(partition).index,
                          KafkaError::none, move_text(from, view.moves_to)},
                 .may_lack = joint != nullptr});
        }
    }

    /// Each request has its own error for a topic that does not exist, but none succeeds. The
    /// broker may know a topic that is being created or deleted, or not, with equal right.
    [[nodiscard]] bool fits(const Answered& e, const AnswerPart& got,
                            const ExpectedPart& expected) const {
        if (got.error == expected.part.error) {
            return got.error != KafkaError::none || got.content == expected.part.content;
        }
        // A produce request expires while it waits for admission.
        bool const has_waited = e.request.may_wait && e.request.arrived_at < violations_.now();
        if (std::ranges::count(expected.or_else, got.error) > 0 ||
            (has_waited && got.error == KafkaError::request_timed_out)) {
            return true;
        }
        if (got.error == KafkaError::none || !expected.about) {
            return false;
        }
        const PartitionModel& partition = model_[*expected.about];
        return partition.has_ended || partition.committed.ends() ||
               partition.log_of(e.node).ends() ||
               (topics_.topic_of(partition.id).created_later &&
                e.broker.replica(partition.id) == nullptr);
    }

    void compare(const Answered& e, const std::vector<ExpectedPart>& wanted,
                 const std::vector<AnswerPart>& parts) {
        auto got = parts.begin();
        auto const report = [&](const std::string& instead) {
            require("R31.answer", false, e.node, "answers {} with {} instead of {}",
                    calls_[e.request.call].text, got == parts.end() ? "nothing" : text_of(*got),
                    instead);
        };
        for (const ExpectedPart& expected : wanted) {
            bool const is_there = got != parts.end() && got->name == expected.part.name &&
                                  got->index == expected.part.index;
            if (is_there ? !fits(e, *got, expected) : !expected.may_lack) {
                report(text_of(expected.part));
                return;
            }
            got += is_there ? 1 : 0;
        }
        if (got != parts.end()) {
            report("nothing");
        }
    }

    const std::deque<AdminCall>& calls_;  // by RequestTag::call
    std::optional<Reading> reading_;
    /// A fault that one step triggers may resume another broker, which reads its requests at once.
    std::vector<std::optional<Reading>> interrupted_;
    /// By node and call: what the broker had to answer when it read the move.
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<ExpectedPart>> moves_;
};

}  // namespace brokersim
