// Adds up the events per heartbeat, request, restart, message and connection attempt.
#include "sim/world/usual_events.h"

#include <fmt/core.h>

namespace brokersim {

std::uint64_t usual_events(const Setting& setting, const Hosts& hosts, std::uint64_t messages) {
    constexpr std::int64_t room = 8;
    const RunConfig& config = setting.config;
    std::int64_t const heartbeat = config.tuning.raft.heartbeat.nanoseconds();
    std::int64_t const beats = setting.now().nanoseconds() / heartbeat + 1;
    auto const partitions = static_cast<std::int64_t>(setting.topics.partitions().size());
    auto const brokers = std::int64_t{config.brokers};
    auto const requests = static_cast<std::int64_t>(setting.network.connections().requests());
    // A request is sent, answered and timed; its batch is sent, written, synced and confirmed on
    // each replica.
    std::int64_t const per_request = 3 + brokers * 6;
    // A message is passed to its producer, and may expire there. Requests do not bound these
    // events: one may carry thousands of messages, or none may be sent.
    constexpr std::uint64_t per_message = 2;
    // A client tries to connect after its back-off, is refused, and hears of the close. While all
    // brokers are down, it sends no request.
    constexpr std::uint64_t per_attempt = 3;
    auto const of_brokers = static_cast<std::uint64_t>(
        (beats * partitions * brokers * 3 + requests * per_request) * room);
    // A restart rewrites the hard state and the tail of each log, and removes leftover files.
    constexpr std::uint64_t per_recovered_log = 24;
    std::uint64_t recovered_logs = 0;
    for (const Host& host : hosts) {
        recovered_logs += host.ended.lives.size() * setting.topics.partitions().size();
    }
    return of_brokers + recovered_logs * per_recovered_log + messages * per_message +
           setting.network.connections().attempts() * per_attempt;
}

bool is_livelocked(std::uint64_t events, std::uint64_t usual) {
    // A generous factor, so that a burst of events early in a run is not taken for a livelock.
    constexpr std::uint64_t margin = 4;
    return events > margin * usual;
}

void check_work(const Setting& setting, const Hosts& hosts, RunChecks& checks) {
    const RunConfig& config = setting.config;
    // Followers that hear their leader do not campaign. So elections follow the timeouts that fit
    // into the run, and the transfers that an administrator or a stopping broker starts.
    Duration const least = std::max(
        config.tuning.raft.election_timeout - config.tuning.raft.heartbeat, Duration{1'000'000});
    auto const timeouts =
        static_cast<std::uint64_t>(setting.now().nanoseconds() / least.nanoseconds());
    for (const PartitionModel& partition : checks.model().partitions) {
        charge(checks.violations(), config.tuning, budgets::elections,
               {partition.elections, 0, partition.name,
                (timeouts + 1) * 4 + config.plan.size() * config.brokers});
    }
    Usage snapshots{.units = 0};
    for (const NodeLife& life : lives_of(hosts)) {
        using enum broker::Probe;
        snapshots.count += life.probes.count(snapshot_started);
        for (broker::Probe const cause : {log_compacted, leader_elected, recovery_started}) {
            snapshots.units += life.probes.count(cause) * config.brokers;
        }
    }
    charge(checks.violations(), config.tuning, budgets::snapshots_sent, snapshots);
}

}  // namespace brokersim
