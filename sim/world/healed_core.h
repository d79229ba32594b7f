// HealedCore: heals a set of brokers with a quorum of every partition, and leaves the others as the
// faults left them. The cluster must make progress without them, as after a disaster.
//
// The brokers that stay behind are drawn among those that are down, paused or cut off when the
// faults end, as long as the remaining trustworthy brokers keep a quorum of every current
// configuration. A broker that is partly cut off becomes cut off from all others, in the same
// directions: a leader that reaches a quorum but not all of its followers may stay leader
// permanently (thesis 6.4: it need not step down), and no broker could be blamed for what the
// others miss. Should the brokers settle on members of which the core has no quorum (an entry of a
// change that was under way), or should the log that a quorum needs have stayed behind, all brokers
// are healed. The cluster is judged then as if no broker had stayed behind.
#pragma once

#include "broker_core/base/random.h"
#include "sim/world/cluster.h"

#include <vector>

namespace brokersim {

class Machines;
class Processes;
class TopicLives;

class HealedCore {
public:
    HealedCore(const Setting& setting, Cluster& cluster, const TopicLives& lives,
               Machines& machines, Processes& processes);

    /// Draws which brokers stay behind. Before the faults end.
    void choose();
    /// The faults are over: heals the core, and cuts off the others as they were before.
    void heal();
    void heal_everybody();
    /// By host, whether it stays behind; empty: no broker had to.
    [[nodiscard]] std::vector<bool> behind() const;
    [[nodiscard]] bool anybody_behind() const;
    /// Whether brokers could have stayed behind in this run.
    [[nodiscard]] bool chosen() const { return !residues_.empty(); }
    /// Whether the core still has a quorum of every partition, whatever configuration is current.
    [[nodiscard]] bool is_enough() const { return is_enough(members()); }
    /// Whether each partition has a voter in the core to which a quorum would grant its vote: their
    /// logs are not more up-to-date (Raft paper, 5.4.1). A forced configuration needs all votes.
    [[nodiscard]] bool can_elect() const;
    enum class Fences : std::uint8_t { obeyed, ignored };
    [[nodiscard]] bool can_elect(broker::PartitionId partition,
                                 Fences fences = Fences::obeyed) const;

private:
    /// What the faults left of a host.
    struct Residue {
        bool down = false;
        bool paused = false;
        bool cut_in = false;  // from some other broker
        bool cut_out = false;

        [[nodiscard]] bool any() const { return down || paused || cut_in || cut_out; }
    };
    [[nodiscard]] Residue residue_of(const Host& host) const;
    [[nodiscard]] std::vector<bool> members() const;
    [[nodiscard]] bool is_enough(const std::vector<bool>& core) const;
    [[nodiscard]] bool is_enough(const std::vector<bool>& core,
                                 const broker::PartitionInfo& info) const;
    void heal_host(Host& host);
    void cut_off(const Host& host);

    Setting setting_;
    Cluster& cluster_;
    const TopicLives& lives_;
    Machines& machines_;
    Processes& processes_;
    broker::Random random_;
    std::vector<Residue> residues_;  // by host; empty: the scenario heals all brokers
};

}  // namespace brokersim
