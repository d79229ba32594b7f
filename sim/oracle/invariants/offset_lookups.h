// OffsetLookups: whether a client that looks up an offset is told the right one. Checks B17.
//
// The truth is the committed log and the timestamps that producers gave to its records. A leader
// may give its answer by any commit index that it had between the arrival of the request and the
// departure of the answer: the answer may have waited for a proof of leadership, for the disk, or
// for its turn in the connection. So a leader that was replaced without noticing is held to what it
// knew, and to no more.
//
// Beyond the damage budget a replica can have deleted records whose deletion is lost. What its
// snapshot covers is gone there, whatever the committed log says.
#pragma once

#include "sim/clients/record_times.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class OffsetLookups : Checker {
public:
    explicit OffsetLookups(const Evidence& evidence) : Checker{evidence}, times_{evidence.times} {}

    void on(const PartAnswered& e) {
        if (e.request.kind == RequestKind::list_offsets && e.request.timestamp_ms >= earliest) {
            require("B17.refused", e.error != broker::protocol::KafkaError::unsupported_version,
                    e.node, "refused a valid look-up in {} with {}", e.model.name,
                    broker::protocol::name_of(e.error));
        }
    }

    void on(const LookupAnswered& lookup) {
        const PartAnswered& e = lookup.part;
        const InfoLog& committed = e.model.committed;
        const broker::raft::Raft& leader = e.broker.replica(e.model.id)->raft();
        LogIndex const commit = leader.commit();
        if (commit == LogIndex{} || !e.log().agrees(committed, commit)) {
            return;  // a history that is not the committed one: the business of R6
        }
        LogIndex const first = first_commit(e, commit);
        LogIndex const last = std::max(first, commit);
        // Usually the log start has passed what is compacted, now and when the request arrived.
        std::int64_t const compacted = committed[leader.log().start()].end_offset;
        std::int64_t const earlier = committed[std::min(e.request.arrival_base, commit)].end_offset;
        Answer const given{lookup.answer.offset.value(), lookup.answer.timestamp_ms};
        std::optional<Answer> right;
        auto const is_right = [&](LogIndex index, std::int64_t start) {
            right = right_answer(e, index, start);
            return right.value_or(given) == given;
        };
        for (LogIndex index = first; index <= last; ++index) {
            // While the log start stays, the answer changes at most once; the watermark with every
            // batch.
            std::int64_t const start = committed[index].log_start;
            bool const may_differ =
                index == first || index == last || e.request.timestamp_ms == latest ||
                committed[index.previous()].log_start != committed[index.next()].log_start;
            if (may_differ &&
                ((compacted > committed[last].log_start && is_right(index, compacted)) ||
                 (earlier > start && is_right(index, earlier)) || is_right(index, start))) {
                check_epoch(lookup, first);
                return;
            }
        }
        require("B17", false, e.node,
                "was asked for the offset of {} at timestamp {} and returned {} (timestamp {}); "
                "right is {} (timestamp {})",
                e.model.name, e.request.timestamp_ms, given.offset, given.timestamp_ms,
                right.value_or(given).offset, right.value_or(given).timestamp_ms);
    }

private:
    static constexpr std::int64_t earliest = broker::protocol::timestamp_earliest;
    static constexpr std::int64_t latest = broker::protocol::timestamp_latest;

    struct Answer {
        std::int64_t offset = -1;
        std::int64_t timestamp_ms = -1;
        friend bool operator==(const Answer&, const Answer&) = default;
    };
    /// What producers said of a committed entry.
    struct Stamped {
        std::uint64_t chain = 0;                    // of the entry: else it is another one by now
        const RecordTimes::Batch* times = nullptr;  // control entries have none
        /// The largest timestamp of all entries up to this one; INT64_MAX if one is unknown.
        std::int64_t latest_so_far_ms = INT64_MIN;
    };

    /// The lowest commit index by which the leader may answer. It has committed in its own term,
    /// and knows what clients had been told before the request.
    [[nodiscard]] LogIndex first_commit(const PartAnswered& e, LogIndex commit) const {
        std::int64_t least = 0;
        for (Told const told : {e.shown(), e.acknowledged()}) {
            least = std::max(least, told.offset);
        }
        return std::max({LogIndex{1}, std::min(e.request.arrival_commit, commit),
                         e.model.committed.first_since(Term{static_cast<std::uint64_t>(e.since())}),
                         e.model.committed.index_of(least - 1)});
    }

    void check_epoch(const LookupAnswered& lookup, LogIndex first_commit) {
        const auto& [e, answer] = lookup;
        if (e.request.version < 4) {
            return;
        }
        LogIndex const index = e.model.committed.index_of(answer.offset.value());
        Term const appended_in = e.model.committed[index].term;
        bool const is_of_batch = e.request.timestamp_ms != latest && index != LogIndex{} &&
                                 std::cmp_equal(answer.leader_epoch, appended_in.value());
        // The start of an empty log is its end, too.
        bool const may_be_end =
            e.request.timestamp_ms == latest ||
            (e.request.timestamp_ms == earliest && (index == LogIndex{} || index > first_commit));
        bool const is_of_leader =
            may_be_end && e.since() <= answer.leader_epoch && answer.leader_epoch <= e.epoch;
        require(
            "B17.epoch",
            answer.offset < broker::Offset{} ? answer.leader_epoch == -1
                                             : is_of_batch || is_of_leader,
            e.node,
            "in epoch {} names epoch {} for offset {} of {}, which was appended in epoch {} (0: "
            "it holds no record)",
            e.epoch, answer.leader_epoch, answer.offset, e.model.name, appended_in);
    }

    /// Looks the answer up in the committed log up to `commit`, whose records begin at `start`.
    /// Returns nothing if a batch of unknown timestamps lies on the way to it.
    std::optional<Answer> right_answer(const PartAnswered& e, LogIndex commit, std::int64_t start) {
        const InfoLog& committed = e.model.committed;
        std::int64_t const asked_ms = e.request.timestamp_ms;
        if (asked_ms == earliest || asked_ms == latest) {
            return Answer{asked_ms == earliest ? start : committed[commit].end_offset};
        }
        const std::vector<Stamped>& stamped = read_times(e.model, commit);
        LogIndex const first = committed.index_of(start);
        auto const reached =
            std::ranges::lower_bound(stamped, asked_ms, {}, &Stamped::latest_so_far_ms);
        LogIndex const too_early{static_cast<std::uint64_t>(reached - stamped.begin())};
        for (LogIndex index = std::max(first, too_early.next());
             first != LogIndex{} && index <= commit; ++index) {
            const RecordTimes::Batch* const times = stamped[index.value() - 1].times;
            if (committed[index].control) {
                continue;
            }
            if (times == nullptr || times->empty()) {
                return std::nullopt;
            }
            std::int64_t offset = committed[index].end_offset - std::ssize(*times);
            for (std::int64_t const time_ms : *times) {
                if (offset++ >= start && time_ms >= asked_ms) {
                    return Answer{offset - 1, time_ms};
                }
            }
        }
        return Answer{};
    }

    /// Looks up the timestamps of entries that are new in the committed log.
    const std::vector<Stamped>& read_times(const PartitionModel& partition, LogIndex last) {
        std::vector<Stamped>& stamped = stamped_[partition.id.value()];
        while (!stamped.empty() &&
               partition.committed[LogIndex{stamped.size()}].chain != stamped.back().chain) {
            stamped.pop_back();
        }
        while (stamped.size() < last.value()) {
            const EntryInfo& entry = partition.committed[LogIndex{stamped.size() + 1}];
            Stamped next{entry.chain, nullptr,
                         stamped.empty() ? INT64_MIN : stamped.back().latest_so_far_ms};
            if (!entry.control) {
                next.times =
                    times_ == nullptr ? nullptr : times_->of(partition.id.value(), entry.batch_crc);
                next.latest_so_far_ms =
                    std::max(next.latest_so_far_ms,
                             next.times == nullptr ? INT64_MAX : std::ranges::max(*next.times));
            }
            stamped.push_back(next);
        }
        return stamped;
    }

    const RecordTimes* times_;
    std::vector<std::vector<Stamped>> stamped_{model_.partitions.size()};  // then by index - 1
};

}  // namespace brokersim
