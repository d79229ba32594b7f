// CoordinatorWatch: polls the brokers for the coordinator of each group, with FindCoordinator.
#pragma once

#include "sim/live/group_requests.h"

#include <atomic>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace brokersim {

class CoordinatorWatch {
public:
    /// brokers: with addresses that bypass any proxies.
    CoordinatorWatch(std::vector<BrokerAddress> brokers, std::vector<std::string> groups);
    CoordinatorWatch(const CoordinatorWatch&) = delete;
    CoordinatorWatch& operator=(const CoordinatorWatch&) = delete;
    ~CoordinatorWatch();

    /// The last answer about each group.
    [[nodiscard]] std::vector<FoundCoordinator> coordinators() const;

private:
    void watch();

    std::vector<BrokerAddress> brokers_;
    std::vector<std::string> groups_;
    mutable std::mutex mutex_;
    std::vector<FoundCoordinator> coordinators_;
    std::atomic<bool> stops_ = false;
    std::thread thread_;
};

}  // namespace brokersim
