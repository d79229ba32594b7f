// Draws the sides of a network partition, and cuts the links between them.
#include "faults/engine/cut.h"

#include <algorithm>
#include <bit>
#include <ranges>

namespace brokersim {
namespace {

using Group = std::vector<std::uint32_t>;

std::vector<std::uint32_t> others(const FaultScene& scene, const Group& side) {
    Group rest = scene.element.shape == Shape::zone
                     ? scene.targets.in_zones()
                     : Group{std::from_range, std::views::iota(0U, scene.cluster.brokers())};
    std::erase_if(rest, [&](std::uint32_t member) { return std::ranges::contains(side, member); });
    return rest;
}

/// Resolves the listed groups; empty if a target matches no member. A member that two groups name
/// goes into the first.
std::vector<Group> draw_listed_groups(FaultScene& scene) {
    std::vector<Group> groups;
    std::vector<bool> named(scene.cluster.brokers() + scene.clients.count(), false);
    std::optional<std::size_t> rest_at;
    for (const std::vector<Target>& targets : scene.element.groups) {
        Group group;
        for (const Target& target : targets) {
            if (target.kind == TargetKind::rest) {
                rest_at = groups.size();
                continue;
            }
            Group const members = scene.targets.members(target);
            if (members.empty()) {
                return {};
            }
            for (std::uint32_t const member : members) {
                if (!named[member]) {
                    named[member] = true;
                    group.push_back(member);
                }
            }
        }
        groups.push_back(std::move(group));
    }
    if (rest_at) {
        for (std::uint32_t host = 0; host < scene.cluster.brokers(); ++host) {
            if (!named[host]) {
                groups[*rest_at].push_back(host);
            }
        }
        // Clients stand somewhere only if a zone is cut off.
        auto const is_zone = [](const Target& one) { return one.kind == TargetKind::zone; };
        if (std::ranges::any_of(scene.element.groups | std::views::join, is_zone)) {
            for (std::uint32_t const member : scene.targets.in_zones()) {
                if (member >= scene.cluster.brokers() && !named[member]) {
                    groups[*rest_at].push_back(member);
                }
            }
        }
    }
    return groups;
}

/// The leader of a random partition, among the partitions that have a leader.
Group drawn_leader(const FaultScene& scene) {
    Group leaders;
    for (std::uint32_t partition = 0; partition < scene.cluster.partitions(); ++partition) {
        if (std::optional<std::uint32_t> const leader = scene.cluster.leader_of(partition)) {
            leaders.push_back(*leader);
        }
    }
    if (leaders.size() < 2) {
        return leaders;
    }
    return {leaders[scene.random.below(leaders.size())]};
}

/// Draws one side of a two-sided network partition; empty if no broker fits.
Group side_of(FaultScene& scene) {
    std::uint32_t const brokers = scene.cluster.brokers();
    switch (scene.element.shape) {
        case Shape::one:
            return scene.targets.draw_some(1);
        case Shape::minority:
            return scene.targets.draw_some(std::max<std::uint32_t>(1, (brokers - 1) / 2));
        case Shape::minority_third:
            return scene.targets.draw_some(std::max<std::uint32_t>(1, brokers / 3));
        case Shape::majority:
            return scene.targets.draw_some(brokers / 2 + 1);
        case Shape::halves:
            return scene.targets.draw_some(brokers / 2);
        case Shape::leader:
        case Shape::leader_with_clients:
            return drawn_leader(scene);
        case Shape::zone:
            return scene.targets.members({.kind = TargetKind::zone});
        case Shape::bridge:
        case Shape::majorities_ring:
        case Shape::groups:
            break;
    }
    return {};
}

std::vector<Group> groups_of(FaultScene& scene) {
    const Element& element = scene.element;
    std::uint32_t const brokers = scene.cluster.brokers();
    std::vector<Group> groups;
    if (element.shape == Shape::groups) {
        return listed_groups(scene);
    }
    if (brokers < 2) {
        return groups;
    }
    if (element.shape == Shape::bridge) {
        // The first broker of the order is the bridge, which stays connected to both sides.
        Group order = scene.targets.draw_order();
        if (brokers == 3 && scene.cluster.leader_of(0) == order.front()) {
            std::swap(order[0], order[1]);  // a cut between two followers would stop no message
        }
        auto const middle = order.begin() + 1 + (brokers - 1) / 2;
        groups.emplace_back(order.begin() + 1, middle);
        groups.emplace_back(middle, order.end());
        return groups;
    }
    if (element.shape == Shape::majorities_ring) {
        for (std::uint32_t const host : scene.targets.draw_order()) {
            groups.push_back({host});
        }
        return groups;
    }
    Group side = side_of(scene);
    if (side.empty()) {
        return groups;
    }
    Group rest = others(scene, side);
    if (element.shape == Shape::leader_with_clients) {
        for (std::uint32_t client = 0; client < scene.clients.count(); ++client) {
            side.push_back(brokers + client);
        }
    }
    groups.push_back(std::move(side));
    groups.push_back(std::move(rest));
    return groups;
}

}  // namespace

std::vector<Group> listed_groups(FaultScene& scene) {
    constexpr int draws_max = 64;
    std::vector<Group> first = draw_listed_groups(scene);
    std::vector<Group> groups = first;
    for (int draws = 1;
         std::ranges::any_of(groups, [](const Group& group) { return group.empty(); }); ++draws) {
        if (draws == draws_max) {
            return first;
        }
        groups = draw_listed_groups(scene);
    }
    return groups;
}

std::vector<std::uint32_t> Cut::cut_off(std::uint32_t brokers) const {
    // By host: bit mask of the hosts that it is cut from.
    std::vector<std::uint32_t> unreachable(brokers, 0);
    for (const auto& [from, to] : pairs_) {
        if (from < brokers && to < brokers) {
            unreachable[from] |= 1U << to;
            unreachable[to] |= 1U << from;
        }
    }
    std::vector<std::uint32_t> nodes;
    for (std::uint32_t host = 0; host < brokers; ++host) {
        if (2 * static_cast<std::uint32_t>(std::popcount(unreachable[host])) >= brokers) {
            nodes.push_back(host + 1);
        }
    }
    return nodes;
}

bool Cut::plan(FaultScene& scene) {
    std::vector<Group> const groups = groups_of(scene);
    if (groups.size() < 2) {
        return false;
    }
    for (std::uint32_t const member : groups.front()) {
        if (member < scene.cluster.brokers()) {
            scene.hosts.push_back(member);
        }
    }
    for (std::size_t i = 0; i < groups.size(); ++i) {
        for (std::size_t j = i + 1; j < groups.size(); ++j) {
            // In a ring, each broker keeps just enough neighbours on both sides to see a majority.
            std::size_t const apart = std::min(j - i, groups.size() - (j - i));
            std::size_t const reach = (groups.size() / 2 + 1) / 2;
            if (scene.element.shape == Shape::majorities_ring && apart <= reach) {
                continue;
            }
            between(scene, groups[i], groups[j]);
        }
    }
    return !pairs_.empty();
}

void Cut::between(const FaultScene& scene, const Group& a, const Group& b) {
    bool const out = scene.element.direction != Direction::in;
    bool const in = scene.element.direction != Direction::out;
    for (std::uint32_t const from : a) {
        for (std::uint32_t const to : b) {
            if (from >= scene.cluster.brokers() && to >= scene.cluster.brokers()) {
                continue;  // clients do not speak to each other
            }
            if (out) {
                pairs_.emplace_back(from, to);
            }
            if (in) {
                pairs_.emplace_back(to, from);
            }
        }
    }
}

std::uint32_t largest_group(const ClusterView& cluster, const VirtualNetwork& network,
                            const std::vector<std::uint32_t>& without, const Pairs& cut) {
    std::uint32_t const brokers = cluster.brokers();
    std::vector<std::uint32_t> apart(brokers,
                                     0);  // by broker: bit mask of the brokers that it is cut from
    auto const part = [&](std::uint32_t from, std::uint32_t to) {
        apart[from] |= 1U << to;
        apart[to] |= 1U << from;
    };
    for (std::uint32_t from = 0; from < brokers; ++from) {
        for (std::uint32_t to = 0; to < brokers; ++to) {
            if (from != to && network.links().cut(from, to)) {
                part(from, to);
            }
        }
    }
    for (const auto& [from, to] : cut) {
        if (from < brokers && to < brokers) {
            part(from, to);
        }
    }
    std::uint32_t up = 0;
    for (std::uint32_t host = 0; host < brokers; ++host) {
        bool const taken = std::find(without.begin(), without.end(), host) != without.end();
        up |= cluster.is_up(host) && !taken ? 1U << host : 0U;
    }
    // There are at most 9 brokers, so try every subset.
    int largest = 0;
    for (std::uint32_t set = 0; set < 1U << brokers; ++set) {
        bool whole = (set & ~up) == 0;
        for (std::uint32_t host = 0; host < brokers; ++host) {
            whole = whole && ((set >> host & 1U) == 0 || (set & apart[host]) == 0);
        }
        largest = whole ? std::max(largest, std::popcount(set)) : largest;
    }
    return static_cast<std::uint32_t>(largest);
}

bool Cut::make(FaultScene& scene, InFlight in_flight) {
    if (scene.keep_quorum && largest_group(scene.cluster, scene.network, scene.downtimes.doomed(),
                                           pairs_) < scene.cluster.brokers() / 2 + 1) {
        scene.refusal = "keep_quorum: no majority would be up and connected";
        return false;
    }
    for (const auto& [from, to] : pairs_) {
        scene.network.links().block(from, to, scene.index, scene.element.only);
        if (in_flight == InFlight::lost) {
            scene.network.datagrams().destroy(from, to, scene.index, scene.element.only);
        }
    }
    made_ = true;
    wanted_before_ = wanted(scene);
    return !pairs_.empty();
}

void Cut::heal(FaultScene& scene) {
    if (!made_) {
        return;
    }
    for (const auto& [from, to] : pairs_) {
        scene.network.links().unblock(from, to, scene.index);
    }
    made_ = false;
    met_ += wanted(scene) - wanted_before_;
}

std::uint64_t Cut::chances(const FaultScene& scene) const {
    return met_ + (made_ ? wanted(scene) - wanted_before_ : 0);
}

std::uint64_t Cut::wanted(const FaultScene& scene) const {
    std::uint64_t sum = 0;
    for (const auto& [from, to] : pairs_) {
        sum += scene.network.links().wanted(from, to);
    }
    return sum;
}

}  // namespace brokersim
