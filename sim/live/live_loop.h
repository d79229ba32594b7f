// LiveLoop: plays scheduled work in real time, and polls processes, clients and proxies.
//
// A command of the user may take many seconds to stop or start a broker. The clients keep running
// meanwhile, since a stop under load is what the run is meant to test. The scenario's schedule is
// suspended: faults keep their order and spacing, and an outage lasts as long as the scenario says.
#pragma once

#include "sim/live/leader_watch.h"
#include "sim/live/live_parts.h"
#include "sim/live/vanish_watch.h"

#include <chrono>
#include <optional>

namespace brokersim {

class LiveLoop {
public:
    LiveLoop(const LiveRound& round, LiveParts& parts);
    LiveLoop(const LiveLoop&) = delete;
    LiveLoop& operator=(const LiveLoop&) = delete;
    ~LiveLoop();

    /// Runs the loop until the condition holds, and returns whether it did within `timeout`. Time
    /// spent in the user's commands does not count. Throws LiveError.
    template <class Condition>
    bool wait_for(Duration timeout, Condition holds) {
        Time const until = scenario_time() + timeout;
        while (!holds()) {
            if (scenario_time() >= until) {
                return false;
            }
            turn();
        }
        return true;
    }
    /// Runs the loop until --rate allows another message, and counts one message of the harness.
    void wait_to_send();

    void watch_leaders();
    /// Starts to watch for partitions that vanish from the cluster. Requires that watch_leaders()
    /// was called, and that every partition has had a leader.
    void watch_for_vanishing();
    void stop_watching();

private:
    using Clock = std::chrono::steady_clock;

    [[nodiscard]] Time real_time() const;
    [[nodiscard]] Time scenario_time() const { return parts_.scheduler.now() - in_commands_; }
    void turn();
    /// One iteration of the loop while a user's shell command runs. A fault is waiting for that
    /// command, so this must not start another fault.
    void turn_during_command();
    void play_until(Time now);
    void play_fault(const Work& work);
    void play_step(const Work& work);
    void poll_clients();
    void note_paused_replicas();
    void rest();

    const LiveRound& round_;
    LiveParts& parts_;
    std::optional<LeaderWatch> leaders_;
    std::optional<VanishWatch> vanishing_;
    Clock::time_point began_ = Clock::now();
    Duration in_commands_;
};

}  // namespace brokersim
