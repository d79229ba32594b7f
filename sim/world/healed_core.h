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

class HealedCore {
public:
    explicit HealedCore(Cluster& cluster) : cluster_{cluster} {}

    /// Draws which brokers stay unhealed. Must be called before the faults end.
    void choose();
    /// Called when the faults end: heals the chosen brokers, and keeps the others cut off as they
    /// were.
    void heal();
    void heal_all();
    /// By host, whether it stays unhealed; empty if choose() was not called.
    [[nodiscard]] std::vector<bool> behind() const;
    /// Whether choose() was called, even if it left no broker behind.
    [[nodiscard]] bool chosen() const { return !residues_.empty(); }
    /// Whether some broker stays behind, and the others lack a quorum of some partition.
    [[nodiscard]] bool lacks_quorum() const;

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
    [[nodiscard]] bool keeps_quorum(const broker::PartitionInfo& info) const;
    void heal_host(Host& host);
    void cut_off(const Host& host);

    Cluster& cluster_;
    const Oracle& oracle_ = cluster_.oracle();
    Hosts& hosts_ = cluster_.hosts();
    broker::Random random_{oracle_.config.seed, "heal.core"};
    std::vector<Residue> residues_;  // by host; empty: the scenario heals all brokers
};

}  // namespace brokersim
