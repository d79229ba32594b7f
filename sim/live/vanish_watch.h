// VanishWatch: finds the partitions that a cluster no longer has.
//
// One response proves nothing, because a broker that has just started may have stale metadata. A
// partition has vanished once every broker has reported it as unknown, without a break, for
// `denied_for`.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/leader_watch.h"

#include <atomic>
#include <chrono>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace brokersim {

class VanishWatch {
public:
    static constexpr std::chrono::seconds denied_for{10};

    /// Polls the brokers only while `leaders` reports an unknown partition. brokers: HOST:PORT of
    /// each one. Requires that all partitions have existed, and that `brokers` is not empty.
    VanishWatch(const broker::Topics& topics, const LeaderWatch& leaders,
                std::vector<std::string> brokers);
    VanishWatch(const VanishWatch&) = delete;
    VanishWatch& operator=(const VanishWatch&) = delete;
    ~VanishWatch();

    /// Whether each partition has vanished, by partition id. Once true, it stays true.
    [[nodiscard]] std::vector<bool> vanished() const;

private:
    void watch();
    [[nodiscard]] std::vector<bool> denied_by_all() const;

    const broker::Topics& topics_;
    const LeaderWatch& leaders_;
    std::vector<std::string> brokers_;
    mutable std::mutex mutex_;
    std::vector<bool> vanished_;
    std::atomic<bool> stops_ = false;
    std::thread thread_;
};

}  // namespace brokersim
