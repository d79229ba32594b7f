// Thinning of samples, and their summary for reports.
#include "sim/world/metrics.h"

#include "broker_core/base/append_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::int64_t second_ns = 1'000'000'000;

struct GaugeRow {
    std::uint64_t broker::NodeMetrics::* member;
    const char* key;
    const char* words;
};
constexpr auto gauge_rows = std::to_array<GaugeRow>({
    {&broker::NodeMetrics::log_queued, "log_queued", "batches not stored yet"},
    {&broker::NodeMetrics::admitted_bytes, "admitted_bytes", "produce bytes in flight"},
    {&broker::NodeMetrics::uncommitted_bytes, "uncommitted_bytes", "uncommitted bytes"},
    {&broker::NodeMetrics::requests_unanswered, "requests_unanswered", "requests unanswered"},
    {&broker::NodeMetrics::requests_waiting, "requests_waiting", "requests waiting for room"},
    {&broker::NodeMetrics::fetches_parked, "fetches_parked", "fetches parked"},
    {&broker::NodeMetrics::logs_short_of_space, "logs_short_of_space", "logs short of space"},
    {&broker::NodeMetrics::logs_without_vote, "logs_without_vote", "damaged logs without a vote"},
});
static_assert(gauge_rows.size() == MetricsSummary{}.gauges.size());

MetricsSummary::Gauge gauge_of(const MetricsSampler& sampler, const GaugeRow& row) {
    MetricsSummary::Gauge gauge;
    std::uint64_t sum = 0;
    for (std::size_t i = 0; i < sampler.count(); ++i) {
        std::uint64_t const now = sampler.sample(i).cluster.*row.member;
        sum += now;
        gauge.max = std::max(gauge.max, now);
    }
    gauge.mean = sampler.count() == 0 ? 0 : sum / sampler.count();
    return gauge;
}

MetricsSummary::Gauge write_rate(const MetricsSampler& sampler) {
    MetricsSummary::Gauge rate;
    if (sampler.count() < 2) {
        return rate;
    }
    auto const between = [&](std::size_t from, std::size_t to) {
        const MetricsSample& early = sampler.sample(from);
        const MetricsSample& late = sampler.sample(to);
        auto const elapsed_ns = static_cast<std::uint64_t>((late.at - early.at).nanoseconds());
        std::uint64_t const bytes =
            late.cluster.log_written_bytes - early.cluster.log_written_bytes;
        return elapsed_ns == 0 ? 0 : bytes * std::uint64_t{second_ns} / elapsed_ns;
    };
    for (std::size_t i = 1; i < sampler.count(); ++i) {
        rate.max = std::max(rate.max, between(i - 1, i));
    }
    rate.mean = between(0, sampler.count() - 1);
    return rate;
}

std::int64_t micros(Duration duration) {
    return duration.nanoseconds() / 1'000;
}

}  // namespace

void MetricsSampler::add(Time now, const broker::NodeMetrics& cluster) {
    if (count_ == samples_max) {
        count_ = samples_max / 2;
        for (std::size_t i = 0; i < count_; ++i) {
            samples_[i] = samples_[i * 2];
        }
        interval_ = interval_ * 2;
    }
    samples_[count_] = MetricsSample{now, cluster};
    ++count_;
    next_ = now + interval_;
}

MetricsSummary summarize(const MetricsSampler& sampler, const broker::NodeMetrics& end) {
    MetricsSummary summary;
    summary.samples = sampler.count();
    summary.interval = sampler.interval();
    std::ranges::transform(gauge_rows, summary.gauges.begin(),
                           [&](const GaugeRow& row) { return gauge_of(sampler, row); });
    summary.log_bytes_per_second = write_rate(sampler);
    summary.log_written_bytes = end.log_written_bytes;
    summary.syncs = end.syncs;
    summary.sync_time_max = end.sync_time_max;
    if (end.syncs > 0) {
        summary.sync_time_mean =
            Duration{end.sync_time.nanoseconds() / static_cast<std::int64_t>(end.syncs)};
    }
    summary.elections_won = end.elections_won;
    return summary;
}

std::string metrics_json(const MetricsSummary& summary) {
    std::string text = fmt::format("{{\"samples\":{},\"interval_us\":{}", summary.samples,
                                   micros(summary.interval));
    auto const add = [&text](const char* name, const MetricsSummary::Gauge& gauge) {
        broker::append_text(text, ",\"{}\":[{},{}]", name, gauge.mean, gauge.max);
    };
    for (std::size_t i = 0; i < gauge_rows.size(); ++i) {
        add(gauge_rows[i].key, summary.gauges[i]);
    }
    add("log_bytes_per_s", summary.log_bytes_per_second);
    broker::append_text(
        text, ",\"log_written_bytes\":{},\"syncs\":{},\"sync_us\":[{},{}],\"elections\":{}}}",
        summary.log_written_bytes, summary.syncs, micros(summary.sync_time_mean),
        micros(summary.sync_time_max), summary.elections_won);
    return text;
}

std::string metrics_text(const MetricsSummary& summary) {
    std::string text = fmt::format(
        "metrics of all brokers, {} samples, one in {} ms; peaks between them are missed\n",
        summary.samples, micros(summary.interval) / 1'000);
    auto const add = [&text](const char* name, const MetricsSummary::Gauge& gauge) {
        broker::append_text(text, "  {:<26} mean {:>9}   max {:>9}\n", name, gauge.mean, gauge.max);
    };
    for (std::size_t i = 0; i < gauge_rows.size(); ++i) {
        add(gauge_rows[i].words, summary.gauges[i]);
    }
    add("log bytes per second", summary.log_bytes_per_second);
    broker::append_text(
        text, "  {} bytes written to logs, {} syncs (mean {} us, max {} us), {} elections\n",
        summary.log_written_bytes, summary.syncs, micros(summary.sync_time_mean),
        micros(summary.sync_time_max), summary.elections_won);
    return text;
}

}  // namespace brokersim
