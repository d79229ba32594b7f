// Compares the last timer step of a leader with its last message to each member.
#include "sim/oracle/invariants/heartbeats.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

Heartbeats::Heartbeats(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      interval_{tuning.raft.heartbeat},
      leaderships_(topics_.partitions().size() * topics_.brokers(),
                   Leadership{.sent_at = std::vector<Time>(topics_.brokers())}) {}

void Heartbeats::on(const LeaderTimerFired& event) {
    const auto& [node, leader, now] = event;
    PartitionId const partition = leader.partition();
    Leadership& led = leadership(node, partition);
    const InfoLog& memory = logs_.memory(node, partition);
    LogIndex const changed = memory.configuration_index(memory.last_index());
    Time const judged = std::exchange(led.timer_at, now);
    if (led.term != leader.raft().term() || led.changed != changed || logs_.has_ended(partition)) {
        led.term = leader.raft().term();
        led.changed = changed;
        led.since = now;
        return;
    }
    violations_.checked(Rule::l9);
    for (const auto& peer : std::get<broker::raft::Leader>(leader.raft().role()).peers()) {
        std::uint32_t const member = peer.member.id.value();
        Duration const silence = judged - std::max(led.since, led.sent_at[member - 1]);
        if (member != node && silence > interval_) {
            violations_.add("L9.silent", node, [&] {
                return fmt::format(
                    "n{} leads {} and has sent n{} nothing for {} ms; a heartbeat is due after {}",
                    node, topics_.label(partition), member, silence.nanoseconds() / 1'000'000,
                    interval_.nanoseconds() / 1'000'000);
            });
        }
    }
}

}  // namespace brokersim
