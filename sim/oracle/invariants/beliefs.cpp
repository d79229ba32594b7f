// Roles, the node's own disk, its followers, and the commit index that follows from them.
#include "sim/oracle/invariants/beliefs.h"

#include <fmt/core.h>

#include <algorithm>
#include <variant>

namespace brokersim {
namespace {

namespace raft = broker::raft;

constexpr const char* role_names[] = {"a follower", "a pre-candidate", "a candidate", "the leader"};

[[gnu::always_inline]] inline Standing standing_of(const raft::Raft& raft) {
    const raft::Log& log = raft.log();
    return {log.start(),
            raft.commit(),
            raft.stable(),
            log.last_index(),
            log.last_term(),
            raft.term(),
            std::holds_alternative<raft::Candidate>(raft.role())};
}

}  // namespace

Beliefs::Beliefs(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      commit_before_own_sync_{tuning.raft.commit_before_own_sync},
      seen_{topics_} {}

[[gnu::flatten]] void Beliefs::on(const ReplicaHadInput& event) {
    const auto& [node, replica] = event;
    if (!replica.serving() || logs_.has_ended(replica.partition())) {
        return;
    }
    const raft::Raft& raft = replica.raft();
    Seen& seen = seen_.at(node, replica.partition());
    check_order(node, replica);
    violations_.checked(Rule::r19);
    if (!seen.has_role_of(raft)) {
        check_role(node, replica, seen);
    }
    if (raft.stable() != seen.stable) {
        check_stable(node, replica, seen);
    }
    if (!raft.is_leader()) {
        seen.match.clear();
    } else if (!seen.has_progress_of(node, raft)) {
        check_matches(node, replica, seen);
        check_commit(node, replica);
        check_membership(node, replica);
    }
}

inline bool Beliefs::Seen::has_role_of(const raft::Raft& raft) const {
    return role == raft.role().index() && term == raft.term() && vote == raft.ballot().vote() &&
           leader != broker::BrokerId{} && leader == raft.leader();
}

inline bool Beliefs::Seen::has_progress_of(std::uint32_t node, const raft::Raft& raft) const {
    // The leader counts itself by its stable index.
    return !match.empty() && commit == raft.commit() && match[node - 1] == raft.stable() &&
           std::ranges::all_of(std::get<raft::Leader>(raft.role()).peers(), [&](const auto& peer) {
               return match[peer.member.id.value() - 1] == peer.progress.match();
           });
}

const char* disorder(const Standing& of) {
    if (of.last_term > of.term || (of.candidate && of.last_term == of.term)) {
        return "R14";
    }
    bool const ordered = of.start <= of.commit && of.commit <= of.last && of.stable <= of.last;
    return ordered ? nullptr : "R15";
}

[[gnu::always_inline]] inline void Beliefs::check_order(std::uint32_t node,
                                                        const broker::Replica& replica) {
    violations_.checked(Rule::r14);
    violations_.checked(Rule::r15);
    if (const char* const id = disorder(standing_of(replica.raft()))) {
        violations_.add(id, node, [this, node, &replica] {
            Standing const now = standing_of(replica.raft());
            return fmt::format(
                "n{} in term {} of {}: snapshot at {}, committed {}, stable {}, log to {} of term "
                "{}{}",
                node, now.term.value(), topics_.label(replica.partition()), now.start.value(),
                now.commit.value(), now.stable.value(), now.last.value(), now.last_term.value(),
                now.candidate ? ", a candidate" : "");
        });
    }
}

[[gnu::noinline]] void Beliefs::check_role(std::uint32_t node, const broker::Replica& replica,
                                           Seen& seen) {
    const raft::Raft& raft = replica.raft();
    std::size_t const before = seen.role;
    std::size_t const now = raft.role().index();
    constexpr std::size_t follower = 0;
    constexpr std::size_t pre_candidate = 1;
    constexpr std::size_t candidate = 2;
    constexpr std::size_t leader = 3;
    static_assert(std::is_same_v<std::variant_alternative_t<leader, raft::Role>, raft::Leader>);
    if ((before == leader && (now == candidate || now == pre_candidate)) ||
        (now == leader && before == follower)) {
        violations_.add("R19.role", node, [&] {
            return fmt::format("n{} was {} of {} in term {} and then became {} in term {}", node,
                               role_names[before], topics_.label(replica.partition()),
                               seen.term.value(), role_names[now], raft.term().value());
        });
    }
    if (now != before && (now == candidate || now == pre_candidate)) {
        broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
        const InfoLog& memory = logs_.memory(node, replica.partition());
        LogIndex const changed = memory.configuration_index(memory.last_index());
        violations_.checked(Rule::r26);
        if (!raft.configuration().contains(self) && changed <= raft.anchor()) {
            violations_.add("R26.outsider", node, [&] {
                return fmt::format("n{} campaigns for {}, though it knows that it was removed",
                                   node, topics_.label(replica.partition()));
            });
        }
    }
    seen.role = now;
    broker::BrokerId const led_by = raft.leader();
    if (led_by == broker::BrokerId{} && raft.next_deadline() == Time::never()) {
        check_passive(node, replica);
    }
    broker::BrokerId const vote = raft.ballot().vote();
    if (seen.term != raft.term()) {
        seen.term = raft.term();
        seen.leader = led_by;
        seen.vote = vote;
        return;
    }
    auto const changed = [](broker::BrokerId from, broker::BrokerId to) {
        return from != broker::BrokerId{} && to != broker::BrokerId{} && from != to;
    };
    if (changed(seen.leader, led_by) || changed(seen.vote, vote)) {
        violations_.add("R19.vote", node, [&] {
            bool const of_vote = changed(seen.vote, vote);
            return fmt::format("n{} changed its {} in term {} of {} from n{} to n{}", node,
                               of_vote ? "vote" : "leader", raft.term().value(),
                               topics_.label(replica.partition()),
                               (of_vote ? seen.vote : seen.leader).value(),
                               (of_vote ? vote : led_by).value());
        });
    }
    seen.leader = led_by == broker::BrokerId{} ? seen.leader : led_by;
    seen.vote = vote == broker::BrokerId{} ? seen.vote : vote;
}

void Beliefs::check_passive(std::uint32_t node, const broker::Replica& replica) {
    const raft::Raft& raft = replica.raft();
    broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    const InfoLog& memory = logs_.memory(node, replica.partition());
    LogIndex const changed = memory.configuration_index(memory.last_index());
    // Until its removal is permanent, a voter may hold the only log that can win (thesis 4.2.2).
    const raft::Configuration* const former =
        changed > raft.anchor() ? memory.configuration_at(changed.previous()) : nullptr;
    bool const is_needed =
        raft.configuration().is_voter(self) || (former != nullptr && former->is_voter(self));
    violations_.checked(Rule::r26);
    // The rules for progress believe Election::is_fenced(), so this one must not.
    bool const is_fenced =
        logs_.was_forced(replica.partition(), raft.log().last_term(), raft.term());
    if (is_needed && raft.ballot().can_vote() && !is_fenced) {
        violations_.add("R26.passive", node, [&] {
            return fmt::format(
                "n{} knows no leader of {} and will never campaign, though it may still be a voter",
                node, topics_.label(replica.partition()));
        });
    }
}

void Beliefs::check_stable(std::uint32_t node, const broker::Replica& replica, Seen& seen) {
    LogIndex const stable = replica.raft().stable();

    seen.stable = stable;
    if (stable <= replica.raft().log().start()) {
        return;  // it is of a snapshot, which the log itself proves
    }
    const EntryInfo* const own = logs_.memory(node, replica.partition()).at(stable);
    violations_.checked(Rule::r25);
    if (own == nullptr || !truth_.stored_log(node, replica.partition()).holds(stable, own->chain)) {
        violations_.about(replica.partition(), stable).add("R25", node, [&] {
            return fmt::format(
                "n{} counts index {} of {} as stable; stored on its disk is a log "
                "to {}{}",
                node, stable.value(), topics_.label(replica.partition()),
                truth_.stored_log(node, replica.partition()).last_index().value(),
                own == nullptr ? "" : " or with another entry there");
        });
    }
}

void Beliefs::check_matches(std::uint32_t node, const broker::Replica& replica, Seen& seen) {
    const raft::Raft& raft = replica.raft();
    PartitionId const partition = replica.partition();

    seen.commit = raft.commit();
    seen.match.resize(topics_.brokers());
    seen.match[node - 1] = raft.stable();
    for (const raft::Peer& peer : std::get<raft::Leader>(raft.role()).peers()) {
        std::uint32_t const follower = peer.member.id.value();
        LogIndex const match = peer.progress.match();
        LogIndex& last = seen.match[follower - 1];

        bool const rose = match > last;
        last = match;
        if (!rose || truth_.term_of(peer.member, partition) > raft.term()) {
            continue;
        }
        const EntryInfo* const own = logs_.memory(node, partition).at(match);
        violations_.checked(Rule::r12);
        if (own == nullptr || !losses_.was_stored_by(peer.member, partition, match, own->chain)) {
            violations_.about(partition, match).add("R12", node, [&] {
                if (truth_.disk_of(follower) != peer.member.disk) {
                    return fmt::format(
                        "n{} leads {} in term {} and counts index {} for the former disk of n{}, "
                        "which never stored it",
                        node, topics_.label(partition), raft.term().value(), match.value(),
                        follower);
                }
                return fmt::format(
                    "n{} leads {} in term {} and counts index {} of n{}, whose disk has a log to "
                    "{}{}",
                    node, topics_.label(partition), raft.term().value(), match.value(), follower,
                    truth_.stored_log(follower, partition).last_index().value(),
                    own == nullptr ? "" : " or another entry there");
            });
        }
    }
}

void Beliefs::check_commit(std::uint32_t node, const broker::Replica& replica) {
    const raft::Raft& raft = replica.raft();
    const auto& leader = std::get<raft::Leader>(raft.role());
    auto const reached = [&](const broker::Member& member) {
        auto const at = std::ranges::find(leader.peers(), member, &raft::Peer::member);
        if (at != leader.peers().end()) {
            return at->progress.match();  // also for the voter that the node was on a former disk
        }
        return member.id.value() == node ? raft.stable() : LogIndex{};
    };
    // The first uncommitted entry of the leader's own term: no quorum may have it.
    LogIndex const next = std::max(raft.commit().next(), leader.replication().first_own());
    violations_.checked(Rule::r20);
    bool const held_back = !commit_before_own_sync_ && raft.stable() < next;
    if (held_back || !raft.configuration().is_quorum(
                         [&](const broker::Member& member) { return reached(member) >= next; })) {
        return;
    }
    violations_.about(replica.partition(), next).add("R20", node, [&] {
        return fmt::format("n{} leads {} in term {} with commit index {}; a quorum has matched {}",
                           node, topics_.label(replica.partition()), raft.term().value(),
                           raft.commit().value(), next.value());
    });
}

void Beliefs::check_membership(std::uint32_t node, const broker::Replica& replica) {
    // A leader that a change removes leads until that change is committed permanently (thesis
    // 4.2.2). R21 checks that it uses the last configuration of its log.
    const raft::Raft& raft = replica.raft();
    const raft::Configuration& members = raft.configuration();
    broker::Member const self{broker::BrokerId{node}, truth_.disk_of(node)};
    violations_.checked(Rule::r26);
    if ((!members.joint() && members.is_voter(self)) || !raft.leadership().has_own_commit()) {
        return;
    }
    const InfoLog& memory = logs_.memory(node, replica.partition());
    LogIndex const changed = memory.configuration_index(memory.last_index());
    if (changed > raft.anchor()) {
        return;
    }
    if (members.joint()) {
        violations_.add("R21.joint", node, [&] {
            return fmt::format(
                "n{} leads {} and does not leave the joint configuration at {}, which is committed",
                node, topics_.label(replica.partition()), changed.value());
        });
    } else {
        violations_.add("R26.removed", node, [&] {
            return fmt::format(
                "n{} still leads {} in term {}, though the members at {} are committed without it",
                node, topics_.label(replica.partition()), raft.term().value(), changed.value());
        });
    }
}

void Beliefs::on(const ProcessEnded& event) {
    seen_.reset(event.node);
}

}  // namespace brokersim
