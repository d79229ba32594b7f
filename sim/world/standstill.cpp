// Finds and names the damage that leaves a partition without a quorum.
#include "sim/world/standstill.h"

#include "faults/kinds.h"
#include "sim/faults/fault_engine.h"
#include "sim/oracle/model/quorum.h"
#include "sim/world/cluster.h"
#include "sim/world/healed_core.h"
#include "sim/world/topic_lives.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::PartitionId;

namespace {

bool has_acted(const ElementState& state) {
    return state.fate == ElementFate::effective || state.fate == ElementFate::fired;
}

/// The text of the excuse. silent: the nodes that cannot vote, each with its damage; a joint
/// configuration may list a node twice.
std::string without_quorum(std::string partition,
                           const std::vector<std::pair<std::uint32_t, std::string>>& silent) {
    std::string text =
        std::move(partition) + ": fewer than a quorum of its voters have a trustworthy disk";
    for (auto at = silent.begin(); at != silent.end(); ++at) {
        if (std::find(silent.begin(), at, *at) == at) {
            text.append("; n").append(std::to_string(at->first)).append(": ").append(at->second);
        }
    }
    return text;
}

}  // namespace

Standstill::Standstill(const Setting& setting, const Cluster& cluster, const LossLedger& losses,
                       const TopicLives& lives, const HealedCore& core, const FaultEngine& faults)
    : setting_{setting},
      cluster_{cluster},
      losses_{losses},
      lives_{lives},
      core_{core},
      faults_{faults},
      excuses_(setting.topics.partitions().size()),
      deadlocks_(setting.topics.partitions().size()) {
    for (std::size_t i = 0; i < setting.config.plan.size(); ++i) {
        FaultKind const kind = setting.config.plan[i].kind;
        if (is_damage(kind) || is_disk_error(kind) || kind == FaultKind::force_reconfigure) {
            damaging_.push_back(i);
        }
    }
}

std::string Standstill::faults_of(const Host& host) const {
    std::string names;
    for (std::size_t const i : damaging_) {
        const ElementState& state = faults_.elements()[i];
        FaultKind const kind = state.element.kind;
        if (!has_acted(state)) {
            continue;
        }
        bool const struck = std::ranges::find(state.hosts, host.index()) != state.hosts.end();
        // A forced reconfiguration replaces the disks of the voters that it leaves out.
        bool const left_out = kind == FaultKind::force_reconfigure && host.disks > 1;
        if (left_out || (struck && (is_damage(kind) || is_disk_error(kind)))) {
            names.append(names.empty() ? "" : " ").append(state.element.id);
        }
    }
    return names;
}

std::string Standstill::damage_of(const Host& host) const {
    auto const known = final_faults_.find({host.number, host.disks});
    std::string const names = known != final_faults_.end() ? known->second : faults_of(host);
    if (names.empty() && host.state == HostState::refuses && losses_.silently_exceeded()) {
        return "its broker stopped after other disks had silently lost entries";
    }
    const DiskTraits& traits = host.disk->files().spec().traits;
    bool const by_nature = traits.syncs_lie || !traits.atomic_sectors;
    return !names.empty() || !by_nature ? names : "the kind of its disk";
}

// Two kinds of deadlock need an administrator. First, if records count as stored before they are
// synced, a power loss can undo the removal of a voter whose disk was damaged meanwhile. The others
// then need its vote, which it withholds. Second, a forced configuration needs the votes of all its
// voters, even of one that has lost its disk since. If that configuration is lost, its term still
// keeps the other replicas from campaigning.
bool Standstill::may_be_deadlocked(PartitionId partition) const {
    bool const is_synced = setting_.config.tuning.wal.durability == broker::Durability::fsync;
    auto const is_forced = [partition](const Host& host) {
        const broker::Replica* const replica = host.serving(partition);
        return replica != nullptr &&
               (replica->raft().membership().is_forced() || replica->raft().is_fenced());
    };
    return losses_.silently_exceeded() || (!is_synced && losses_.lost_any(partition)) ||
           std::ranges::any_of(cluster_.hosts(), is_forced);
}

bool Standstill::excuse_deadlocks() {
    bool found = false;
    for (std::uint32_t const partition : lives_.existing_partitions()) {
        PartitionId const id{partition};
        std::string& deadlock = deadlocks_[partition];
        if (!may_be_deadlocked(id) || !deadlock.empty() || is_excused(id) ||
            cluster_.leader_of(partition) || core_.can_elect(id)) {
            continue;
        }
        if (core_.can_elect(id, HealedCore::Fences::ignored)) {
            deadlock = fmt::format(
                "{}: its voters lack a forced configuration, and the operator must repeat the "
                "order",
                setting_.topics.label(id));
        }
        for (const Host& candidate : cluster_.hosts()) {
            const broker::Replica* const replica = candidate.serving(id);
            for (const broker::Member& voter : replica == nullptr
                                                   ? std::vector<broker::Member>{}
                                                   : replica->raft().configuration().members()) {
                const Host& host = cluster_[voter.id.value() - 1];
                bool const lost = host.disk_uuid != voter.disk || cluster_.withholds_vote(host, id);
                std::string const why = lost ? damage_of(host) : "";
                if (deadlock.empty() && !why.empty()) {
                    deadlock =
                        fmt::format("{}: no replica can win an election without what n{} lost: {}",
                                    setting_.topics.label(id), host.number, why);
                }
            }
        }
        found = found || !deadlock.empty();
    }
    return found;
}

std::string Standstill::excuse_for(PartitionId partition) const {
    if (!deadlocks_[partition.value()].empty()) {
        return deadlocks_[partition.value()];
    }
    for (const broker::raft::Configuration* const configuration :
         cluster_.configurations_of(partition, false)) {
        std::vector<std::pair<std::uint32_t, std::string>> silent;  // node, and its damage
        auto const votes = [&](const broker::Member& voter) {
            const Host& host = cluster_[voter.id.value() - 1];
            if (host.disk_uuid == voter.disk && host.state != HostState::refuses &&
                !cluster_.withholds_vote(host, partition)) {
                return true;
            }
            return silent.emplace_back(host.number, damage_of(host)).second.empty();
        };
        if (!has_quorum(*configuration, votes)) {
            return without_quorum(setting_.topics.label(partition), silent);
        }
        // A change of members or a damaged disk may leave fewer copies than the topic asks for.
        auto const stores = [&](const broker::Member& voter) {
            const Host& host = cluster_[voter.id.value() - 1];
            bool const lost = host.disk_uuid != voter.disk || host.state == HostState::refuses;
            return !lost || damage_of(host).empty();
        };
        if (std::ranges::count_if(configuration->voters, stores) <
            setting_.topics.topic_of(partition).min_insync_replicas) {
            return fmt::format("{}: fewer voters store it than min_insync_replicas asks for",
                               setting_.topics.label(partition));
        }
    }
    return "";
}

bool Standstill::may_have_restored_files() const {
    return losses_.silently_exceeded();
}

void Standstill::update() {
    if (!faults_.active()) {  // drop the faults that never fired, which in a swarm is most
        std::erase_if(damaging_,
                      [this](std::size_t i) { return !has_acted(faults_.elements()[i]); });
    }
    excuses_.assign(setting_.topics.partitions().size(), "");
    const Hosts& hosts = cluster_.hosts();
    bool const damaged = std::any_of(hosts.begin(), hosts.end(), [this](const Host& host) {
        return host.state == HostState::refuses || host.disks > 1 || cluster_.withholds_vote(host);
    });
    // A membership change may have left fewer voters than a topic's min_insync_replicas.
    const std::vector<broker::TopicConfig>& topics = setting_.topics.topics();
    bool const demanding = std::any_of(topics.begin(), topics.end(), [](const auto& topic) {
        return topic.min_insync_replicas > 1;
    });
    if (!damaged && !demanding &&
        std::ranges::all_of(deadlocks_, [](const std::string& why) { return why.empty(); })) {
        return;
    }
    for (const Host& host : hosts) {
        if (!faults_.active() && !final_faults_.contains({host.number, host.disks})) {
            final_faults_[{host.number, host.disks}] = faults_of(host);
        }
    }
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        excuses_[info.id.value()] = lives_.exists(info.id) ? excuse_for(info.id) : "";
    }
}

}  // namespace brokersim
