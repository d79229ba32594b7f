// PowerCuts: lists the instants at which power may fail, and cuts the power of all brokers at one
// of them. Cluster enumeration plays every such instant.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/oracle.h"
#include "sim/world/power_cut.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class Cluster;
class Processes;

class PowerCuts {
public:
    /// cut: the planned cut, or nullptr; must outlive the run. instants: if not nullptr, receives
    /// the number of each event in which a disk operation was submitted or completed, up to the end
    /// of the run phase.
    PowerCuts(const Setting& setting, const Oracle& oracle, Cluster& cluster, Processes& processes,
              const PowerCut* cut, std::vector<std::uint64_t>* instants)
        : setting_{setting},
          oracle_{oracle},
          cluster_{cluster},
          processes_{processes},
          cut_{cut},
          instants_{instants} {}

    /// Inline, because it is called after every event and most runs have neither a cut nor a list.
    void after_event() {
        if (cut_ != nullptr || instants_ != nullptr) {
            look();
        }
    }
    /// The durable state after the cut, by broker, then by partition; empty if no cut happened.
    [[nodiscard]] const std::vector<std::vector<AfterCut>>& after_cut() const { return after_cut_; }

private:
    void look();
    void cut_power();

    Setting setting_;
    const Oracle& oracle_;
    Cluster& cluster_;
    Processes& processes_;
    const PowerCut* cut_;
    std::vector<std::uint64_t>* instants_;
    /// Operations submitted and completed on all disks, at the last look().
    std::uint64_t disk_activity_ = 0;
    std::vector<std::vector<AfterCut>> after_cut_;
};

}  // namespace brokersim
