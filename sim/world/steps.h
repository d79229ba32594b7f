// Steps: one step of a broker's node and everything that follows from it.
//
// The order matters. First the invariants see what the step changed. Then its messages leave and
// its answers reach the network. Then faults and workload steps that wait for one of its events are
// notified, and the timer for the node's next deadline is set.
#pragma once

#include "sim/world/host.h"
#include "sim/world/run_checks.h"
#include "sim/world/setting.h"

#include <cstdint>

namespace brokersim {

class Announcements;
class Cluster;
class FaultEngine;
class Processes;
class TopicLives;

class Steps {
public:
    Steps(const Setting& setting, RunChecks& checks, Cluster& cluster, Processes& processes,
          TopicLives& lives, FaultEngine& faults, Announcements& announcements);

    /// Gives the event to the host's node. The process may be gone afterwards.
    void step(Host& host, const broker::Event& event);

private:
    /// What the node sent leaves its machine.
    void release_effects(Host& host);
    void on_tripped_check(Host& host, const broker::CheckFailure& failure);
    /// R25: the rules read the entries of a step after it, so they cannot follow a node that has
    /// compacted them already.
    [[nodiscard]] bool keeps_new_entries(const Host& host);
    /// Credits the memory limit that made a request wait.
    void credit_memory(Host& host);
    /// A step of a node: what it got, when by its own clocks, and the disk operations before it.
    struct StepDone {
        const broker::Event& event;
        broker::Instant clock;
        std::uint64_t submitted;
        broker::NodeState began_in;
    };
    void after_step(Host& host, const StepDone& done);
    void trace_facts(const Host& host) const;
    void record_leaders(const Host& host);
    /// The planned crash happens: some of the last effects of the step never happen. submitted:
    /// disk operations of the host before the step.
    void crash_inside(Host& host, std::uint64_t submitted);
    void note_recovered(Host& host);
    void send_datagram(const Host& host, Effect& effect);
    void respond(Host& host, Effect& effect);
    void send_response(Host& host, Effect& effect, const RequestTag& tag,
                       const RunChecks::Answer& answer);
    void set_reading(std::uint32_t connection, bool reads) const;

    Setting setting_;
    RunChecks& checks_;
    Cluster& cluster_;
    Processes& processes_;
    TopicLives& lives_;
    FaultEngine& faults_;
    Announcements& announcements_;
};

/// If the broker reads from the connection, the next request that waits on it is scheduled.
void schedule_unread(const Setting& setting, std::uint32_t connection);

}  // namespace brokersim
