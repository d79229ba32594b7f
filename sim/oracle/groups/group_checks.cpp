// Keeps a view of each coordinator, and the requests that it has not answered.
#include "sim/oracle/groups/group_checks.h"

#include "broker_core/broker/node.h"
#include "broker_core/groups/coordinator.h"
#include "sim/clients/group/member_offsets.h"
#include "sim/oracle/groups/group_answers.h"
#include "sim/rules/violation.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

namespace {

template <class Response>
KafkaError first_error(const Response& response) {
    if constexpr (requires { response.error; }) {
        return response.error;
    } else if constexpr (requires { response.groups; }) {
        return response.groups.empty() ? KafkaError::none : response.groups[0].error;
    } else {
        return error_of(&response).value_or(KafkaError::none);
    }
}

/// Checks G3.dropped whenever a coordinator deletes the oldest records of its log: the records that
/// remain still add up to its offsets, and hold a generation of each stable group.
///
/// Otherwise the loss would show only after a change of coordinator, and only if no commit came
/// first. The check is left out if the replica no longer has all those records in memory.
void check_rewrite(std::uint32_t node, const broker::groups::Coordinator& coordinator,
                   const broker::Replica& replica, Violations& violations) {
    const broker::raft::Log& log = replica.raft().log();
    broker::groups::OffsetTable offsets;
    broker::groups::GenerationTable generations{UINT64_MAX};
    for (broker::LogIndex index = log.first_index(); index <= replica.raft().commit(); ++index) {
        const broker::raft::Entry& entry = log.at(index);
        if (entry.control || replica.offsets().end_of(index) <= replica.records().log_start()) {
            continue;
        }
        if (!log.is_whole(index)) {
            return;
        }
        offsets.apply(broker::partition::RecordBatchView{entry.payload});
        generations.load(broker::partition::RecordBatchView{entry.payload});
    }
    auto const report = [&](const std::string& group, std::string_view what) {
        violations.add("G3.dropped", node, [&] {
            return fmt::format(
                "n{} deleted its log of offsets below {}, and with it {} of group {}", node,
                replica.records().log_start().value(), what, group);
        });
    };
    violations.checked(Rule::g3);
    for (const auto& [name, committed] : coordinator.offsets().groups()) {
        if (const auto* const kept = offsets.find(name); kept == nullptr || *kept != committed) {
            auto const lost = std::ranges::find_if(committed, [&](const auto& one) {
                return kept == nullptr || !std::ranges::contains(*kept, one);
            });
            report(name, lost == committed.end()
                             ? "the deletion of an offset"
                             : fmt::format("the offset in {}/{}", lost->first.topic,
                                           lost->first.partition));
        }
    }
    auto const kept = generations.generations();
    for (const auto& [name, group] : coordinator.groups()) {
        if (group.state() == broker::groups::GroupState::stable && !kept.contains(name)) {
            report(name, "the generation");
        }
    }
}

}  // namespace

GroupChecks::GroupChecks(const Evidence& evidence)
    : evidence_{evidence},
      offsets_{evidence.offsets.value()},
      tuning_{evidence.tuning.groups},
      commits_{evidence, offsets_},
      generations_{evidence, commits_},
      resumed_{evidence, evidence.tuning.broker},
      expiry_{evidence, commits_},
      told_{evidence, offsets_},
      brokers_(evidence.topics.brokers()) {}

template <class Text>
void GroupChecks::log(Text text) const {
    if (evidence_.trace != nullptr) {
        evidence_.trace->line(text);
    }
}

bool GroupChecks::is_of_lost_log(const LogPlace& place) const {
    return place.losses != losses_ || place.term < lineage_;
}

void GroupChecks::on_loss() {
    ++losses_;
    lineage_ = evidence_.model[offsets_].lineage;
    commits_.on_loss();
    generations_.on_loss();
    resumed_.on_loss();
    expiry_.on_loss();
}

void GroupChecks::on(const HistoryReplaced& e) {
    if (e.partition == offsets_) {
        on_loss();
    }
}

void GroupChecks::on(const BrokerSettled& e) {
    const CoordinatorView& view = *brokers_[e.node - 1].view;
    if (!view.term) {
        return;
    }
    // Upper bounds of a record, if it has a batch of its own.
    constexpr std::uint64_t offset_bytes = 200;
    constexpr std::uint64_t member_bytes = 300;
    std::uint64_t const partitions = evidence_.topics.partitions().size();
    std::uint64_t tables = member_bytes;
    for (const auto& [name, group] : view.groups) {
        tables += offset_bytes * partitions + member_bytes * (group.members.size() + 1);
    }
    // The last copy, the records that it began with, and four times the tables since then.
    constexpr std::uint64_t copies = 6;
    std::uint64_t const bytes = e.broker.replica(offsets_)->records().retained_bytes();
    require(evidence_.violations, "L8.offsets",
            bytes <= tuning_.rewrite_from_bytes * 2 + tables * copies, e.node,
            "keeps {} bytes of offsets, whose latest records take below {}", bytes, tables);
}

// ---------------------------------------------------------------------------------------------
// Requests and steps

void GroupChecks::on(const RequestArrived& e) {
    if (e.request.kind != RequestKind::group) {
        return;
    }
    Broker& broker = brokers_[e.node - 1];
    e.request.call = ++arrivals_;
    GroupCall& call = calls_.try_emplace(arrivals_, e.node, *e.received).first->second;
    call.views.push_back(broker.view);
    call.place = {losses_, broker.view->term.value_or(broker::Term{}), ++clock_};
    call.committed_term = evidence_.model[offsets_].committed.last().term;
    broker.arriving = &call;
    if (broker.view->term) {
        commits_.on_arrival(call);
        expiry_.on_arrival(call);
    }
}

void GroupChecks::on(const StepHandled& e) {
    const auto& [node, state, now] = static_cast<const AtBroker&>(e);
    if (evidence_.model[offsets_].lineage != lineage_) {
        on_loss();
    }
    if (const auto* const closed = std::get_if<broker::ConnectionClosed>(&e.cause)) {
        on_closed(node, closed->connection, now);
    }
    auto const begins_to_lead = [this](const broker::Fact& fact) {
        return fact.kind == broker::FactKind::became_leader && fact.partition == offsets_;
    };
    if (std::ranges::any_of(state.facts(), begins_to_lead)) {
        leaders_.insert(node);
    }
    if (const auto* const datagram = std::get_if<broker::DatagramReceived>(&e.cause);
        datagram != nullptr && leaders_.contains(datagram->from.value())) {
        for (auto& [number, waiting] : calls_) {
            waiting.has_heard_leader = waiting.has_heard_leader || waiting.node == node;
        }
    }
    Broker& broker = brokers_[node - 1];
    // Most steps only replicate. Should one change a group, the next other step shows that.
    const broker::groups::Coordinator* const coordinator = state.coordinator();
    bool const is_quiet = coordinator == nullptr ? !broker.view->term : now < broker.quiet_until;
    if (is_quiet && state.facts().empty() &&
        (std::holds_alternative<broker::DatagramReceived>(e.cause) ||
         std::holds_alternative<broker::DiskDone>(e.cause))) {
        return;
    }
    broker.quiet_until = coordinator == nullptr ? Time{}
                                                : std::min(coordinator->next_deadline(),
                                                           coordinator->expiry().next_deadline());
    GroupCall* const call = std::exchange(broker.arriving, nullptr);
    std::shared_ptr<const CoordinatorView> const before = broker.view;
    if (!is_current(*before, state, offsets_)) {
        broker.view = std::make_shared<CoordinatorView>(view_of(state, offsets_));
        for (auto& [number, waiting] : calls_) {
            if (waiting.node == node) {
                waiting.views.push_back(broker.view);
            }
        }
        on_new_view(e, *before, call);
    }
    if (call != nullptr) {
        call->views_of_arrival = call->views.size();
        call->arrived_at = now;
        auto const accepted = std::ranges::find_if(state.facts(), [this](const broker::Fact& fact) {
            return fact.kind == broker::FactKind::accepted && fact.partition == offsets_;
        });
        call->first_entry = accepted != state.facts().end() ? accepted->index : LogIndex{};
        auto const pending = broker.pending_ids.find(call->member());
        if (pending != broker.pending_ids.end()) {
            call->names_pending_id = now < pending->second;
            broker.pending_ids.erase(pending);
        }
    }
    if (LogPlace const place{losses_, broker.view->term.value_or(broker::Term{}), ++clock_};
        broker.view->term && !is_of_lost_log(place)) {
        expiry_.on_step(e, *broker.view, place);
    }
    if (!before->term || before->term != broker.view->term) {
        return;
    }
    auto const moves_start = [this](const broker::Fact& fact) {
        return fact.kind == broker::FactKind::log_start && fact.partition == offsets_;
    };
    if (std::ranges::any_of(state.facts(), moves_start)) {
        check_rewrite(node, *state.coordinator(), *state.replica(offsets_), evidence_.violations);
    }
    for (auto& [name, rules] : broker.groups) {
        rules.on_step(before->group(name), broker.view->group(name),
                      call != nullptr && call->group() == name ? call : nullptr, now);
    }
}

void GroupChecks::on_new_view(const AtBroker& e, const CoordinatorView& before,
                              const GroupCall* call) {
    const auto& [node, state, now] = e;
    Broker& broker = brokers_[node - 1];
    const CoordinatorView& view = *broker.view;
    bool const is_resumed = view.term != before.term;
    if (is_resumed) {
        broker.groups.clear();
        broker.pending_ids.clear();
    }
    if (!view.term) {
        return;
    }
    for (const auto& [name, group] : view.groups) {
        broker.groups.try_emplace(name, evidence_, tuning_, node, name,
                                  is_resumed ? group : before.group(name), now);
    }
    for (const auto& [name, rules] : broker.groups) {
        if (evidence_.trace == nullptr || !evidence_.trace->is_read()) {
            break;
        }
        if (std::string const text = text_of(view.group(name));
            text != text_of(before.group(name))) {
            log([&, group = name] {
                return fmt::format("n{} has group {}: {}", node, group, text);
            });
        }
    }
    LogPlace const place{losses_, *view.term, ++clock_};
    if (is_of_lost_log(place)) {
        return;
    }
    if (is_resumed) {
        generations_.on_resumed(node, view, place);
        resumed_.on_resumed(node, view);
    }
    for (const auto& [name, rules] : broker.groups) {
        resumed_.on_change(place, name, view.group(name));
        if (!is_resumed) {
            generations_.on_change(node, place, name, before.group(name), view.group(name), call);
            told_.on_change(e, place.term, before.group(name), view.group(name));
        }
    }
}

void GroupChecks::end_call(std::uint32_t number, std::string_view member, Time now) {
    auto const at = calls_.find(number);
    Broker& broker = brokers_[at->second.node - 1];
    if (auto const rules = broker.groups.find(at->second.group()); rules != broker.groups.end()) {
        rules->second.on_ended(at->second, member, now);
    }
    calls_.erase(at);
}

void GroupChecks::on_closed(std::uint32_t node, broker::ConnectionId connection, Time now) {
    for (auto& [name, rules] : brokers_[node - 1].groups) {
        rules.on_closed(connection);
    }
    for (auto at = calls_.begin(); at != calls_.end();) {
        const auto& [number, call] = *at++;
        if (call.connection == connection) {
            end_call(number, {}, now);
        }
    }
}

void GroupChecks::on(const ProcessEnded& e) {
    std::uint32_t const node = e.node;
    brokers_[node - 1] = {};
    std::erase_if(calls_, [node](const auto& each) { return each.second.node == node; });
}

// ---------------------------------------------------------------------------------------------
// Answers

void GroupChecks::on(const Answered& e) {
    if (e.request.kind != RequestKind::group) {
        return;
    }
    auto const at = calls_.find(e.request.call);
    broker::Result<protocol::ResponseFrame> const frame =
        protocol::decode_response_frame(e.payload);
    if (at != calls_.end() && frame) {
        evidence_.violations.checked(Rule::g6);
        end_call(e.request.call, check_answer(at->second, frame->body), e.now);
    }
}

void GroupChecks::report(const GroupCall& call, const std::string& wrong) {
    if (!wrong.empty()) {
        evidence_.violations.add("G6", call.node, [&] {
            std::string const of =
                call.group().empty() ? "" : fmt::format("in group {}, ", call.group());
            return fmt::format("{}{} with {}", of, call.answered(), wrong);
        });
    }
}

std::string GroupChecks::check_answer(const GroupCall& call, ByteSpan body) {
    std::string member;
    bool const counts = !is_of_lost_log(call.place);
    auto const on = [&]<class Response>(broker::Result<Response> (*decode)(ByteSpan, std::int16_t),
                                        auto check) {
        if (static_cast<protocol::ApiKey>(call.header.api_key) != Response::api) {
            return;
        }
        if (broker::Result<Response> const answer = decode(body, call.header.api_version)) {
            if (KafkaError const error = first_error(*answer); error != KafkaError::none) {
                log([&] { return fmt::format("{} with {}", call.answered(), name_of(error)); });
            }
            check(*answer);
        } else {
            report(call, "a response that cannot be read");
        }
    };
    auto const compare = [&](const auto& answer) { report(call, wrong_in(call, answer)); };
    on(protocol::decode<protocol::HeartbeatResponse>, compare);
    on(protocol::decode<protocol::ListGroupsResponse>, compare);
    on(protocol::decode<protocol::DescribeGroupsResponse>, compare);
    on(protocol::decode<protocol::JoinGroupResponse>,
       [&](const auto& answer) { member = check_join(call, answer); });
    on(protocol::decode<protocol::SyncGroupResponse>, [&](const auto& answer) {
        if (counts && answer.error == KafkaError::none) {
            std::int32_t const generation =
                std::get<protocol::SyncGroupRequest>(call.request).generation;
            told_.on_told(call, ToldChanges::Change::assigned, call.member(), generation);
            generations_.on_synced(call, answer.assignment);
            resumed_.on_told(call, call.member(), generation);
        }
        compare(answer);
    });
    on(protocol::decode<protocol::LeaveGroupResponse>,
       [&](const auto& answer) { check_leave(call, answer); });
    on(protocol::decode<protocol::OffsetCommitResponse>,
       [&](const auto& answer) { check_commit(call, answer); });
    on(protocol::decode<protocol::OffsetFetchResponse>, [&](const auto& answer) {
        if (counts && error_of(answer) == KafkaError::none) {
            commits_.on_fetched(call, answer, ++clock_);
        }
        compare(answer);
    });
    on(protocol::decode<protocol::DeleteGroupsResponse>,
       [&](const auto& answer) { check_deletion(call, answer); });
    return member;  // a wrong FindCoordinator answer keeps a group from making progress (G4)
}

std::string GroupChecks::check_join(const GroupCall& call,
                                    const protocol::JoinGroupResponse& answer) {
    report(call, wrong_in(call, answer, tuning_));
    Broker& broker = brokers_[call.node - 1];
    if (answer.error == KafkaError::member_id_required && broker.view->term == call.place.term) {
        std::int32_t const session_ms =
            std::get<protocol::JoinGroupRequest>(call.request).session_timeout_ms;
        broker.pending_ids.emplace(answer.member,
                                   call.arrived_at + Duration{1'000'000} * session_ms);
    }
    if (answer.error != KafkaError::none) {
        return {};
    }
    if (!is_of_lost_log(call.place)) {
        told_.on_told(call, ToldChanges::Change::joined, answer.member, answer.generation);
        generations_.on_joined(call, answer);
        resumed_.on_told(call, answer.member, answer.generation);
    }
    return std::string{answer.member};
}

void GroupChecks::check_leave(const GroupCall& call, const protocol::LeaveGroupResponse& answer) {
    report(call, wrong_in(call, answer));
    std::vector<protocol::LeavingMember> const entries = leaving_members(call);
    for (std::size_t i = 0; i < entries.size(); ++i) {
        if (!is_of_lost_log(call.place) && leave_error(answer, i) == KafkaError::none) {
            told_.on_told(call, ToldChanges::Change::left, entries[i].id, 0);
            generations_.on_left(call, entries[i]);
        }
    }
}

void GroupChecks::check_commit(const GroupCall& call,
                               const protocol::OffsetCommitResponse& answer) {
    reports::OpType const outcome = commit_outcome(error_of(&answer));
    if (outcome == reports::OpType::fail) {
        commits_.on_outcome(call, call.group(), CommitLedger::Outcome::refused, ++clock_);
    } else if (outcome == reports::OpType::ok && !is_of_lost_log(call.place)) {
        commits_.on_outcome(call, call.group(), CommitLedger::Outcome::acknowledged, ++clock_);
        generations_.on_committed(call);
    }
    report(call, wrong_in(call, answer, evidence_.topics));
}

void GroupChecks::check_deletion(const GroupCall& call,
                                 const protocol::DeleteGroupsResponse& answer) {
    for (const protocol::DeletedGroup& deleted : answer.groups) {
        if (deleted.error == KafkaError::non_empty_group ||
            deleted.error == KafkaError::group_id_not_found) {
            commits_.on_outcome(call, deleted.group, CommitLedger::Outcome::refused, ++clock_);
            if (deleted.error == KafkaError::group_id_not_found &&
                commits_.has_offsets_at(deleted.group, call.place)) {
                report(call,
                       fmt::format("GROUP_ID_NOT_FOUND, after it had accepted a commit of group {}",
                                   deleted.group));
            }
        } else if (deleted.error == KafkaError::none && !is_of_lost_log(call.place)) {
            commits_.on_outcome(call, deleted.group, CommitLedger::Outcome::acknowledged, ++clock_);
            generations_.on_deleted(call, deleted.group);
            resumed_.on_deleted(call, deleted.group);
        }
    }
    report(call, wrong_in(call, answer));
}

}  // namespace brokersim
