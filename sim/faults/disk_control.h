// DiskControl: how faults reach the disks, within the damage budget.
#pragma once

#include "broker_core/base/tuning.h"
#include "faults/budget.h"
#include "sim/devices/virtual_disk.h"

#include <cstdint>
#include <span>
#include <string_view>

namespace brokersim {

class DiskTruth;

class DiskControl {
public:
    DiskControl() = default;
    DiskControl(const DiskControl&) = delete;
    DiskControl& operator=(const DiskControl&) = delete;
    virtual ~DiskControl() = default;

    [[nodiscard]] virtual VirtualDisk& disk(std::uint32_t host) = 0;
    [[nodiscard]] virtual broker::Durability durability() const = 0;
};

/// Damage needs a model of the files, which tells how much of it a correct system survives.
class DamageControl : public DiskControl {
public:
    [[nodiscard]] virtual const DiskTruth& truth() const = 0;
    /// Whether the damage budget allows damage to this disk now, for every partition on it. A
    /// caller that gets permission must do the damage at once: if the scenario allows exceeding the
    /// budget, this call already records the excess. by: the fault, for reports.
    [[nodiscard]] virtual BudgetAnswer ask_budget(std::uint32_t host, DamageClass damage,
                                                  std::string_view by) = 0;
    /// Like ask_budget(), but records nothing and grants no permission.
    [[nodiscard]] virtual BudgetAnswer peek_budget(std::uint32_t host,
                                                   DamageClass damage) const = 0;
    /// Whether max_damaged allows damage to all of these disks at once.
    [[nodiscard]] virtual BudgetAnswer peek_max_damaged(
        std::span<const std::uint32_t> hosts) const = 0;
    /// Records that the caller is doing damage beyond the budget now.
    virtual void pass_budget(std::uint32_t host, DamageClass damage, std::string_view by,
                             std::string_view why) = 0;
    /// Whether the scenario allows damage beyond the budget.
    [[nodiscard]] virtual bool may_exceed_budget() const = 0;
    /// Cuts the host's power and replaces the content of its disk. The host stays down.
    virtual void replace_disk(std::uint32_t host, const DiskImage& image, bool new_identity) = 0;
    /// Records that an operator has removed the damage that kept the broker from starting.
    virtual void repair(std::uint32_t host) = 0;
};

}  // namespace brokersim
