// HealedCore: heals a set of brokers with a quorum of every partition, and leaves the others as the
// faults left them. The cluster must make progress without them, as after a disaster.
//
// The brokers that stay behind are drawn among those that are down, paused or cut off when the
// faults end, as long as the remaining undamaged brokers (the core) keep a quorum of every current
// configuration. A broker that is partly cut off becomes cut off from all others, in the same
// directions. Otherwise a leader that reaches a quorum but not all of its followers could stay
// leader permanently (Raft thesis 6.4: it need not step down), and no broker could be blamed for
// what those followers miss.
//
// All brokers are healed after all if a pending membership change leaves the core without a quorum,
// or if no broker in the core can win an election. The cluster is then judged as if no broker had
// stayed behind.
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

    /// Draws which brokers stay unhealed. Must be called before the faults end.
    void choose();
    /// Called when the faults end: heals the chosen brokers, and keeps the others cut off as they
    /// were.
    void heal();
    void heal_all();
    /// By host, whether it stays unhealed; empty if choose() was not called.
    [[nodiscard]] std::vector<bool> behind() const;
    [[nodiscard]] bool any_left_behind() const;
    /// Whether choose() was called, even if it left no broker behind.
    [[nodiscard]] bool chosen() const { return !residues_.empty(); }
    /// Whether the healed brokers are a quorum of every partition, whatever configuration is
    /// current.
    [[nodiscard]] bool keeps_quorum() const { return keeps_quorum(members()); }
    /// Whether each partition has a healed voter that could win an election: a quorum has logs that
    /// are not more up-to-date than its own (Raft paper, 5.4.1). A forced configuration needs all
    /// votes.
    [[nodiscard]] bool can_elect() const;
    enum class Fences : std::uint8_t { obeyed, ignored };
    [[nodiscard]] bool can_elect(broker::PartitionId partition,
                                 Fences fences = Fences::obeyed) const;

private:
    /// The state in which the faults left a host.
    struct Residue {
        bool down = false;
        bool paused = false;
        bool cut_in = false;  // at least one other broker cannot reach it
        bool cut_out = false;

        [[nodiscard]] bool any() const { return down || paused || cut_in || cut_out; }
    };
    [[nodiscard]] Residue residue_of(const Host& host) const;
    [[nodiscard]] std::vector<bool> members() const;
    [[nodiscard]] bool keeps_quorum(const std::vector<bool>& core) const;
    [[nodiscard]] bool keeps_quorum(const std::vector<bool>& core,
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
