// GroupStory: copies the ops of consumer groups from the history into the timeline, with the events
// in which they happened.
#pragma once

#include "reports/diagnosis/timeline.h"
#include "reports/history.h"

#include <map>
#include <vector>

namespace brokersim {

class GroupStory {
public:
    /// Both must outlive the last call of catch_up().
    GroupStory(const reports::History& history, reports::Timeline& timeline)
        : history_{history}, timeline_{timeline} {}

    /// Adds the ops that were recorded since the last call, which belong to this event.
    void catch_up(std::uint64_t event);

private:
    struct Client {
        std::uint32_t index;  // into Timeline::group_clients
        /// The outcome and the offsets of its latest commit.
        std::pair<reports::OpType, std::vector<reports::GroupStep::Part>> commit{};
        std::vector<std::uint32_t> reading{};  // partitions polled since its last assign or reset
    };

    Client& client_of(const reports::History::Op& op);
    [[nodiscard]] std::uint32_t partition_of(reports::KeyId key);
    [[nodiscard]] std::vector<reports::GroupStep::Part> parts_of(const reports::History::Op& op);
    /// Updates the client's state, and returns GroupStep::is_routine.
    static bool follow(Client& client, const reports::GroupStep& step);

    const reports::History& history_;
    reports::Timeline& timeline_;
    std::map<reports::ProcessId, Client> clients_;
    std::map<reports::KeyId, std::uint32_t> partitions_;
    std::uint32_t next_op_ = 0;
};

}  // namespace brokersim
