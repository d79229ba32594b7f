// InSyncRule: whether a leader knows which replicas are in sync. Checks B19.
//
//   B19          it admits a batch while too few are
//   B19.named    it names one to clients that is not
//   B19.omitted  it does not count one that is, or omits it for clients or other brokers
//   B19.sender   a broker sends a notice about them for a term that it does not lead
//   B19.untold   a leader does not tell the other brokers of a voter that is not
//
// A replica is in sync if it answers and lags by no more than about one period, which is an
// election timeout. The rule brackets that by the confirmations that reach the leader, and leaves
// the rest to the broker. A voter may be in sync while its lag is within the budget. It must be for
// the next half period if it answers and has confirmed what the leader had half a period ago.
#pragma once

#include "broker_core/base/fifo.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/search_from_end.h"

#include <set>

namespace brokersim {

class InSyncRule : Checker {
public:
    using Checker::Checker;

    void on(const AnyReplyHandled& e) {
        Leadership& leadership = follow(e);
        Follower& follower = row_of(leadership.followers, e.from());
        bool const confirms = e.reply.kind == MessageKind::append_reply && !e.reply.reject;
        if (e.reply.reject) {
            follower.forget();  // it may have lost what it confirmed
        } else {
            follower.ever_confirmed = std::max(follower.ever_confirmed, e.reply.index);
        }
        if (confirms) {
            follower.still_confirmed = std::max(follower.still_confirmed, e.reply.index);
        }
        if ((confirms || e.reply.kind == MessageKind::heartbeat_reply) && votes(e, e.from()) &&
            !e.replica.records().ending() &&
            is_recent(leadership, follower.still_confirmed, e.now)) {
            follower.in_since = e.now < follower.in_until ? follower.in_since : violations_.now();
            follower.in_until = e.now + period_ / 2;
            check_counted(e, leadership, follower);
        }
        count(e, leadership);
    }

    void on(const LeaderAppended& e) {
        Leadership& leadership = follow(e);
        for (Follower& follower : leadership.followers) {
            if (!votes(e, follower.member)) {
                follower.forget();
                follower.out_since = Time::never();
            }
        }
        count(e, leadership);
    }

    void on(const AttemptReported& e) {
        if (demands_copies_ && e.fact.kind == broker::FactKind::fate &&
            e.fact.fate != broker::Fate::not_appended) {
            admitted_.insert(e.fact.number);
        }
    }

    void on(const ProduceAnswered& answered) {
        const PartAnswered& e = answered.part;
        bool const admitted = admitted_.erase(e.request.attempt) != 0;
        std::uint32_t const demanded = topics_.topic_of(e.model.id).min_insync_replicas;
        const Leadership& leadership = leaderships_[e];
        if (admitted && e.request.acks != 1 && demanded > 1 && !e.model.has_ended) {
            require("B19",
                    e.request.arrived_at <= leadership.few_since ||
                        std::cmp_not_equal(e.request.arrival_epoch, leadership.term.value()),
                    e.node,
                    "admitted a batch for {} (acks=all) while fewer replicas were in sync than "
                    "min_insync_replicas demands ({})",
                    e.model.name, demanded);
        }
    }

    void on(const SyncNoticeSent& e) {
        PartitionId const id = e.notice.partition;
        if (!require("B19.sender", id.value() < model_.partitions.size(), e.node,
                     "tells other brokers of partition {}, which does not exist", id) ||
            model_[id].has_ended) {
            return;
        }
        Leadership& leadership = leaderships_.at(e.node, id);
        if (!require("B19.sender", leadership.term == e.notice.term, e.node,
                     "tells other brokers which replicas of {} are in sync in term {}, which it "
                     "does not lead",
                     model_[id].name, e.notice.term)) {
            return;
        }
        for (Follower& follower : leadership.followers) {
            if (std::ranges::count(e.notice.voters, follower.member.id) > 0) {
                follower.told_at = e.now;
                require_counted({e.node, model_[id], e.now}, follower,
                                !must_be_named(leadership, follower, e.now),
                                "tells other brokers the opposite");
            }
        }
    }

    void on(const MetadataAnswered& e) {
        const broker::Replica* const replica =
            e.model == nullptr || e.model->has_ended ? nullptr : e.broker.replica(e.model->id);
        if (replica == nullptr || !replica->leads() || replica->records().ending()) {
            return;
        }
        AtReplica const at{{e.node, *e.model, e.now}, e.broker, *replica};
        Leadership& leadership = leaderships_[at];
        if (leadership.term != at.raft().term()) {
            return;
        }
        for (std::int32_t const id : e.named.isr_nodes) {
            check_named(at, leadership, id, e.request.arrived_at);
        }
        for (const Follower& follower : leadership.followers) {
            auto const id = static_cast<std::int32_t>(follower.member.id.value());
            if (std::cmp_equal(e.named.leader_id, e.node) &&
                follower.in_since < e.request.arrived_at &&
                must_be_named(leadership, follower, e.now)) {
                require_counted(at, follower, std::ranges::count(e.named.isr_nodes, id) > 0,
                                "does not name it to a client");
            }
        }
    }

    void on(const StepBegan& e) {
        if (e.timer_overdue > period_ / 2) {  // late_ includes that much
            for (const PartitionModel& partition : model_.partitions) {
                leaderships_.at(e.node, partition.id).ends.clear();
            }
        }
    }
    void on(const ProcessEnded& e) { leaderships_.reset(e.node); }

private:
    struct Follower {
        broker::Member member;
        LogIndex ever_confirmed = {};  // to this leader: it may count as in sync by this
        /// Since it last rejected an append and since it votes: it must count as in sync by this.
        LogIndex still_confirmed = {};
        Time out_since = Time::never();  // in virtual time: it is a voter and not in sync
        Time told_at = {};   // the last notice of that, or out_since, by the leader's clock
        Time in_since = {};  // in virtual time: it must be in sync without a break
        Time in_until = {};  // .. before this time, by the leader's clock

        void forget() {
            still_confirmed = LogIndex{};
            in_until = Time{};
        }
    };
    struct End {
        Time since;
        LogIndex index;
    };
    /// Of one replica while it leads a term.
    struct Leadership {
        Term term;
        std::vector<Follower> followers = {};
        broker::Fifo<End> ends = {};  // of its log; the first one is old enough
        Time seen = {};
        Time few_since = Time::never();  // in virtual time: too few replicas are in sync
    };

    static bool votes(const AtReplica& e, const broker::Member& member) {
        return broker::raft::is_among(e.raft().configuration().voters, member);
    }

    /// Notes the end of the leader's log.
    Leadership& follow(const AtReplica& e) {
        Leadership& leadership = leaderships_[e];
        if (leadership.term != e.raft().term()) {
            leadership = Leadership{e.raft().term()};
        }
        broker::Fifo<End>& ends = leadership.ends;
        // The clock of a leader may stand still and then jump. Its quorum checks were late by as
        // much, but what followers have confirmed still counts.
        if (e.now > std::exchange(leadership.seen, e.now) + period_ / 2) {
            ends.clear();
        }
        if (ends.empty() || ends.back().index < e.log().last_index()) {
            ends.push_back(End{e.now, e.log().last_index()});
        }
        while (ends.size() > 1 && ends[1].since + late_ <= e.now) {
            ends.pop_front();
        }
        return leadership;
    }

    /// Finds the voters that cannot be in sync.
    void count(const AtReplica& e, Leadership& leadership) {
        End const old = leadership.ends.front();
        bool const is_known = old.since + late_ <= e.now;  // the leader has led for long enough
        std::uint32_t in_sync = 0;
        for (const broker::Member& voter : e.raft().configuration().voters) {
            if (voter == member(e.node)) {
                ++in_sync;
                continue;
            }
            Follower& follower = row_of(leadership.followers, voter);
            if (follower.ever_confirmed >= old.index || !is_known) {
                ++in_sync;
                follower.out_since = Time::never();
            } else if (follower.out_since == Time::never()) {
                follower.out_since = violations_.now();
                follower.told_at = e.now;
            } else {
                require("B19.untold", e.now - follower.told_at <= late_, e.node,
                        "leads {} and does not tell other brokers that {} is out of sync",
                        e.model.name, voter.id);
            }
        }
        bool const are_few = demands_copies_ && is_known &&
                             in_sync < topics_.topic_of(e.model.id).min_insync_replicas;
        leadership.few_since =
            are_few ? std::min(leadership.few_since, violations_.now()) : Time::never();
    }

    /// Whether the log reached no further than `index` half a period ago.
    [[nodiscard]] bool is_recent(const Leadership& leadership, LogIndex index, Time now) const {
        auto const later = partition_point_from_end(
            leadership.ends, [&](const End& end) { return end.index <= index; });
        return later != leadership.ends.begin() &&
               (later == leadership.ends.end() || later->since + period_ / 2 > now);
    }

    /// Whether the broker is a voter on one disk only, and must be in sync.
    static bool must_be_named(const Leadership& leadership, const Follower& follower, Time now) {
        auto const id_of = [](const Follower& each) { return each.member.id; };
        return now < follower.in_until &&
               std::ranges::count(leadership.followers, follower.member.id, id_of) == 1;
    }

    bool require_counted(const AtPartition& e, const Follower& follower, bool holds,
                         const char* how) {
        return require("B19.omitted", holds, e.node,
                       "leads {}, where {} is in sync and has confirmed entry {}, but {}",
                       e.model.name, follower.member.id, follower.still_confirmed, how);
    }

    void check_counted(const AtReplica& e, const Leadership& leadership, const Follower& follower) {
        auto const& view = e.raft().leadership();
        if (require_counted(e, follower,
                            view.standing_of(follower.member) == broker::raft::Standing::in_sync,
                            "does not count it") &&
            demands_copies_) {
            auto const others = std::ranges::count_if(
                leadership.followers, [&](const Follower& each) { return e.now < each.in_until; });
            require_counted(e, follower,
                            std::cmp_greater_equal(view.voters_in_sync(),
                                                   others + (votes(e, member(e.node)) ? 1 : 0)),
                            "counts fewer replicas");
        }
    }

    /// A broker with a new disk may be a voter twice. The answer may have waited for its turn.
    void check_named(const AtReplica& e, Leadership& leadership, std::int32_t id, Time asked_at) {
        std::optional<Time> out_since;
        for (const broker::Member& voter : e.raft().configuration().voters) {
            if (std::cmp_equal(voter.id.value(), id)) {
                out_since = std::max(out_since.value_or(Time{}),
                                     row_of(leadership.followers, voter).out_since);
            }
        }
        if (out_since < asked_at && out_since) {
            require("B19.named", false, e.node,
                    "leads {} and names n{} as in sync, whose lag passed the limit {} ago",
                    e.model.name, id, violations_.now() - *out_since);
        }
    }

    Duration period_ = tuning_.raft.election_timeout;
    Duration late_ = budgets::lag_in_sync(tuning_);
    bool demands_copies_ = std::ranges::any_of(
        topics_.topics(), [](const auto& topic) { return topic.min_insync_replicas > 1; });
    PerReplica<Leadership> leaderships_{topics_};
    std::set<std::uint64_t> admitted_;  // attempts without an answer; by broker::attempt_number()
};

}  // namespace brokersim
