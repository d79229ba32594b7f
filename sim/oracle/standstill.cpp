// Finds and names the damage that leaves a partition without a quorum.
#include "sim/oracle/standstill.h"

#include "faults/fault_type.h"

#include <algorithm>

namespace brokersim {

std::string Standstill::damage_of(const Host& host) const {
    std::string names;
    for (const ElementState& state : oracle_.faults.elements()) {
        if (state.fate != ElementFate::effective && state.fate != ElementFate::fired) {
            continue;
        }
        FaultKind const kind = state.element.kind;
        // A forced reconfiguration replaces the disks of the voters that it leaves out.
        if ((kind->name == "force_reconfigure" && host.disks > 1) ||
            (std::ranges::contains(state.hosts, host.index()) &&
             (kind->has(Trait::damage) || kind->has(Trait::disk_error)))) {
            names.append(names.empty() ? "" : " ").append(state.element.id);
        }
    }
    if (names.empty() && host.state == HostState::refuses && oracle_.losses().silently_exceeded()) {
        return "its broker stopped after other disks had silently lost entries";
    }
    const DiskTraits& traits = host.disk->files().spec().traits;
    bool const by_nature = traits.syncs_lie || !traits.atomic_sectors;
    return !names.empty() || !by_nature ? names : "the kind of its disk";
}

bool Standstill::can_elect() const {
    return std::ranges::all_of(oracle_.topics.partitions(), [this](const auto& info) {
        return !oracle_.life(info.id).exists || can_elect(info.id, Fences::obeyed);
    });
}

// A candidate wins if a quorum has logs that are not more up-to-date than its own (Raft paper,
// 5.4.1). A forced configuration needs all votes.
bool Standstill::can_elect(PartitionId partition, Fences fences) const {
    auto const raft_of = [&](const Host& host) -> const broker::raft::Raft* {
        const broker::Replica* const replica = host.left_behind ? nullptr : host.serving(partition);
        return replica != nullptr ? &replica->raft() : nullptr;
    };
    return std::ranges::any_of(oracle_.hosts, [&](const Host& host) {
        const broker::raft::Raft* const candidate = raft_of(host);
        auto const grants = [&](const broker::Member& voter) {
            const Host& other = oracle_.host_of(voter);
            return other.is(voter) && raft_of(other) != nullptr &&
                   !oracle_.withholds_vote(other, partition) &&
                   log_rank(*raft_of(other)) <= log_rank(*candidate);
        };
        if (candidate == nullptr || (fences == Fences::obeyed && candidate->is_fenced()) ||
            !candidate->configuration().is_voter(host.member())) {
            return false;
        }
        const Configuration& members = candidate->configuration();
        return candidate->membership().is_forced() ? std::ranges::all_of(members.voters, grants)
                                                   : has_quorum(members, grants);
    });
}

// Two kinds of deadlock need an administrator. First, if records count as stored before they are
// synced, a power loss can undo the removal of a voter whose disk was damaged meanwhile. The others
// then need its vote, which it withholds. Second, a forced configuration needs the votes of all its
// voters, even of one that has lost its disk since. If that configuration is lost, its term still
// keeps the other replicas from campaigning.
std::string Standstill::deadlock_of(PartitionId id) const {
    bool const is_synced = oracle_.config.tuning.wal.durability == broker::Durability::fsync;
    auto const is_forced = [id](const Host& host) {
        const broker::Replica* const replica = host.serving(id);
        return replica != nullptr &&
               (replica->raft().membership().is_forced() || replica->raft().is_fenced());
    };
    bool const may_be = oracle_.losses().silently_exceeded() ||
                        (!is_synced && oracle_.losses().lost_any(id)) ||
                        std::ranges::any_of(oracle_.hosts, is_forced);
    if (!may_be || oracle_.leader_of(id) != nullptr || can_elect(id, Fences::obeyed)) {
        return "";
    }
    if (can_elect(id, Fences::ignored)) {
        return oracle_.name_of(id) +
               ": its voters lack a forced configuration, and the operator must repeat the order";
    }
    for (const Host& candidate : oracle_.hosts) {
        if (candidate.serving(id) == nullptr) {
            continue;
        }
        for (const broker::Member& voter :
             candidate.serving(id)->raft().configuration().members()) {
            const Host& host = oracle_.host_of(voter);
            bool const has_lost = !host.is(voter) || oracle_.withholds_vote(host, id);
            if (std::string const why = has_lost ? damage_of(host) : ""; !why.empty()) {
                return fmt::format("{}: no replica can win an election without what n{} lost: {}",
                                   oracle_.name_of(id), host.number, why);
            }
        }
    }
    return "";
}

bool Standstill::excuse_deadlocks() {
    bool found = false;
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        std::string& deadlock = deadlocks_[info.id.value()];
        if (oracle_.life(info.id).exists && deadlock.empty() && !is_excused(info.id)) {
            deadlock = deadlock_of(info.id);
            found = found || !deadlock.empty();
        }
    }
    return found;
}

std::string Standstill::excuse_for(PartitionId partition) const {
    if (!deadlocks_[partition.value()].empty()) {
        return deadlocks_[partition.value()];
    }
    auto const has_lost_disk = [this](const broker::Member& voter) {
        const Host& host = oracle_.host_of(voter);
        return !host.is(voter) || host.state == HostState::refuses;
    };
    for (const Configuration* const configuration : oracle_.configurations_of(partition)) {
        std::string silent;  // the nodes that cannot vote, each with its damage
        auto const votes = [&](const broker::Member& voter) {
            const Host& host = oracle_.host_of(voter);
            if (!has_lost_disk(voter) && !oracle_.withholds_vote(host, partition)) {
                return true;
            }
            std::string const damage = damage_of(host);
            // A joint configuration may list a node twice.
            std::string const node = "; n" + std::to_string(host.number) + ": ";
            silent += silent.contains(node) ? "" : node + damage;
            return damage.empty();
        };
        if (!has_quorum(*configuration, votes)) {
            return oracle_.name_of(partition) +
                   ": fewer than a quorum of its voters have a trustworthy disk" + silent;
        }
        // A change of members or a damaged disk may leave fewer copies than the topic asks for.
        auto const stores = [&](const broker::Member& voter) {
            return !has_lost_disk(voter) || damage_of(oracle_.host_of(voter)).empty();
        };
        if (std::ranges::count_if(configuration->voters, stores) <
            oracle_.topics.topic_of(partition).min_insync_replicas) {
            return oracle_.name_of(partition) +
                   ": fewer voters store it than min_insync_replicas asks for";
        }
    }
    return "";
}

void Standstill::update() {
    auto const is_damaged = [this](const Host& host) {
        return host.state == HostState::refuses || host.disks > 1 || oracle_.withholds_vote(host);
    };
    // A membership change may have left fewer voters than a topic's min_insync_replicas.
    auto const needs_copies = [](const auto& topic) { return topic.min_insync_replicas > 1; };
    bool const may_be_excused = std::ranges::any_of(oracle_.hosts, is_damaged) ||
                                std::ranges::any_of(oracle_.topics.topics(), needs_copies) ||
                                !std::ranges::all_of(deadlocks_, &std::string::empty);
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        excuses_[info.id.value()] =
            may_be_excused && oracle_.life(info.id).exists ? excuse_for(info.id) : std::string{};
    }
}

}  // namespace brokersim
