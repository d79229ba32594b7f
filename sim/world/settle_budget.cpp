// Adds up the time that settling may take.
#include "sim/world/settle_budget.h"

#include "sim/clients/client.h"

#include <algorithm>

namespace brokersim {
namespace {

/// The true time that a timer of this length takes on the slowest clock.
Duration on_slowest_clock(const RunConfig& config, Duration length) {
    constexpr std::int64_t million = 1'000'000;
    std::int64_t pace = million;
    for (const NodeClock& clock : config.clocks) {
        pace = std::min(pace, million + clock.drift_ppm);
    }
    return length * million / pace;
}

/// A round trip whose receiver reads, writes and syncs.
Duration longest_exchange(const Setting& setting) {
    const RunConfig& config = setting.config;
    return setting.network.largest_latency() * 2 + slowest(config, config.disk_write) +
           slowest(config, config.disk_sync) + slowest(config, read_times(config));
}

/// How long work that a fault has delayed still takes on the healed hosts.
Duration remaining_delay(const Hosts& hosts, Time now) {
    Time last = now;
    for (const Host& host : hosts) {
        last = host.left_behind ? last : std::max(last, host.delayed_until());
    }
    return last - now;
}

}  // namespace

Duration longest_round(const Setting& setting) {
    return longest_exchange(setting) +
           on_slowest_clock(setting.config, setting.config.tuning.wal.group_window);
}

Duration settle_window(const Setting& setting, const Hosts& hosts) {
    const RunConfig& config = setting.config;
    const broker::RaftTuning& raft = config.tuning.raft;
    Duration longest_wait = config.tuning.broker.shutdown_grace;
    for (const ProducerConfig& producer : config.producers) {
        longest_wait = std::max(longest_wait, producer.delivery_timeout + producer.request_timeout +
                                                  longest_backoff(producer.retry_backoff) * 2 +
                                                  producer.linger);
    }
    // A client may run into its timeout at each broker that stays unhealed.
    std::int64_t const behind = std::ranges::count(hosts, true, &Host::left_behind);
    return remaining_delay(hosts, setting.now()) + longest_wait + raft.transfer_timeout +
           (raft.election_timeout + raft.election_jitter) * 20 + longest_round(setting) * 128 +
           harness_timeout(setting) * 5 * (1 + behind);
}

}  // namespace brokersim
