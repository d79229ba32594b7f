// Spiller: decides when a run moves its old data to the spill file, and moves it.
#pragma once

#include "sim/oracle/oracle.h"
#include "sim/world/intervention.h"

#include <cstdint>
#include <utility>

namespace brokersim {

class Spiller {
public:
    Spiller(Spilling spilling, Oracle& oracle) : spilling_{std::move(spilling)}, oracle_{oracle} {}

    /// Call only between two events: a spill invalidates all references to the data.
    void spill_if_due();

private:
    Spilling spilling_;
    Oracle& oracle_;
    /// Bytes written to the disks plus bytes read back from the spill file, at the last spill.
    std::uint64_t moved_bytes_ = 0;
};

}  // namespace brokersim
