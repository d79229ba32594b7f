// Metrics of a run: the brokers' gauges sampled on virtual time, in a fixed number of samples.
//
// Sampling has no effect on the run: it schedules no event and changes no hash. When the buffer is
// full, every second sample is dropped and the interval doubles. So even the longest run keeps its
// samples evenly spaced, and the buffer at least half full. Nothing is allocated after
// construction.
#pragma once

#include "broker_core/broker/metrics.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

namespace brokersim {

using broker::Duration;
using broker::Time;

/// The metrics of the whole cluster at one instant. Gauges and counters are summed over the brokers
/// that are up; counters also include earlier incarnations.
struct MetricsSample {
    Time at;
    broker::NodeMetrics cluster;
};

class MetricsSampler {
public:
    static constexpr std::size_t samples_max = 64;

    /// interval: the initial time between samples.
    explicit MetricsSampler(Duration interval) : interval_{interval} {}

    [[nodiscard]] bool due(Time now) const { return now >= next_; }
    void add(Time now, const broker::NodeMetrics& cluster);
    [[nodiscard]] std::size_t count() const { return count_; }
    [[nodiscard]] const MetricsSample& sample(std::size_t i) const { return samples_[i]; }
    [[nodiscard]] Duration interval() const { return interval_; }

private:
    std::array<MetricsSample, samples_max> samples_;
    std::size_t count_ = 0;
    Duration interval_;
    Time next_;
};

/// Summary of the samples for a report.
struct MetricsSummary {
    struct Gauge {
        std::uint64_t mean = 0;
        std::uint64_t max = 0;
    };
    std::uint64_t samples = 0;
    Duration interval;
    std::array<Gauge, 8> gauges;  // in the order of the table in metrics.cpp
    Gauge log_bytes_per_second;   // the write rate between two consecutive samples
    std::uint64_t log_written_bytes = 0;
    std::uint64_t syncs = 0;
    Duration sync_time_mean;
    Duration sync_time_max;
    std::uint64_t elections_won = 0;
};
/// end: the counters at the end of the run.
MetricsSummary summarize(const MetricsSampler& sampler, const broker::NodeMetrics& end);

/// One JSON object; gauges as [mean, max], times in microseconds.
std::string metrics_json(const MetricsSummary& summary);
/// The summary as a few lines of readable text.
std::string metrics_text(const MetricsSummary& summary);

}  // namespace brokersim
