// TargetFinder: resolves roles such as "leader" to hosts, and picks random hosts.
#include "faults/engine/target_finder.h"

#include <algorithm>
#include <numeric>
#include <set>

namespace brokersim {

std::vector<std::uint32_t> TargetFinder::draw_some(std::uint32_t count) const {
    std::vector<std::uint32_t> all;
    for (std::uint32_t host = 0; host < cluster_.brokers(); ++host) {
        if (!cluster_.is_failed(host)) {
            all.push_back(host);
        }
    }
    std::vector<std::uint32_t> drawn;
    while (drawn.size() < count && !all.empty()) {
        std::uint64_t const at = random_.below(all.size());
        drawn.push_back(all[at]);
        all.erase(all.begin() + static_cast<std::ptrdiff_t>(at));
    }
    std::sort(drawn.begin(), drawn.end());
    return drawn;
}

std::vector<std::uint32_t> TargetFinder::in_zones() const {
    std::vector<std::uint32_t> all;
    for (const Zone& zone : zones_) {
        all.append_range(zone.members);
    }
    return all;
}

std::vector<std::uint32_t> TargetFinder::draw_order() const {
    std::vector<std::uint32_t> order;
    for (std::uint32_t host = 0; host < cluster_.brokers(); ++host) {
        order.push_back(host);
    }
    for (std::size_t left = order.size(); left > 1; --left) {
        std::uint64_t const other = random_.below(left);
        std::swap(order[left - 1], order[other]);
    }
    return order;
}

std::vector<std::uint32_t> TargetFinder::followers(const Target& target) const {
    std::optional<std::uint32_t> const leader = cluster_.leader_of(target.partition);
    if (!leader) {
        return {};
    }
    std::vector<std::uint32_t> hosts = cluster_.voters_of(target.partition);
    std::erase(hosts, *leader);
    return hosts;
}

std::optional<std::uint32_t> TargetFinder::coordinator(const Target& target) const {
    std::optional<std::uint32_t> const group =
        groups_ != nullptr ? groups_->group_named(target.id) : std::nullopt;
    return group ? groups_->coordinator_of(*group, cluster_) : std::nullopt;
}

std::vector<std::uint32_t> TargetFinder::one_of(std::vector<std::uint32_t> hosts) const {
    if (hosts.size() > 1) {
        std::uint64_t const at = random_.below(hosts.size());
        hosts = {hosts[at]};
    }
    return hosts;
}

std::vector<std::uint32_t> TargetFinder::hosts(const Target& target) const {
    std::uint32_t const brokers = cluster_.brokers();
    std::vector<std::uint32_t> hosts;
    switch (target.kind) {
        case TargetKind::node:
            if (target.number >= 1 && target.number <= brokers) {
                hosts.push_back(target.number - 1);
            }
            break;
        case TargetKind::one: {
            std::vector<std::uint32_t> up;
            for (std::uint32_t host = 0; host < brokers; ++host) {
                if (cluster_.is_up(host)) {
                    up.push_back(host);
                }
            }
            if (!up.empty()) {
                std::uint64_t const at = random_.below(up.size());
                hosts.push_back(up[at]);
            }
            break;
        }
        case TargetKind::minority:
            hosts = draw_some((brokers - 1) / 2);
            break;
        case TargetKind::minority_third:
            hosts = draw_some(std::max<std::uint32_t>(brokers / 3, 1));
            break;
        case TargetKind::majority:
            hosts = draw_some(brokers / 2 + 1);
            break;
        case TargetKind::all:
            hosts = draw_some(brokers);
            break;
        case TargetKind::leader:
            if (std::optional<std::uint32_t> const leader = cluster_.leader_of(target.partition)) {
                hosts.push_back(*leader);
            }
            break;
        case TargetKind::follower:
            hosts = one_of(followers(target));
            break;
        case TargetKind::candidate:
        case TargetKind::learner:
        case TargetKind::lagging:
        case TargetKind::tiebreaker:
        case TargetKind::former_leader:
            hosts = one_of(cluster_.hosts_in_role(target.kind, target.partition));
            break;
        case TargetKind::followers:
            hosts = followers(target);
            break;
        case TargetKind::voters:
            hosts = cluster_.voters_of(target.partition);
            break;
        case TargetKind::same:
            hosts = resolved_(target.id);
            break;
        case TargetKind::source:
            if (source_) {
                hosts.push_back(*source_);
            }
            break;
        case TargetKind::coordinator:
            if (std::optional<std::uint32_t> const host = coordinator(target)) {
                hosts.push_back(*host);
            }
            break;
        case TargetKind::zone:
        case TargetKind::list:
            hosts = members(target);
            std::erase_if(hosts, [=](std::uint32_t member) { return member >= brokers; });
            break;
        case TargetKind::clients:
        case TargetKind::client:
        case TargetKind::member:
        case TargetKind::members:
        case TargetKind::rest:
            break;
    }
    return hosts;
}

std::vector<std::uint32_t> TargetFinder::candidates(const Target& target) const {
    using enum TargetKind;
    if (target.kind == one || (target.kind == zone && target.id.empty())) {
        std::vector<std::uint32_t> any(cluster_.brokers());
        std::iota(any.begin(), any.end(), 0U);
        return any;
    }
    if (target.kind == follower) {
        return this->followers(target);
    }
    bool const is_role = target.kind == candidate || target.kind == learner ||
                         target.kind == lagging || target.kind == tiebreaker ||
                         target.kind == former_leader;
    return is_role ? cluster_.hosts_in_role(target.kind, target.partition) : hosts(target);
}

std::vector<std::uint32_t> TargetFinder::members(const Target& target) const {
    std::vector<std::uint32_t> members;
    if (target.kind == TargetKind::zone) {
        auto const zone =
            target.id.empty() && !zones_.empty()
                ? zones_.begin() + static_cast<std::ptrdiff_t>(random_.below(zones_.size()))
                : std::ranges::find(zones_, target.id, &Zone::name);
        return zone == zones_.end() ? members : zone->members;
    }
    if (target.kind == TargetKind::list) {
        std::set<std::uint32_t> all;
        for (const Target& part : target.parts) {
            std::vector<std::uint32_t> const more = this->members(part);
            if (more.empty()) {
                return {};  // the role may be vacant only briefly
            }
            all.insert_range(more);
        }
        return {all.begin(), all.end()};
    }
    if (target.kind == TargetKind::clients) {
        members.resize(clients_.count());
        std::iota(members.begin(), members.end(), cluster_.brokers());
        return members;
    }
    if (target.kind == TargetKind::client) {
        std::uint32_t const first = target.consumer ? clients_.producers_count() : 0;
        std::uint32_t const client = first + target.number - 1;
        if (target.number >= 1 && client < clients_.count()) {
            members.push_back(cluster_.brokers() + client);
        }
        return members;
    }
    if (names_members(target)) {
        members = group_members(target, MemberPhase::any);
        for (std::uint32_t& member : members) {
            member = cluster_.brokers() + groups_->client_of(member);
        }
        return members;
    }
    return hosts(target);
}

std::vector<std::uint32_t> TargetFinder::group_members(const Target& target,
                                                       MemberPhase phase) const {
    if (groups_ == nullptr) {
        return {};
    }
    std::vector<std::uint32_t> found = groups_->candidates(target, phase);
    return target.kind == TargetKind::members ? found : one_of(std::move(found));
}

}  // namespace brokersim
