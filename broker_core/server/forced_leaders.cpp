// Decides whether an order applies; raft::Raft::force_members carries it out.
#include "broker_core/server/forced_leaders.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

namespace broker::server {
namespace {

std::optional<Term> parse_term(std::string_view text) {
    // The forced term must fit into a leader epoch of 31 bits, with room for elections.
    constexpr std::uint64_t term_max = (1U << 31U) - (1U << 21U);
    std::uint64_t term = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), term);
    if (error != std::errc{} || end != text.data() + text.size() || term > term_max) {
        return std::nullopt;
    }
    return Term{term};
}

/// A broker on a new disk is not the same member in all partitions (broker/present_disk.h).
AdminRequested order_alone(const Node& node, PartitionId partition, Term highest_term) {
    return {0, partition,
            ForceMembers{{node.replica(partition)->raft().membership().self()}, highest_term}};
}

}  // namespace

std::optional<ForcedLeader> parse_forced_leader(const std::string& text, const Topics& topics) {
    for (const PartitionInfo& info : topics.partitions()) {
        if (std::string const prefix = topics.label(info.id) + ":"; text.starts_with(prefix)) {
            std::string_view const terms = std::string_view{text}.substr(prefix.size());
            std::size_t const colon = terms.find(':');
            std::optional<Term> const own = parse_term(terms.substr(0, colon));
            std::optional<Term> const highest =
                colon == std::string_view::npos ? own : parse_term(terms.substr(colon + 1));
            if (own && highest && *own <= *highest) {
                return ForcedLeader{info.id, *own, *highest};
            }
        }
    }
    return std::nullopt;
}

bool is_sole_member(const raft::Configuration& members, BrokerId self) {
    auto const is_self = [self](const Member& member) { return member.id == self; };
    return std::ranges::all_of(members.voters, is_self) &&
           std::ranges::all_of(members.outgoing, is_self) &&
           std::ranges::all_of(members.learners, is_self);
}

ForcedLeaders::ForcedLeaders(const ServerConfig& config, std::vector<AcceptedLoss> losses, Log& log)
    : topics_{*config.topics},
      log_{log},
      patience_{config.tuning.raft.election_timeout * 5},
      orders_{config.repairs.forced_leaders},
      losses_{std::move(losses)} {}

void ForcedLeaders::review(Time now, const Node& node) {
    due_at_ = Time::never();
    if (!node.serving() || !node.accepting()) {
        return;
    }
    serving_since_ = std::min(serving_since_, now);
    std::erase_if(losses_, [&](const AcceptedLoss& loss) { return !applies(loss, node); });
    std::erase_if(orders_, [&](const ForcedLeader& order) {
        std::string const why = objection(order, now, node);
        if (!why.empty()) {
            log_.say("ignores --force-leader for {}: {}", topics_.label(order.partition), why);
        }
        return !why.empty();
    });
    if (!empty()) {
        due_at_ = losses_.empty() ? serving_since_ + patience_ : now;
    }
}

AdminRequested ForcedLeaders::take_due(const Node& node) {
    due_at_ = Time::never();
    if (losses_.empty()) {
        ForcedLeader const order = orders_.back();
        orders_.pop_back();
        log_.say(
            "{} goes on with this broker as its only replica: records that only others hold are "
            "lost",
            topics_.label(order.partition));
        return order_alone(node, order.partition, order.highest_term);
    }
    AcceptedLoss const loss = losses_.back();
    losses_.pop_back();
    std::int64_t const end = node.replica(loss.partition)->offsets().log_end().value();
    if (loss.is_restored) {
        log_.say("{} goes on with its restored files, which hold the records below offset {}",
                 topics_.label(loss.partition), end);
    } else {
        log_.say("{}. It goes on with the records before the damage, below offset {}",
                 damage_text(loss), end);
    }
    return order_alone(node, loss.partition, Term{});
}

bool ForcedLeaders::applies(const AcceptedLoss& loss, const Node& node) const {
    const Replica* const replica = node.replica(loss.partition);
    if (replica == nullptr ||
        (replica->raft().ballot().can_vote() && !replica->raft().is_fenced())) {
        return false;
    }
    if (is_sole_member(replica->raft().configuration(), replica->raft().membership().self().id)) {
        return true;
    }
    if (replica->raft().is_fenced()) {
        log_.say("{} needs --force-leader again: its log lacks the entry of the last one",
                 topics_.label(loss.partition));
    } else {
        log_.say(
            "{}. It stays without a leader: the damage took the entries that removed its other "
            "replicas",
            damage_text(loss));
    }
    return false;
}

std::string ForcedLeaders::damage_text(const AcceptedLoss& loss) const {
    std::string const label = topics_.label(loss.partition);
    return loss.damage ? fmt::format("{}: file {} is damaged at byte {}", label, loss.damage->file,
                                     loss.damage->offset)
                       : label + ": a file is missing, or a start has cut the log";
}

std::string ForcedLeaders::objection(const ForcedLeader& order, Time now, const Node& node) const {
    const Replica* const replica = node.replica(order.partition);
    if (replica == nullptr) {
        return "this broker has no replica of it";
    }
    if (BrokerId const leader = node.leader_of(order.partition, now); leader != BrokerId{}) {
        return fmt::format("n{} leads it", leader.value());
    }
    Term const term = replica->raft().term();
    if (term == Term{}) {  // the order would fit every later empty disk, too
        return "its replica is empty";
    }
    return term == order.term
               ? ""
               : fmt::format("it is in term {}, not {}", term.value(), order.term.value());
}

}  // namespace broker::server
