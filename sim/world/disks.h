// Disks: applies power losses and disk replacements, enforces the damage budget, and declares which
// losses are legal afterwards.
#pragma once

#include "faults/engine/reach.h"
#include "sim/oracle/oracle.h"
#include "sim/world/power_cut.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class Cluster;

/// Which unsynced data survives a power loss: drawn at random, or dictated by a fault (`shape`) or
/// by a planned power cut (`remains`).
struct Survival {
    CrashShape shape = CrashShape::drawn;
    std::optional<Remains> remains;
};

class Disks final : public DamageControl {
public:
    Disks(Oracle& oracle, Cluster& cluster);

    /// Applies a power loss to the host's disk. Requires that its process is already gone.
    CrashReport lose_power(Host& host, const Survival& loss);
    /// A predicate for the byte ranges that a process starting now cannot read; empty if the disk
    /// has no faults.
    [[nodiscard]] Unreadable unreadable_on(const Host& host, WrongReads which) const;
    /// Declares a legal loss for each partition whose stored entries this disk has just lost.
    void declare_lost_entries(const Host& host) const;

    // DiskControl
    [[nodiscard]] VirtualDisk& disk(std::uint32_t host) override;
    [[nodiscard]] std::vector<Spot> spots(std::uint32_t host, std::uint32_t partition,
                                          DamageAt where) const override;
    [[nodiscard]] std::vector<Spot> frames(std::uint32_t host,
                                           std::uint32_t partition) const override;
    [[nodiscard]] Stored stored(std::uint32_t host, std::uint32_t partition) const override;
    [[nodiscard]] const DiskTruth& truth() const { return oracle_.truth(); }
    [[nodiscard]] broker::Durability durability() const override {
        return oracle_.config.tuning.wal.durability;
    }
    [[nodiscard]] BudgetAnswer ask_budget(std::uint32_t host, DamageClass damage,
                                          std::string_view by) override;
    [[nodiscard]] BudgetAnswer peek_budget(std::uint32_t host, DamageClass damage) const override;
    [[nodiscard]] BudgetAnswer peek_max_damaged(
        std::span<const std::uint32_t> hosts) const override;
    void pass_budget(std::uint32_t host, DamageClass damage, std::string_view by,
                     std::string_view why) override;
    [[nodiscard]] bool may_exceed_budget() const override {
        return oracle_.config.limits.budget == Budget::beyond;
    }
    void replace_disk(std::uint32_t host, const DiskImage& image, bool new_identity) override;
    void repair(std::uint32_t host) override;
    /// Whether the disk counts as undamaged for max_damaged: it was never damaged, or is fully
    /// repaired.
    [[nodiscard]] bool is_undamaged(const Host& host) const;

private:
    /// Whether a power loss may take data that syncs reported durable.
    [[nodiscard]] bool syncs_may_lie(const DiskTraits& traits) const;
    /// Whether it can do so by a torn sector at most.
    [[nodiscard]] bool only_tears(const DiskTraits& traits) const;
    /// Makes the lies about term and vote come true, before a power loss exposes the others.
    void keep_votes(Host& host);
    /// Whether the damage budget refuses the damage, but the scenario's budget mode `beyond` allows
    /// it anyway.
    [[nodiscard]] bool may_exceed(const BudgetAnswer& answer) const {
        return !answer.allowed && !answer.always && may_exceed_budget();
    }
    /// Records that the budget was exceeded, which from now on excuses loss and standstill of the
    /// partitions that this host may hold.
    void exceed_budget(const Host& host, DamageClass damage, std::string_view by,
                       std::string_view why);
    /// Records the committed indexes before the disk silently reverts to an older state, so that
    /// the LossLedger can tell when the broker has caught up again.
    void note_reverting(const Host& host);
    [[nodiscard]] CopiesView copies_of(std::uint32_t target, broker::PartitionId partition,
                                       DamageClass damage) const;
    /// Whether the disk of the host can be trusted with a vote in the partition.
    [[nodiscard]] bool can_vote(const Host& host, broker::PartitionId partition) const;
    /// Whether a former disk of the host is still a voter of some partition.
    [[nodiscard]] bool has_lost_voter(const Host& host) const;
    /// Whether the host may still ask for or give a vote in a term up to this one.
    [[nodiscard]] bool has_open_vote(const Host& host, broker::PartitionId partition,
                                     broker::Term term) const;
    /// Whether a disk that silently reverts could forget a committed membership change.
    [[nodiscard]] bool would_revert_members() const;

    Oracle& oracle_;
    LossLedger& losses_;
    Cluster& cluster_;
    bool plans_lost_fsync_;
    bool plans_sync_error_;
};

}  // namespace brokersim
