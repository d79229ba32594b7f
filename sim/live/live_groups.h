// LiveGroups: the consumer groups of a live run as the cluster sees them: their names there, and
// their coordinators.
#pragma once

#include "sim/live/coordinator_watch.h"
#include "sim/live/live_run.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// Groups are indexes into RunConfig::groups.
class LiveGroups {
public:
    LiveGroups(const Setting& setting, const LiveStage& stage);

    /// On an existing cluster the name has the id of the run, so that no other group is touched.
    [[nodiscard]] const std::string& name_of(std::uint32_t group) const { return names_[group]; }
    /// The last host that the cluster has named as the coordinator.
    [[nodiscard]] std::optional<std::uint32_t> coordinator_of(std::uint32_t group) const {
        return coordinators_[group];
    }
    /// Requires a coordinator.
    [[nodiscard]] const BrokerAddress& address_of(std::uint32_t group) const {
        return brokers_[coordinators_[group].value()];
    }
    /// A group for which the cluster has never named a coordinator, if there is one.
    [[nodiscard]] std::optional<std::uint32_t> uncoordinated() const;

    void begin_watching();
    /// Copies the watch's latest answers. Throws LiveError if the cluster refuses a group.
    void look();
    /// Deletes the groups, and returns the names of those that stay. Blocks.
    std::vector<std::string> delete_all() const;

private:
    Setting setting_;
    std::vector<BrokerAddress> brokers_;
    std::vector<std::string> names_;
    std::vector<std::optional<std::uint32_t>> coordinators_;
    std::optional<CoordinatorWatch> watch_;
};

}  // namespace brokersim
