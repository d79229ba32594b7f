// RecoveryRules: what a node recovers from its disk, and what it leaves there. Checks R24, B15 and
// B16.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class RecoveryRules : Checker {
public:
    explicit RecoveryRules(const Evidence& evidence);

    /// A new incarnation of the node begins, and must recover what its disk holds now. damage: what
    /// of it is unreadable; empty if the node can read all of it correctly.
    void on_start(std::uint32_t node, const Unreadable& damage);
    /// The replica is recovered, and its log known. damage_met: the disk gave the node wrong or
    /// unreadable bytes, which makes a loss B16 instead of R24.
    void on_recovered(std::uint32_t node, const broker::Replica& current, bool damage_met);
    /// The node stopped gracefully: what its memory holds must be durable.
    void on_clean_stop(std::uint32_t node);
    /// The node is about to lose power, and its disk has never lied or shown damage.
    void before_honest_power_loss(std::uint32_t node);
    /// The disk must still hold the committed entries that were durable before.
    void after_honest_power_loss(std::uint32_t node);

private:
    struct End {
        LogIndex index;
        std::uint64_t chain = 0;
    };
    /// What was on a disk when its node started.
    struct Found {
        End whole;  // of the log
        HardState state;
        bool damaged = false;        // some of it may read as something else
        End owed;                    // what of it a recovery must find all the same
        std::uint64_t setbacks = 0;  // of the disk until then
        bool awaited = false;        // the node does not serve yet
        std::uint64_t unproven = 0;  // last frames, which nothing behind proves
    };

    Found& found(std::uint32_t node, PartitionId partition) {
        return found_[(node - 1) * topics_.partitions().size() + partition.value()];
    }
    [[nodiscard]] End end_at(std::uint32_t node, PartitionId partition, LogIndex index) const;
    void compare_with_disk(Rule rule, std::uint32_t node, PartitionId partition, const char* when);

    std::vector<Found> found_;  // by replica
    std::vector<End> synced_;   // by partition, during a power loss
};

}  // namespace brokersim
