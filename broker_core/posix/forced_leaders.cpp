// Decides whether an order applies; raft::Raft::force_members carries it out.
#include "broker_core/posix/forced_leaders.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

namespace broker::posix {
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

std::vector<AdminRequested> ForcedLeaders::take_due(Time now, const Node& node) {
    constexpr Duration election_patience = 5_s;
    std::vector<AdminRequested> requests;
    if (!node.serving() || !node.accepting()) {
        return requests;
    }
    serving_since_ = std::min(serving_since_, now);
    std::erase_if(orders_, [&](const ForcedLeader& order) {
        std::string const why = objection(order, now, node);
        if (!why.empty()) {
            log_.say("ignores --force-leader for {}: {}", topics_.label(order.partition), why);
        }
        return !why.empty();
    });
    if (now - serving_since_ < election_patience) {
        return requests;
    }
    for (const ForcedLeader& order : std::exchange(orders_, {})) {
        log_.say(
            "{} goes on with this broker as its only replica: records that only others hold are "
            "lost",
            topics_.label(order.partition));
        requests.push_back({0, order.partition, ForceMembers{{self_}, order.highest_term}});
    }
    return requests;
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

}  // namespace broker::posix
