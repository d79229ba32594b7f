// Unsafe recovery: a quorum is down, and an operator lets the remaining voters continue without it.
//
// A broker that is down at that time is lost permanently: its disk is replaced before it may start
// again, as manuals of such procedures demand, because old voters that return could form a quorum
// among themselves. The disk of a learner is replaced as well: it may hold entries that the
// remaining voters lack, and consider them committed. This always exceeds the budget. Entries that
// only the lost brokers held may be lost (T16) and are reported as such; records that are served
// afterwards must still be the ones that were sent. Sources: KIP-966 (unclean election),
// CockroachDB and TiKV (recovery from loss of quorum).
#include "sim/broker_faults/broker_faults.h"
#include "sim/oracle/disk_truth.h"
#include "sim/oracle/model/quorum.h"

#include <algorithm>

namespace brokersim {
namespace {

using Hosts = std::vector<std::uint32_t>;

// The retry interval while the partition still has a quorum or a leader.
constexpr Duration until_leaderless{50'000'000};

class ForcedReconfiguration final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (!scene.damage->may_exceed_budget()) {
            scene.refusal = "a forced reconfiguration loses what only the others hold";
            return false;
        }
        for (std::uint32_t partition = 0; partition < scene.cluster.partitions(); ++partition) {
            if (scene.element.partition.value_or(partition) == partition) {
                force(scene, partition);
            }
        }
        std::sort(scene.hosts.begin(), scene.hosts.end());
        scene.refused_in_part = !forced_.empty() && !scene.refusal.empty();
        return !forced_.empty();
    }
    [[nodiscard]] bool lasting() const override { return !waiting_.empty(); }
    void on_stage(FaultScene& scene) override { ask(scene); }
    /// Waits until a quorum is down.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        constexpr std::uint32_t tries = 200;
        ++tried_;
        return scene.refusal.empty() && tried_ < tries ? std::optional{until_leaderless}
                                                       : std::nullopt;
    }
    /// The fault takes effect when the remaining voters elect a leader without the old quorum.
    void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) override {
        bool const left =
            std::find(scene.hosts.begin(), scene.hosts.end(), host) != scene.hosts.end();
        bool const forced = std::find(forced_.begin(), forced_.end(), partition) != forced_.end();
        scene.effective = scene.effective || (left && forced);
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }
    /// No effect is guaranteed: the remaining voters may go down before they elect a leader.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }

private:
    void force(FaultScene& scene, std::uint32_t partition) {
        std::optional<broker::raft::Configuration> const members =
            scene.cluster.newest_members(partition).transform(&configuration_of);
        if (!members) {
            return;
        }
        broker::ForceMembers left;
        Hosts gone;
        for (const broker::Member& member : members->members()) {
            std::uint32_t const host = member.id.value() - 1;
            bool const same_disk = scene.cluster.member(host) == member;
            if (same_disk && scene.cluster.is_serving(host)) {
                if (members->is_voter(member)) {
                    left.voters.push_back(member);
                } else {
                    // A learner may hold more entries than the remaining voters.
                    gone.push_back(host);
                }
            } else if (same_disk && scene.cluster.is_up(host)) {
                return;  // the broker is still starting, and may hold entries that the others need
            } else if (same_disk) {
                gone.push_back(host);
            }
        }
        // A replica outside the known configuration may hold entries from a lost leader, so it is
        // replaced too.
        for (std::uint32_t host = 0; host < scene.cluster.brokers(); ++host) {
            auto const& stored =
                scene.damage->truth().stored_log(host + 1, broker::PartitionId{partition});
            if (!members->contains(scene.cluster.member(host)) &&
                stored.last_index() != broker::LogIndex{}) {
                gone.push_back(host);
            }
        }
        auto const is_left = [&](const broker::Member& voter) {
            return std::binary_search(left.voters.begin(), left.voters.end(), voter);
        };
        if (left.voters.empty() || has_quorum(*members, is_left)) {
            return;
        }
        if (BudgetAnswer const limit = scene.damage->peek_max_damaged(gone); !limit.allowed) {
            scene.refusal = limit.why;
            return;
        }
        std::vector<Waiting> refused;
        for (const broker::Member& voter : left.voters) {
            std::uint32_t const host = voter.id.value() - 1;
            if (!scene.topics.force_members(host, partition, left, scene.index)) {
                refused.push_back({host, partition, left});
            }
        }
        if (refused.size() == left.voters.size()) {
            return;  // all remaining voters still follow a leader
        }
        waiting_.insert(waiting_.end(), refused.begin(), refused.end());
        if (!refused.empty()) {
            scene.stage_in(until_leaderless);
        }
        for (std::uint32_t const host : gone) {
            (void)scene.damage->ask_budget(host, DamageClass::detectable, scene.element.id);
            bool const was_up = scene.cluster.is_up(host);
            scene.damage->replace_disk(host, {}, true);
            if (was_up) {
                scene.processes.start(host);
            }
        }
        forced_.push_back(partition);
        for (const broker::Member& voter : left.voters) {
            std::uint32_t const host = voter.id.value() - 1;
            if (std::find(scene.hosts.begin(), scene.hosts.end(), host) == scene.hosts.end()) {
                scene.hosts.push_back(host);
            }
        }
    }

    /// Repeats the request to brokers that refused, until they accept it or receive the
    /// configuration from their leader.
    void ask(FaultScene& scene) {
        std::erase_if(waiting_, [&](const Waiting& one) {
            return scene.cluster.is_serving(one.host) &&
                   scene.topics.force_members(one.host, one.partition, one.left, scene.index);
        });
        if (!waiting_.empty()) {
            scene.stage_in(until_leaderless);
        }
    }

    struct Waiting {
        std::uint32_t host;
        std::uint32_t partition;
        broker::ForceMembers left;
    };
    std::vector<Waiting> waiting_;
    std::vector<std::uint32_t> forced_;  // the partitions whose voters were forced
    std::uint32_t tried_ = 0;
};

}  // namespace

std::unique_ptr<ActiveFault> make_forced_reconfiguration() {
    return std::make_unique<ForcedReconfiguration>();
}

}  // namespace brokersim
