// LiveWorld: the parts of a live run, and the loop that plays their scheduled work in real time.
//
// A command of the user may take many seconds to stop or start a broker. The clients keep running
// meanwhile, since a stop under load is what the run is meant to test. The scenario's schedule is
// suspended: faults keep their order and spacing, and an outage lasts as long as the scenario says.
#pragma once

#include "sim/kernel/phased_run.h"
#include "sim/live/live_clients.h"
#include "sim/live/live_cluster.h"
#include "sim/live/live_members.h"
#include "sim/live/proxies.h"

#include <chrono>

namespace brokersim {

class LiveWorld : public PhasedRun {
public:
    LiveWorld(const LiveRound& played, Trace& to);
    ~LiveWorld() override { stage.brokers->during_commands({}); }

    /// Runs the loop until the condition holds, and returns whether it did within `timeout`. Time
    /// spent in the user's commands does not count.
    bool wait_for(Duration timeout, const std::function<bool()>& holds);
    /// Runs the loop until --rate allows another message, and counts one message of the harness.
    void wait_to_send();

    // Some parts keep references to later ones, and use them only during the run.
    const LiveRound& round;
    broker::Topics topics;
    Recorder recorder;
    Setting setting;
    Observations observations;
    LiveStage stage;
    LiveHosts hosts;
    LiveCluster cluster;
    LiveClients clients;
    LiveGroups groups;
    LiveMembers members;

private:
    [[nodiscard]] Time real_time() const;
    void turn();
    /// One iteration of the loop while a user's shell command runs. A fault is waiting for that
    /// command, so this must not start another fault.
    void turn_during_command();
    void play_until(Time now);
    void play_fault(const Work& work);
    void play_step(const Work& work);
    void poll_clients();
    void note_paused_replicas();

    std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
    Duration in_commands_;
};

}  // namespace brokersim
