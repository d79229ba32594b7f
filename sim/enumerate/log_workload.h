// The workload of a recorded log: the scenario's batches, and the latencies of its disk.
#pragma once

#include "scenarios/src/format/run_config.h"
#include "sim/devices/virtual_disk.h"
#include "sim/enumerate/io_trace.h"

#include <cstdint>
#include <deque>
#include <vector>

namespace brokersim::enumeration {

/// Pending completions, each at its own random time.
class LatencyTimer final : public DiskTimer {
public:
    explicit LatencyTimer(const RunConfig& config)
        : config_{config}, random_{config.seed, "enumerate.disk"} {}

    void schedule(Op op, std::uint32_t slot) override {
        const Distribution& latency = op == Op::sync ? config_.disk_sync : config_.disk_write;
        Due const due{now + Duration{latency.draw(random_)}, slot};
        auto const behind = std::upper_bound(
            due_.begin(), due_.end(), due, [](const Due& a, const Due& b) { return a.at < b.at; });
        due_.insert(behind, due);
    }
    [[nodiscard]] Time next() const { return due_.empty() ? Time::never() : due_.front().at; }
    std::uint32_t take() {
        std::uint32_t const slot = due_.front().slot;
        due_.pop_front();
        return slot;
    }

    Time now;

private:
    struct Due {
        Time at;
        std::uint32_t slot;
    };
    const RunConfig& config_;
    broker::Random random_;
    std::deque<Due> due_;  // by time, then in order of submission
};

/// A client's batch that has not arrived yet.
struct Batch {
    Duration at;  // arrival time, counted from the opening of the log
    std::uint32_t records = 0;
    Bytes payload;
};

/// The scenario's messages in batches of its size, ascending by time. Without retries, and on one
/// partition.
std::vector<Batch> draw_batches(const RunConfig& config, broker::Random& random);

/// Whether a write to a segment holds an entry of a client.
bool carries_batch(ByteSpan data);

}  // namespace brokersim::enumeration
