// Stand-ins for what only a simulation has, such as simulated disks. playable.h keeps every fault
// that needs them out of the plan, so any call is a bug in the harness.
#pragma once

#include "sim/faults/disk_control.h"
#include "sim/faults/drill_control.h"

#include <stdexcept>

namespace brokersim {

[[noreturn]] inline void refuse_live() {
    throw std::logic_error{"a live run plays a fault that only a simulation can play"};
}

class NoDisks final : public DamageControl {
public:
    VirtualDisk& disk(std::uint32_t) override { refuse_live(); }
    const DiskTruth& truth() const override { refuse_live(); }
    broker::Durability durability() const override { refuse_live(); }
    BudgetAnswer ask_budget(std::uint32_t, DamageClass, std::string_view) override {
        refuse_live();
    }
    BudgetAnswer peek_budget(std::uint32_t, DamageClass) const override { refuse_live(); }
    BudgetAnswer peek_max_damaged(std::span<const std::uint32_t>) const override { refuse_live(); }
    void pass_budget(std::uint32_t, DamageClass, std::string_view, std::string_view) override {
        refuse_live();
    }
    bool may_exceed_budget() const override { return false; }
    void replace_disk(std::uint32_t, const DiskImage&, bool) override { refuse_live(); }
    void repair(std::uint32_t) override { refuse_live(); }
};

class NoDrills final : public DrillControl {
public:
    bool drill(std::uint32_t, DrillAction, std::uint64_t) override { refuse_live(); }
};

}  // namespace brokersim
