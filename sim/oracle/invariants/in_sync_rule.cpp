// Replicas in sync, by what they confirmed.
#include "sim/oracle/invariants/in_sync_rule.h"

#include "sim/oracle/search_from_end.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::Member;

namespace {

/// A leader counts by its log of up to two quorum checks ago. Each comes a period after the one
/// before it, and late by another period at most: by half a one for a jump of the clock, and by as
/// much for a timer.
constexpr std::int64_t periods_late = 4;

}  // namespace

InSyncRule::InSyncRule(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      period_{tuning.raft.election_timeout},
      demands_copies_{std::any_of(topics_.topics().begin(), topics_.topics().end(),
                                  [](const auto& topic) { return topic.min_insync_replicas > 1; })},
      leaderships_{topics_} {}

void InSyncRule::follow(Leadership& leadership, const broker::Replica& leader, Time now) const {
    if (leadership.term != leader.raft().term()) {
        leadership = Leadership{};
        leadership.term = leader.raft().term();
    }
    // The clock of a leader may stand still and then jump. Its quorum checks were late by as much,
    // but what followers have confirmed still counts.
    if (now > leadership.seen + period_ / 2) {
        leadership.ends.clear();
    }
    leadership.seen = now;
    broker::Fifo<End>& ends = leadership.ends;
    LogIndex const end = leader.raft().log().last_index();
    if (ends.empty() || ends.back().index < end) {
        ends.push_back(End{now, end});
    }
    while (ends.size() > 1 && ends[1].since + period_ * periods_late <= now) {
        ends.pop_front();
    }
}

void InSyncRule::count(std::uint32_t node, Leadership& leadership, const broker::Replica& leader,
                       Time now) {
    auto const [since, end] = leadership.ends.front();
    Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    bool const is_known =
        since + period_ * periods_late <= now;  // the leader has led for long enough
    std::uint32_t in_sync = 0;
    for (const Member& voter : leader.raft().configuration().voters) {
        if (voter == self) {
            ++in_sync;
            continue;
        }
        Follower& follower = row_of(leadership.followers, voter);
        bool const has_end = follower.ever_confirmed >= end;
        in_sync += has_end ? 1 : 0;
        if (has_end || !is_known) {
            follower.out_since.reset();
        } else if (!follower.out_since) {
            follower.out_since = violations_.now();
            follower.told_at = now;
        } else if (now - follower.told_at > period_ * periods_late) {
            report_untold(node, leader.partition(), follower);
        }
    }
    if (!is_known || in_sync >= topics_.topic_of(leader.partition()).min_insync_replicas) {
        leadership.few_since.reset();
    } else if (!leadership.few_since) {
        leadership.few_since = violations_.now();
    }
}

void InSyncRule::on(const AnyReplyHandled& event) {
    const auto& [node, leader, reply, now] = event;
    Leadership& leadership = leaderships_.at(node, leader.partition());
    follow(leadership, leader, now);
    Member const from{reply.from, reply.from_disk};
    Follower& follower = row_of(leadership.followers, from);
    if (reply.reject) {
        follower.forget();  // it may have lost what it confirmed
    } else {
        follower.ever_confirmed = std::max(follower.ever_confirmed, reply.index);
    }
    bool const confirms = reply.kind == MessageKind::append_reply && !reply.reject;
    follower.still_confirmed =
        confirms ? std::max(follower.still_confirmed, reply.index) : follower.still_confirmed;
    if ((confirms || reply.kind == MessageKind::heartbeat_reply) && !leader.records().ending() &&
        !logs_.has_ended(leader.partition()) &&
        broker::raft::is_among(leader.raft().configuration().voters, from) &&
        is_recent(leadership, follower.still_confirmed, now)) {
        follower.in_since = now < follower.in_until ? follower.in_since : violations_.now();
        follower.in_until = now + period_ / 2;
        check_counted(node, leadership, leader, follower, now);
    }
    count(node, leadership, leader, now);
}

bool InSyncRule::is_recent(const Leadership& leadership, LogIndex index, Time now) const {
    auto const later = partition_point_from_end(leadership.ends,
                                                [&](const End& end) { return end.index <= index; });
    return later != leadership.ends.begin() &&
           (later == leadership.ends.end() || later->since + period_ / 2 > now);
}

void InSyncRule::check_counted(std::uint32_t node, const Leadership& leadership,
                               const broker::Replica& leader, const Follower& follower, Time now) {
    const broker::raft::Raft& raft = leader.raft();
    violations_.checked(Rule::b19);
    if (raft.leadership().standing_of(follower.member) != broker::raft::Standing::in_sync) {
        const auto& peers = std::get<broker::raft::Leader>(raft.role()).peers();
        bool const lags = std::ranges::any_of(peers, [&](const auto& peer) {
            return peer.member == follower.member &&
                   peer.progress.match() < follower.still_confirmed;
        });
        report_omitted(
            node, leader.partition(), follower,
            lags ? Mechanism::confirmation_not_recorded : Mechanism::follower_not_counted,
            "does not count it");
    } else if (demands_copies_) {
        bool const votes = broker::raft::is_among(raft.configuration().voters,
                                                  {broker::BrokerId{node}, truth_.disk_of(node)});
        auto const others = std::ranges::count_if(
            leadership.followers, [now](const Follower& each) { return now < each.in_until; });
        if (raft.leadership().voters_in_sync() <
            static_cast<std::size_t>(others) + (votes ? 1 : 0)) {
            report_omitted(node, leader.partition(), follower, Mechanism::follower_not_counted,
                           "counts fewer replicas");
        }
    }
}

void InSyncRule::report_omitted(std::uint32_t node, PartitionId partition, const Follower& follower,
                                Mechanism mechanism, const char* how) {
    violations_.by({mechanism}).add("B19.omitted", node, [&] {
        return fmt::format(
            "n{} is in sync for {} and has confirmed entry {}, but its leader n{} {}",
            follower.member.id.value(), topics_.label(partition), follower.still_confirmed.value(),
            node, how);
    });
}

void InSyncRule::report_untold(std::uint32_t node, PartitionId partition,
                               const Follower& follower) {
    violations_.add("B19.untold", node, [&] {
        return fmt::format("n{} leads {} and does not tell other brokers that n{} is out of sync",
                           node, topics_.label(partition), follower.member.id.value());
    });
}

void InSyncRule::on(const LeaderAppended& event) {
    const auto& [node, leader, fact, now] = event;
    Leadership& leadership = leaderships_.at(node, leader.partition());
    follow(leadership, leader, now);
    for (Follower& follower : leadership.followers) {
        if (!broker::raft::is_among(leader.raft().configuration().voters, follower.member)) {
            follower.forget();
            follower.out_since.reset();
        }
    }
    count(node, leadership, leader, now);
}

void InSyncRule::on(const FateSettled& event) {
    if (demands_copies_ && event.fact.fate != broker::Fate::not_appended) {
        admitted_.insert(event.fact.number);
    }
}

void InSyncRule::on(const ProduceAnswered& event) {
    const auto& [node, tag] = event;
    bool const admitted = admitted_.erase(tag.attempt) != 0;
    std::uint32_t const demanded = topics_.topic_of(PartitionId{tag.partition}).min_insync_replicas;
    if (tag.acks == 1 || demanded <= 1) {
        return;
    }
    violations_.checked(Rule::b19);
    const Leadership& leadership = leaderships_.at(node, PartitionId{tag.partition});
    if (admitted && leadership.few_since && tag.arrived_at > *leadership.few_since &&
        tag.arrival_epoch == static_cast<std::int64_t>(leadership.term.value())) {
        violations_.add("B19", node, [&] {
            return fmt::format(
                "n{} admitted a batch for {} (acks=all) while fewer replicas were in sync than "
                "min_insync_replicas demands ({})",
                node, topics_.label(PartitionId{tag.partition}), demanded);
        });
    }
}

bool InSyncRule::must_be_named(const Leadership& leadership, const Follower& follower, Time now) {
    return now < follower.in_until && std::ranges::count(
                                          leadership.followers, follower.member.id,
                                          [](const Follower& each) { return each.member.id; }) == 1;
}

void InSyncRule::on(const SyncNoticeSent& event) {
    const auto& [node, notice, now] = event;
    violations_.checked(Rule::b19);
    if (notice.partition.value() >= topics_.partitions().size()) {
        violations_.add("B19.sender", node, [&] {
            return fmt::format("n{} tells other brokers of partition {}, which does not exist",
                               node, notice.partition.value());
        });
        return;
    }
    Leadership& leadership = leaderships_.at(node, notice.partition);
    if (leadership.term != notice.term) {
        violations_.add("B19.sender", node, [&] {
            return fmt::format(
                "n{} tells other brokers which replicas of {} are in sync in term {}, "
                "which it does not lead",
                node, topics_.label(notice.partition), notice.term.value());
        });
        return;
    }
    for (Follower& follower : leadership.followers) {
        if (std::ranges::count(notice.voters, follower.member.id) == 0) {
            continue;
        }
        follower.told_at = now;
        if (must_be_named(leadership, follower, now)) {
            report_omitted(node, notice.partition, follower, Mechanism::follower_not_announced,
                           "tells other brokers the opposite");
        }
    }
}

void InSyncRule::on(const MetadataAnswered& event) {
    const auto& [node, broker, tag, answer, topic, named, partition, now] = event;
    const broker::Replica* const replica = partition ? broker.replica(*partition) : nullptr;
    if (replica == nullptr || !replica->leads() || replica->records().ending()) {
        return;
    }
    const broker::Replica& leader = *replica;
    check_named(node, tag, leader, named);
    const Leadership& leadership = leaderships_.at(node, leader.partition());
    if (leadership.term != leader.raft().term() ||
        named.leader_id != static_cast<std::int32_t>(node)) {
        return;
    }
    for (const Follower& follower : leadership.followers) {
        auto const id = static_cast<std::int32_t>(follower.member.id.value());
        if (follower.in_since < tag.arrived_at && must_be_named(leadership, follower, now) &&
            std::ranges::count(named.isr_nodes, id) == 0) {
            report_omitted(node, leader.partition(), follower, Mechanism::follower_not_announced,
                           "does not name it to a client");
        }
    }
}

void InSyncRule::check_named(std::uint32_t node, const RequestTag& tag,
                             const broker::Replica& leader,
                             const broker::protocol::MetadataPartition& named) {
    Leadership& leadership = leaderships_.at(node, leader.partition());
    violations_.checked(Rule::b19);
    if (leadership.term != leader.raft().term()) {
        return;
    }
    std::vector<Member> const& voters = leader.raft().configuration().voters;
    for (std::int32_t const id : named.isr_nodes) {
        // One with a new disk may be a voter twice. The answer may have waited for its turn since
        // the request arrived.
        bool is_voter = false;
        bool is_in_sync = false;
        Time out_since;
        for (const Member& voter : voters) {
            std::optional<Time> const since = row_of(leadership.followers, voter).out_since;
            bool const is_it = static_cast<std::int32_t>(voter.id.value()) == id;
            is_voter = is_voter || is_it;
            is_in_sync = is_in_sync || (is_it && (!since || *since >= tag.arrived_at));
            out_since = is_it ? since.value_or(out_since) : out_since;
        }
        if (is_voter && !is_in_sync) {
            violations_.add("B19.named", node, [&] {
                return fmt::format(
                    "n{} leads {} and names n{} as in sync, whose lag passed the limit {} ms ago",
                    node, topics_.label(leader.partition()), id,
                    (violations_.now() - out_since).nanoseconds() / 1'000'000);
            });
        }
    }
}

void InSyncRule::on(const TimerOverdue& event) {
    const auto& [node, by] = event;
    if (by <= period_ / 2) {
        return;  // periods_late includes that much
    }
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        leaderships_.at(node, info.id).ends.clear();
    }
}

void InSyncRule::on(const ProcessEnded& event) {
    leaderships_.reset(event.node);
}

}  // namespace brokersim
