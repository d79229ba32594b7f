// Which brokers stay behind, and how the others are healed.
#include "sim/world/healed_core.h"

#include "sim/clients/client_roster.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace {

/// A made-up fault index for the pauses and link cuts of the brokers that stay unhealed.
constexpr std::uint32_t left_behind = UINT32_MAX;

}  // namespace

HealedCore::Residue HealedCore::residue_of(const Host& host) const {
    Residue residue;
    residue.down = !host.up();
    residue.paused = host.inbox.pauses.any();
    for (std::uint32_t other = 0; other < hosts_.size(); ++other) {
        residue.cut_in = residue.cut_in || oracle_.network.links().cut(other, host.index());
        residue.cut_out = residue.cut_out || oracle_.network.links().cut(host.index(), other);
    }
    return residue;
}

std::vector<bool> HealedCore::behind() const {
    std::vector<bool> behind;
    for (std::size_t host = 0; host < residues_.size(); ++host) {
        behind.push_back(hosts_[host].left_behind);
    }
    return behind;
}

bool HealedCore::lacks_quorum() const {
    return std::ranges::any_of(hosts_, &Host::left_behind) &&
           !std::ranges::all_of(oracle_.topics.partitions(),
                                [this](const auto& info) { return keeps_quorum(info); });
}

bool HealedCore::keeps_quorum(const broker::PartitionInfo& info) const {
    if (!oracle_.is_begun(info) && !oracle_.life(info.id).is_deleted) {
        // A topic that is not created yet needs no quorum. A deleted partition still needs a quorum
        // that knows of the deletion.
        return true;
    }
    // The healed brokers must also be a quorum in each of their own configurations: the replica
    // with the most up-to-date log may refuse its vote to the others.
    std::vector<const Configuration*> members = oracle_.configurations_of(info.id);
    for (const Host& host : hosts_) {
        if (!host.left_behind && host.serving(info.id) != nullptr) {
            members.push_back(&host.serving(info.id)->raft().configuration());
        }
    }
    auto const usable = [&](const broker::Member& voter) {
        const Host& host = oracle_.host_of(voter);
        return !host.left_behind && host.is(voter) && !host.broken() &&
               !oracle_.withholds_vote(host, info.id);
    };
    return std::ranges::all_of(members, [&](const Configuration* configuration) {
        return has_quorum(*configuration, usable) &&
               std::ranges::count_if(configuration->voters, usable) >=
                   oracle_.topics.topic_of(info.id).min_insync_replicas;
    });
}

void HealedCore::choose() {
    std::vector<std::uint32_t> broken;
    for (const Host& host : hosts_) {
        residues_.push_back(residue_of(host));
        if (residues_.back().any()) {
            broken.push_back(host.index());
        }
    }
    // Choose at random, so that the set of healed brokers is not always the smallest possible one.
    while (!broken.empty()) {
        std::uint64_t const at = random_.below(broken.size());
        bool const stays = random_.below(4) != 0;
        std::uint32_t const host = broken[at];
        broken.erase(broken.begin() + static_cast<std::ptrdiff_t>(at));
        hosts_[host].left_behind = stays;
        hosts_[host].left_behind = stays && !lacks_quorum();
    }
    oracle_.trace.line([&] {
        std::string text = "-- core";
        for (const Host& host : hosts_) {
            text += host.left_behind ? "" : fmt::format(" n{}", host.number);
        }
        return text;
    });
    for (Host& host : hosts_) {
        if (!host.left_behind || !host.up()) {
            continue;
        }
        cluster_.declare_leaderships_ended(host);
        if (residues_[host.index()].paused) {
            host.inbox.pauses.add(left_behind, Time::never());
        }
    }
}

void HealedCore::heal() {
    for (Host& host : hosts_) {
        if (host.left_behind) {
            cut_off(host);
        } else {
            heal_host(host);
        }
    }
}

void HealedCore::heal_host(Host& host) {
    if (host.inbox.pauses.any()) {
        cluster_.resume(host);
    }
    cluster_.release_stall(host);
    brokersim::heal(*host.disk);
    cluster_.start(host.index());
}

void HealedCore::cut_off(const Host& host) {
    std::uint32_t const index = host.index();
    const Residue& residue = residues_[index];
    std::uint32_t const members = oracle_.config.brokers + clients_of(oracle_.config);
    for (std::uint32_t other = 0; other < members; ++other) {
        if (other != index && residue.cut_in) {
            oracle_.network.links().block(other, index, left_behind);
        }
        if (other != index && residue.cut_out) {
            oracle_.network.links().block(index, other, left_behind);
        }
    }
}

void HealedCore::heal_all() {
    oracle_.trace.line([] { return std::string{"-- the core has no quorum any more: all heal"}; });
    oracle_.network.lift_all();
    for (Host& host : hosts_) {
        host.left_behind = false;
    }
    for (Host& host : hosts_) {
        heal_host(host);
    }
}

}  // namespace brokersim
