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

void check_events(std::uint64_t events, std::uint64_t usual, Violations& violations) {
    violations.checked(Rule::l5);
    if (events > usual) {
        violations.add("L5.work", 0, [&] {
            return fmt::format("brokers and clients handled {} events; at most {} are expected",
                               events, usual);
        });
    }
}

}  // namespace brokersim
