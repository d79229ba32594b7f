// Drills: copies the disks of the run for a drill, and reports what the drill finds.
#pragma once

#include "faults/engine/reach.h"
#include "sim/clients/setting.h"
#include "sim/drills/drill.h"
#include "sim/oracle/oracle.h"

namespace brokersim {

class Cluster;
class Disks;
class TopicLives;

class Drills final : public DrillControl {
public:
    Drills(const Setting& setting, Oracle& oracle, const Cluster& cluster, const Disks& disks,
           const TopicLives& lives)
        : setting_{setting}, oracle_{oracle}, cluster_{cluster}, disks_{disks}, lives_{lives} {}

    bool drill(std::uint32_t host, DrillAction action, std::uint64_t seed) override;

private:
    [[nodiscard]] DrillPlan plan(std::uint32_t host, DrillAction action, std::uint64_t seed) const;
    void report(const DrillPlan& plan, const DrillOutcome& outcome);

    Setting setting_;
    Oracle& oracle_;
    const Cluster& cluster_;
    const Disks& disks_;
    const TopicLives& lives_;
};

}  // namespace brokersim
