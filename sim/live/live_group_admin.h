// LiveGroupAdmin: the administrator of consumer groups in a live run. It asks a coordinator once,
// in the background and bypassing any proxies.
#pragma once

#include "sim/live/group_requests.h"
#include "sim/live/live_groups.h"
#include "sim/live/observations.h"

#include <cstdint>
#include <future>
#include <list>
#include <optional>
#include <vector>

namespace brokersim {

class FaultEngine;

class LiveGroupAdmin {
public:
    LiveGroupAdmin(const Setting& setting, const LiveGroups& groups, Observations& observations,
                   FaultEngine& faults)
        : setting_{setting}, groups_{groups}, observations_{observations}, faults_{faults} {}

    /// Whether a real administrator can do that.
    static bool can(GroupAction action);
    /// Requires can(action). offsets: for set_offsets, by partition id.
    void begin(std::uint32_t element, std::uint32_t group, GroupAction action,
               std::vector<std::int64_t> offsets);
    /// Records the requests that have ended, and marks the answered ones effective.
    void work();
    [[nodiscard]] bool is_busy() const { return !calls_.empty(); }
    /// Records the offsets of the groups that have not told them yet, and returns whether all have.
    bool read_final_offsets();

private:
    struct Call {
        std::uint32_t element;
        std::uint32_t group;
        GroupAction action;
        std::vector<std::int64_t> offsets;
        std::future<AdminOutcome> outcome{};
    };
    void record(const Call& call, reports::OpType type);

    Setting setting_;
    const LiveGroups& groups_;
    Observations& observations_;
    FaultEngine& faults_;
    std::list<Call> calls_;
    std::uint32_t groups_read_ = 0;
    std::future<std::optional<std::vector<std::int64_t>>> fetching_;
};

}  // namespace brokersim
