// ClientAdmission: decides when a starting broker accepts clients. Before that they are turned
// away, so that they try another broker at once instead of being told to wait.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/server/config.h"

#include <algorithm>

namespace broker::server {

class ClientAdmission {
public:
    explicit ClientAdmission(const ServerConfig& config)
        : partitions_{static_cast<std::uint32_t>(config.topics->partitions().size())},
          patience_{config.tuning.raft.election_timeout * 5} {}

    /// Opens once every replica is recovered and has known a leader. A partition without a majority
    /// finds none, so after a while the clients of the other partitions are served anyway.
    void review(Time now, const Node& node) {
        if (!node.accepting() || !node.serving()) {
            deadline_ = Time::never();
            return;
        }
        deadline_ = std::min(deadline_, now + patience_);
        while (awaited_.value() < partitions_ &&
               (node.replica(awaited_) == nullptr || node.leader_of(awaited_, now) != BrokerId{})) {
            ++awaited_;
        }
        is_open_ = awaited_.value() == partitions_ || now >= deadline_;
    }

    [[nodiscard]] bool is_open() const { return is_open_; }

    [[nodiscard]] Time next_deadline() const { return is_open_ ? Time::never() : deadline_; }

private:
    std::uint32_t partitions_;
    Duration patience_;
    PartitionId awaited_;  // the first one that has not known a leader
    Time deadline_ = Time::never();
    bool is_open_ = false;
};

}  // namespace broker::server
