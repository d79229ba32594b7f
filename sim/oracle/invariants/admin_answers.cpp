// Compares the parts of an answer with the expected ones.
#include "sim/oracle/invariants/admin_answers.h"

#include "sim/clients/answer_parts.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::protocol::KafkaError;

namespace {

bool runs(const broker::Node& state) {
    return state.state() == broker::NodeState::running;
}

/// The configuration of a replica that follows or leads through a change of voters; else nullptr.
const broker::raft::Configuration* joint_of(const broker::Node& state, PartitionId partition) {
    const broker::Replica* const replica = state.replica(partition);
    bool const is_joint = replica != nullptr && replica->leader() != broker::BrokerId{} &&
                          replica->raft().configuration().joint();
    return is_joint ? &replica->raft().configuration() : nullptr;
}

std::string text_of(const AnswerPart& part) {
    constexpr std::size_t name_max = 40;
    bool const has_content = part.error == KafkaError::none && !part.content.empty();
    return fmt::format("\"{}\"/{}: {}", part.name.substr(0, name_max), part.index,
                       has_content ? part.content : broker::protocol::name_of(part.error));
}

}  // namespace

void AdminAnswers::on_arrival(std::uint32_t node, const RequestTag& tag, const broker::Node& state,
                              Time now) {
    const AdminCall& call = calls_[tag.call];
    reading_ = Reading{node, tag.call, {}, {}};
    if (call.move) {
        reading_->parts = {expect_move(*call.move, state, now)};
        reading_->voters = state.placement_of(call.move->partition, now).voters;
    }
    for (PartitionId const partition : call.lists) {
        if (std::optional<ExpectedPart> listed = expect_listed(partition, state, now)) {
            reading_->parts.push_back(std::move(*listed));
        }
    }
}

ExpectedPart AdminAnswers::expect_move(const Move& move, const broker::Node& state,
                                       Time now) const {
    broker::Node::Placement const view = state.placement_of(move.partition, now);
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
    if (move.to.empty() && joint_of(state, move.partition) != nullptr) {
        expected.or_else.push_back(KafkaError::reassignment_in_progress);  // too late
    }
    const broker::Replica* const replica = state.replica(move.partition);
    if (!runs(state) ||
        (replica != nullptr && replica->serving() && replica->raft().is_catching_up(now))) {
        expected.or_else.push_back(KafkaError::leader_not_available);
    }
    return expected;
}

std::optional<ExpectedPart> AdminAnswers::expect_listed(PartitionId partition,
                                                        const broker::Node& state, Time now) const {
    broker::Node::Placement const view = state.placement_of(partition, now);
    if (view.moves_to.empty()) {
        return std::nullopt;
    }
    // A broker lists a change of voters only if it knows the request behind it.
    const broker::raft::Configuration* const joint = joint_of(state, partition);
    std::string content = move_text(
        joint != nullptr ? broker::raft::ids_of(joint->outgoing) : view.voters, view.moves_to);
    return ExpectedPart{
        .part = {topics_.topic_of(partition).name, topics_.partition(partition).index,
                 KafkaError::none, std::move(content)},
        .may_lack = joint != nullptr};
}

void AdminAnswers::on_close(std::uint32_t node, const Connection& connection,
                            const broker::Node& state) {
    if (!reading_ || reading_->node != node || !runs(state)) {
        return;
    }
    bool const is_own = !connection.expected.empty() &&
                        connection.expected.front().kind == RequestKind::admin &&
                        connection.expected.front().call == reading_->call;
    const AdminCall& call = calls_[reading_->call];
    if (is_own && call.reaction == AdminCall::Reaction::answer) {
        violations_.add("R31.closed", node, [&] {
            return fmt::format("n{} closes the connection instead of answering {}", node,
                               call.text);
        });
    } else if (!is_own && !connection.took_silent) {  // a batch with acks=0 may expire in any step
        violations_.add("R31.harm", node, [&] {
            return fmt::format("n{} closes a connection of client {} when another one sends {}",
                               node, connection.client + 1, call.text);
        });
    }
}

void AdminAnswers::on_read(const Connection& connection, const broker::Node* state) {
    const AdminCall& call = calls_[std::exchange(reading_, std::nullopt)->call];
    if (connection.closed_by_broker) {
        violations_.checked(Rule::r31);
    } else if (state != nullptr && call.reaction == AdminCall::Reaction::close) {
        violations_.add("R31.served", connection.broker + 1, [&] {
            return fmt::format("n{} keeps the connection after {}", connection.broker + 1,
                               call.text);
        });
    }
}

std::optional<Move> AdminAnswers::on_response(std::uint32_t node, const RequestTag& tag,
                                              ByteSpan payload, const broker::Node& state) {
    const AdminCall& call = calls_[tag.call];
    auto const frame = broker::protocol::decode_response_frame(payload);
    std::optional<std::vector<AnswerPart>> const parts =
        frame ? parts_of(call.api, call.version, frame->body) : std::nullopt;
    bool const is_at_once = reading_ && reading_->call == tag.call;
    violations_.checked(Rule::r31);
    if (call.reaction == AdminCall::Reaction::close) {
        violations_.add("R31.served", node,
                        [&] { return fmt::format("n{} answers {}", node, call.text); });
    } else if (!parts || (!is_at_once && !tag.may_wait)) {
        violations_.add("R31.answer", node, [&] {
            return fmt::format("the answer of n{} to {} {}", node, call.text,
                               parts ? "has waited for nothing" : "cannot be read");
        });
    } else if (call.reaction == AdminCall::Reaction::answer) {
        bool const is_by_view = call.move || !call.lists.empty();
        compare(node, tag, is_by_view ? reading_->parts : call.parts, *parts, state);
        if (call.move && parts->size() == 1 && parts->front().error == KafkaError::none) {
            return Move{call.move->partition,
                        call.move->to.empty() ? reading_->voters : call.move->to};
        }
    }
    return std::nullopt;
}

bool AdminAnswers::is_in_doubt(PartitionId partition, const broker::Node& state) const {
    const broker::TopicConfig& topic = topics_.topic_of(partition);
    const broker::Replica* const replica = state.replica(partition);
    return logs_.has_ended(partition) ||
           (replica == nullptr ? topic.created_later : replica->records().ending());
}

void AdminAnswers::compare(std::uint32_t node, const RequestTag& tag,
                           const std::vector<ExpectedPart>& wanted,
                           const std::vector<AnswerPart>& parts, const broker::Node& state) {
    auto const report = [&](const std::string& got, const std::string& instead) {
        violations_.add("R31.answer", node, [&] {
            return fmt::format("n{} answers {} with {} instead of {}", node, calls_[tag.call].text,
                               got, instead);
        });
    };
    // A produce request expires while it waits for admission.
    bool const has_waited = tag.may_wait && tag.arrived_at < violations_.now();
    auto got = parts.begin();
    for (const ExpectedPart& expected : wanted) {
        if (got == parts.end() || got->name != expected.part.name ||
            got->index != expected.part.index) {
            if (expected.may_lack) {
                continue;
            }
            report(got == parts.end() ? "nothing" : text_of(*got), text_of(expected.part));
            return;
        }
        bool const is_same =
            got->error == expected.part.error &&
            (got->error != KafkaError::none || got->content == expected.part.content);
        bool const is_declined = std::ranges::count(expected.or_else, got->error) > 0 ||
                                 (has_waited && got->error == KafkaError::request_timed_out);
        // Each request has its own error for a topic that does not exist, but none succeeds.
        bool const is_absent =
            got->error != KafkaError::none && expected.about && is_in_doubt(*expected.about, state);
        if (!is_same && !is_declined && !is_absent) {
            report(text_of(*got), text_of(expected.part));
        }
        ++got;
    }
    if (got != parts.end()) {
        report(text_of(*got), "nothing");
    }
}

}  // namespace brokersim
