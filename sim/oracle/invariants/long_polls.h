// LongPolls: fetches that wait at a broker for records. Checks B18.
//
// A consumer says how long its fetch may wait, and for how many bytes. The broker keeps it until so
// many records are there or that time is over, by its own clock. A record is there once the broker
// knows it to be committed. The answer is then due within budgets::lateness.
//
// The rule judges only the oldest request of a connection, as answers keep their order. It skips
// fetches for which the broker read files of the log or confirmed its leadership, and those of a
// connection that waits for memory. A leader that missed the deletion of its partition may still
// serve it; the model no longer follows that log, so the rule checks only the times of such
// fetches.
#pragma once

#include "sim/clients/request_parts.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class LongPolls : Checker {
public:
    using Checker::Checker;

    void on(const RequestArrived& e) {
        if (e.request.kind == RequestKind::fetch) {
            waiting_[e.node - 1].fetches.push_back(Fetch{e.connection, e.request.correlation_id});
            waiting_[e.node - 1].arrival = e.connection;
        }
    }

    void on(const StepEnded& e) {
        Waiting& waiting = waiting_[e.node - 1];
        if (waiting.fetches.empty()) {
            return;
        }
        std::optional<std::uint32_t> const arrival = std::exchange(waiting.arrival, std::nullopt);
        bool const affects_all = e.now >= waiting.first_end ||
                                 std::holds_alternative<broker::RoomFreed>(e.cause) ||
                                 std::ranges::count(e.broker.facts(), broker::FactKind::committed,
                                                    &broker::Fact::kind) > 0;
        if (!affects_all && !arrival) {
            return;
        }
        waiting.first_end = affects_all ? Time::never() : waiting.first_end;
        Time const wakes_at = e.broker.next_deadline();
        std::erase_if(waiting.fetches, [&](Fetch& fetch) {
            // A new fetch may have moved the broker's wake-up behind the end of another one.
            return (affects_all || fetch.connection == arrival || wakes_at > fetch.ends) &&
                   !still_waits(e, fetch, wakes_at);
        });
    }

    void on(const FetchEnded& e) {
        const RequestTag& tag = e.request;
        if (e.has_error) {
            return;
        }
        auto const demand = [&](RuleId id, bool holds, const char* how) {
            require(id, holds || e.now >= tag.wait_ends, e.node,
                    "answered fetch {} for {} {} before its time was over, {}", tag.correlation_id,
                    model_[PartitionId{tag.partition}].name, tag.wait_ends - e.now, how);
        };
        demand("B18.early", e.bytes > 0, "without a record");
        if (e.bytes > 0 && tag.min_bytes > 1 && leads_all(e)) {
            constexpr std::int64_t largest_control = 256;
            std::int64_t const there = available(e, tag, largest_control);
            // If there is more than one answer holds, the client is to ask again at once.
            demand("B18.few", std::cmp_less(e.bytes, there) || there >= tag.min_bytes,
                   "though fewer bytes are committed than it waits for");
        }
    }

    void on(const ProcessEnded& e) { waiting_[e.node - 1] = Waiting{}; }

private:
    struct Fetch {
        std::uint32_t connection = 0;
        std::int32_t correlation_id = 0;
        Time ends = {};  // when the answer is due; 0 until it is the oldest of its connection
        Time ready_since = Time::never();  // its records are committed; by the clock of the broker
        bool excused = false;
        bool is_seen = false;  // looked at when it arrived
    };
    struct Waiting {
        std::vector<Fetch> fetches;            // that the broker has not answered
        Time first_end = Time::never();        // of their times, by the clock of the broker
        std::optional<std::uint32_t> arrival;  // the connection on which one arrived in this step
    };

    bool still_waits(const StepEnded& e, Fetch& fetch, Time wakes_at) {
        const Connection& connection = network_->connections().at(fetch.connection);
        if (connection.arrived == 0 || !connection.carries_answers() ||
            connection.expected.front().correlation_id > fetch.correlation_id) {
            return false;
        }
        // The broker works on every request that arrived, so an excuse counts before its turn.
        auto const tag = std::ranges::lower_bound(connection.expected, fetch.correlation_id, {},
                                                  &RequestTag::correlation_id);
        fetch.excused = fetch.excused || may_take_longer(e, fetch, *tag);
        fetch.is_seen = true;
        if (tag != connection.expected.begin() || connection.scheduled.room) {
            return true;
        }
        bool const is_ready = available(e, *tag, 0) >= tag->min_bytes;
        fetch.ready_since = is_ready ? std::min(fetch.ready_since, e.now) : Time::never();
        fetch.ends = std::min(tag->wait_ends, fetch.ready_since) + budgets::lateness;
        waiting_[e.node - 1].first_end = std::min(waiting_[e.node - 1].first_end, fetch.ends);
        auto const demand = [&](RuleId id, bool holds, const char* what) {
            return require(id, holds, e.node,
                           "keeps fetch {} for {} from offset {}, which may wait {} and has waited "
                           "{}: {}",
                           tag->correlation_id, model_[PartitionId{tag->partition}].name,
                           tag->fetch_offset, tag->max_wait,
                           e.now - (tag->wait_ends - tag->max_wait), what);
        };
        bool const wakes_in_time = wakes_at <= fetch.ends;
        bool const is_overdue =
            e.now >= fetch.ends && std::holds_alternative<broker::DeadlineReached>(e.cause);
        if (!fetch.excused &&
            demand("B18.late", !is_ready || (wakes_in_time && !is_overdue),
                   "the records for it are committed") &&
            demand("B18.overdue", !is_overdue, "its time is over")) {
            demand("B18.asleep", wakes_in_time,
                   "the broker asks for no wake-up when its time is over");
        }
        return true;
    }

    /// nullptr unless the broker leads the partition and knows its watermark.
    static const broker::Replica* leader_of(const AtBroker& e, const RequestTag& part) {
        const broker::Replica* const replica = e.broker.replica(PartitionId{part.partition});
        return replica != nullptr && replica->leads() && replica->watermark_known() ? replica
                                                                                    : nullptr;
    }

    /// A broker that stops answers what waits. One that lost a leadership in this step may have
    /// counted records which it does not have to tell any more.
    [[nodiscard]] bool leads_all(const FetchEnded& e) const {
        bool leads = e.broker.state() == broker::NodeState::running;
        for_each_part(e.request, [&](const RequestTag& part, std::size_t) {
            const broker::Replica* const replica = e.broker.replica(PartitionId{part.partition});
            leads = leads && replica != nullptr && replica->leads() &&
                    !model_[replica->partition()].has_ended;
        });
        return leads;
    }

    /// Whether a correct broker may not know the answer yet.
    static bool may_take_longer(const AtBroker& e, const Fetch& fetch, const RequestTag& tag) {
        bool may = false;
        for_each_part(tag, [&](const RequestTag& part, std::size_t) {
            if (const broker::Replica* const leader = leader_of(e, part)) {
                broker::Offset const from{part.fetch_offset};
                bool const needs_proof = from > leader->offsets().log_end();
                // It may have begun to read records that retention removed in the same step.
                bool const needs_files =
                    from < leader->records().log_start()
                        ? fetch.is_seen
                        : from < leader->high_watermark() &&
                              !leader->raft().log().is_whole(leader->offsets().index_of(from));
                may = may || needs_proof || needs_files;
            }
        });
        return may;
    }

    /// Bytes of committed records that wait for the fetch, not counted beyond those that it wants.
    /// Entries without a client's batch count for `control` bytes each.
    [[nodiscard]] std::int64_t available(const AtBroker& e, const RequestTag& tag,
                                         std::int64_t control) const {
        std::int64_t bytes = 0;
        bool has_any = false;
        for_each_part(tag, [&](const RequestTag& part, std::size_t) {
            const broker::Replica* const leader = leader_of(e, part);
            const PartitionModel& partition = model_[PartitionId{part.partition}];
            const InfoLog& log = partition.log_of(e.node);
            if (leader == nullptr || partition.has_ended ||
                log[leader->raft().commit()].end_offset <= part.fetch_offset) {
                return;
            }
            has_any = true;
            for (LogIndex index = log.index_of(part.fetch_offset);
                 index <= leader->raft().commit() && bytes < tag.min_bytes; ++index) {
                bytes +=
                    index == LogIndex{} || log[index].control ? control : log[index].batch_bytes;
            }
        });
        return has_any ? std::max<std::int64_t>(bytes, 1) : 0;
    }

    std::vector<Waiting> waiting_{topics_.brokers()};  // by node - 1
};

}  // namespace brokersim
