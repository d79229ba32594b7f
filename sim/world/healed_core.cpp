// Which brokers stay behind, and how the others are healed.
#include "sim/world/healed_core.h"

#include "sim/kernel/machines.h"
#include "sim/oracle/model/quorum.h"
#include "sim/world/client_set.h"
#include "sim/world/processes.h"
#include "sim/world/topic_lives.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::PartitionId;

namespace {

/// A made-up fault index for the pauses and link cuts of the brokers that stay unhealed.
constexpr std::uint32_t left_behind = UINT32_MAX;

}  // namespace

HealedCore::HealedCore(const Setting& setting, Cluster& cluster, const TopicLives& lives,
                       Machines& machines, Processes& processes)
    : setting_{setting},
      cluster_{cluster},
      lives_{lives},
      machines_{machines},
      processes_{processes},
      random_{setting.config.seed, "heal.core"} {}

HealedCore::Residue HealedCore::residue_of(const Host& host) const {
    Residue residue;
    residue.down = !host.up();
    residue.paused = host.inbox.pauses.any();
    for (std::uint32_t other = 0; other < cluster_.hosts().size(); ++other) {
        residue.cut_in = residue.cut_in || setting_.network.links().cut(other, host.index());
        residue.cut_out = residue.cut_out || setting_.network.links().cut(host.index(), other);
    }
    return residue;
}

std::vector<bool> HealedCore::members() const {
    std::vector<bool> core;
    for (const Host& host : cluster_.hosts()) {
        core.push_back(!host.left_behind);
    }
    return core;
}

std::vector<bool> HealedCore::behind() const {
    std::vector<bool> behind;
    if (chosen()) {
        behind = members();
        behind.flip();
    }
    return behind;
}

bool HealedCore::any_left_behind() const {
    return std::any_of(cluster_.hosts().begin(), cluster_.hosts().end(),
                       [](const Host& host) { return host.left_behind; });
}

bool HealedCore::keeps_quorum(const std::vector<bool>& core) const {
    return std::all_of(setting_.topics.partitions().begin(), setting_.topics.partitions().end(),
                       [&](const broker::PartitionInfo& info) { return keeps_quorum(core, info); });
}

bool HealedCore::keeps_quorum(const std::vector<bool>& core,
                              const broker::PartitionInfo& info) const {
    auto const usable = [&](const broker::Member& voter) {
        const Host& host = cluster_[voter.id.value() - 1];
        return core[host.index()] && host.disk_uuid == voter.disk && !host.broken() &&
               !cluster_.withholds_vote(host, info.id);
    };
    if (!lives_.is_begun(info) && !lives_.was_deleted(info.id)) {
        // A topic that is not created yet needs no quorum. A deleted partition still needs a quorum
        // that knows of the deletion.
        return true;
    }
    std::uint32_t const needed = setting_.topics.topic_of(info.id).min_insync_replicas;
    // The healed brokers must also be a quorum in each of their own configurations: the replica
    // with the most up-to-date log may refuse its vote to the others.
    std::vector<const broker::raft::Configuration*> members =
        cluster_.configurations_of(info.id, false);
    for (const Host& host : cluster_.hosts()) {
        const broker::Replica* const replica = host.serving(info.id);
        if (core[host.index()] && replica != nullptr) {
            members.push_back(&replica->raft().configuration());
        }
    }
    return std::all_of(members.begin(), members.end(), [&](const auto* configuration) {
        return has_quorum(*configuration, usable) &&
               std::ranges::count_if(configuration->voters, usable) >= needed;
    });
}

bool HealedCore::can_elect() const {
    const std::vector<std::uint32_t>& existing = lives_.existing_partitions();
    return std::all_of(existing.begin(), existing.end(), [this](std::uint32_t partition) {
        return can_elect(PartitionId{partition});
    });
}

bool HealedCore::can_elect(PartitionId partition, Fences fences) const {
    auto const place = [](const broker::raft::Raft& of) {
        return std::pair{of.log().last_term(), of.log().last_index()};
    };
    auto const raft_of = [&](const Host& host) -> const broker::raft::Raft* {
        const broker::Replica* const replica = host.left_behind ? nullptr : host.serving(partition);
        return replica != nullptr ? &replica->raft() : nullptr;
    };
    const Hosts& hosts = cluster_.hosts();
    return std::any_of(hosts.begin(), hosts.end(), [&](const Host& host) {
        const broker::raft::Raft* const candidate = raft_of(host);
        auto const grants = [&](const broker::Member& voter) {
            const Host& other = hosts[voter.id.value() - 1];
            const broker::raft::Raft* const raft = raft_of(other);
            return other.disk_uuid == voter.disk && raft != nullptr &&
                   !cluster_.withholds_vote(other, partition) && place(*raft) <= place(*candidate);
        };
        if (candidate == nullptr || (fences == Fences::obeyed && candidate->is_fenced()) ||
            !candidate->configuration().is_voter(cluster_.member(host.index()))) {
            return false;
        }
        const broker::raft::Configuration& members = candidate->configuration();
        return candidate->membership().is_forced() ? std::ranges::all_of(members.voters, grants)
                                                   : has_quorum(members, grants);
    });
}

void HealedCore::choose() {
    std::vector<std::uint32_t> broken;
    for (const Host& host : cluster_.hosts()) {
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
        std::vector<bool> without = members();
        without[host] = false;
        cluster_[host].left_behind = stays && keeps_quorum(without);
    }
    setting_.trace.line([&] {
        std::string text = "-- core";
        for (const Host& host : cluster_.hosts()) {
            text += host.left_behind ? "" : fmt::format(" n{}", host.number);
        }
        return text;
    });
    for (Host& host : cluster_.hosts()) {
        if (!host.left_behind || !host.up()) {
            continue;
        }
        processes_.declare_leaderships_ended(host);
        if (residues_[host.index()].paused) {
            host.inbox.pauses.add(left_behind, Time::never());
        }
    }
}

void HealedCore::heal() {
    for (Host& host : cluster_.hosts()) {
        if (host.left_behind) {
            cut_off(host);
        } else {
            heal_host(host);
        }
    }
}

void HealedCore::heal_host(Host& host) {
    if (host.inbox.pauses.any()) {
        machines_.resume(host);
    }
    machines_.release_stall(host);
    brokersim::heal(*host.disk);
    processes_.start(host.index());
}

void HealedCore::cut_off(const Host& host) {
    std::uint32_t const index = host.index();
    const Residue& residue = residues_[index];
    std::uint32_t const members = setting_.config.brokers + clients_of(setting_.config);
    for (std::uint32_t other = 0; other < members; ++other) {
        if (other != index && residue.cut_in) {
            setting_.network.links().block(other, index, left_behind);
        }
        if (other != index && residue.cut_out) {
            setting_.network.links().block(index, other, left_behind);
        }
    }
}

void HealedCore::heal_all() {
    setting_.trace.line([] { return std::string{"-- the core has no quorum any more: all heal"}; });
    setting_.network.lift_all();
    for (Host& host : cluster_.hosts()) {
        host.left_behind = false;
    }
    for (Host& host : cluster_.hosts()) {
        heal_host(host);
    }
}

}  // namespace brokersim
