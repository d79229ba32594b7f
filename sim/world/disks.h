// Disks: damage and power losses, what the damage budget allows, and what the cluster cannot be
// blamed for afterwards.
#pragma once

#include "sim/faults/disk_control.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class Cluster;
class FaultEngine;
class Processes;
class TopicLives;

/// What a power loss leaves on a disk: drawn, or as a fault or a planned power cut says.
struct Survival {
    CrashShape shape = CrashShape::drawn;
    std::optional<Remains> remains;
};

class Disks final : public DiskControl {
public:
    Disks(const Setting& setting, RunChecks& checks, Cluster& cluster, const TopicLives& lives,
          Processes& processes, FaultEngine& faults);

    /// The machine has lost power; its process is gone.
    CrashReport lose_power(Host& host, const Survival& loss);
    /// What of the disk a process that starts now cannot read; empty if nothing can be wrong.
    [[nodiscard]] Unreadable unreadable_on(const Host& host) const;
    /// Entries that counted as stored are gone from this disk: acknowledged messages may be lost.
    void declare_taken(const Host& host) const;

    // DiskControl
    [[nodiscard]] VirtualDisk& disk(std::uint32_t host) override;
    [[nodiscard]] const DiskTruth& truth() const override { return checks_.truth(); }
    [[nodiscard]] broker::Durability durability() const override {
        return setting_.config.tuning.wal.durability;
    }
    [[nodiscard]] BudgetAnswer ask_budget(std::uint32_t host, DamageClass damage,
                                          std::string_view by) override;
    [[nodiscard]] BudgetAnswer peek_budget(std::uint32_t host, DamageClass damage) const override;
    [[nodiscard]] BudgetAnswer peek_max_damaged(
        std::span<const std::uint32_t> hosts) const override;
    void pass_budget(std::uint32_t host, DamageClass damage, std::string_view by,
                     std::string_view why) override;
    [[nodiscard]] bool may_exceed_budget() const override {
        return setting_.config.limits.budget == Budget::beyond;
    }
    void replace_disk(std::uint32_t host, const DiskImage& image, bool new_identity) override;
    void repair(std::uint32_t host) override;
    /// Whether a power loss may take data that syncs reported durable.
    [[nodiscard]] bool syncs_may_lie(const DiskTraits& traits) const;

private:
    /// Whether the scenario allows what the budget does not.
    [[nodiscard]] bool may_exceed(const BudgetAnswer& answer) const {
        return !answer.allowed && !answer.always && may_exceed_budget();
    }
    /// Excuses loss and standstill of what this host holds from now on.
    void exceed_budget(const Host& host, DamageClass damage, std::string_view by,
                       std::string_view why);
    /// Remembers what the disk holds, as it is about to revert silently to an older state.
    void note_reverting(const Host& host);
    [[nodiscard]] CopiesView copies_of(std::uint32_t target, broker::PartitionId partition,
                                       DamageClass damage) const;
    /// Whether the disk of the host can be trusted with a vote in the partition.
    [[nodiscard]] bool can_vote(const Host& host, broker::PartitionId partition) const;
    /// Whether the disk holds all that it ever held, or has caught up with that.
    [[nodiscard]] bool is_whole(const Host& host) const;
    /// Whether a former disk of the host is still a voter of some partition.
    [[nodiscard]] bool has_lost_voter(const Host& host) const;
    /// Whether the host may still ask for or give a vote in a term up to this one.
    [[nodiscard]] bool has_open_vote(const Host& host, broker::PartitionId partition,
                                     broker::Term term) const;
    /// Whether a disk that silently reverts could take back a committed change of members.
    [[nodiscard]] bool would_revert_members() const;

    Setting setting_;
    RunChecks& checks_;
    LossLedger& losses_;
    Cluster& cluster_;
    const TopicLives& lives_;
    Processes& processes_;
    FaultEngine& faults_;
    bool plans_lost_fsync_;
    bool plans_sync_error_;
};

}  // namespace brokersim
