// Predicts from logs and votes whether any replica can win an election without an operator.
#include "sim/world/lost_majority.h"

#include "sim/oracle/model/quorum.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

/// Whether the log of `a` is more up-to-date than that of `b` (Raft paper, 5.4.1).
bool is_more_advanced(const broker::raft::Raft& a, const broker::raft::Raft& b) {
    return std::pair{a.log().last_term(), a.log().last_index()} >
           std::pair{b.log().last_term(), b.log().last_index()};
}

bool can_win(const broker::raft::Raft& candidate, const Hosts& hosts,
             broker::PartitionId partition) {
    auto const grants = [&](const broker::Member& voter) {
        const Host& host = hosts[voter.id.value() - 1];
        const broker::Replica* const replica = host.serving(partition);
        // A broker without a replica creates one for the vote request, and grants the vote.
        return host.disk_uuid == voter.disk &&
               (replica == nullptr || (replica->raft().ballot().can_vote() &&
                                       !is_more_advanced(replica->raft(), candidate)));
    };
    return candidate.is_electable() && has_quorum(candidate.configuration(), grants);
}

/// Whether the log holds every entry that a replica knows to be committed. Once the majority is
/// lost, a later last term does not prove this (Raft paper, figure 8).
bool holds_all_commits(const broker::raft::Log& log, const Hosts& hosts,
                       broker::PartitionId partition) {
    return std::ranges::all_of(hosts, [&](const Host& host) {
        const broker::Replica* const other = host.serving(partition);
        if (other == nullptr) {
            return true;
        }
        broker::LogIndex const anchor = other->raft().anchor();
        return anchor < log.start() || log.matches(anchor, other->raft().log().term_at(anchor));
    });
}

}  // namespace

std::optional<ForcedOrder> choose_forced_leader(const Hosts& hosts, broker::PartitionId partition,
                                                broker::Term highest_led) {
    auto const raft_of = [partition](const Host& host) -> const broker::raft::Raft& {
        return host.serving(partition)->raft();
    };
    const Host* furthest = nullptr;
    broker::Term highest_term;
    for (const Host& host : hosts) {
        if (!host.up() || !host.node()->serving() || host.inbox.pauses.any()) {
            return std::nullopt;
        }
        if (host.serving(partition) == nullptr) {
            continue;
        }
        if (raft_of(host).is_leader() || can_win(raft_of(host), hosts, partition)) {
            return std::nullopt;
        }
        highest_term = std::max(highest_term, raft_of(host).term());
        // A replica that is still in term 0 is no candidate, because brokerd does not force such a
        // replica to lead.
        bool const is_new = raft_of(host).term() == broker::Term{};
        if (!is_new && holds_all_commits(raft_of(host).log(), hosts, partition) &&
            (furthest == nullptr || is_more_advanced(raft_of(host), raft_of(*furthest)))) {
            furthest = &host;
        }
    }
    if (furthest == nullptr ||
        broker::raft::forced_term(highest_term, broker::BrokerId{furthest->number}) < highest_led) {
        return std::nullopt;
    }
    return ForcedOrder{furthest->index(), highest_term};
}

}  // namespace brokersim
