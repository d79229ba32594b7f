// Steps: runs one step of a broker's node, and applies its effects.
//
// The order matters. First the invariants see what the step changed. Then its messages leave and
// its answers reach the network. Then faults and workload steps that wait for one of its events are
// notified, and the timer for the node's next deadline is set.
#pragma once

#include "sim/oracle/oracle.h"

#include <cstdint>

namespace brokersim {

class Announcements;
class FaultEngine;
class Processes;
class TopicLives;

class Steps {
public:
    Steps(Oracle& oracle, Processes& processes, TopicLives& lives, FaultEngine& faults,
          Announcements& announcements)
        : setting_{oracle},
          oracle_{oracle},
          processes_{processes},
          lives_{lives},
          faults_{faults},
          announcements_{announcements} {}

    /// Gives the event to the host's node. The process may be gone afterwards.
    void step(Host& host, const broker::Event& event);
    /// The host closes the connection of a client.
    void close(const Host& host, std::uint32_t connection);

private:
    /// Passes the datagrams, responses and connection changes of the step to the network.
    void release_effects(Host& host);
    /// Lets the connection claim memory a moment later.
    void await_room(const Host& host, std::uint32_t id);
    /// Marks the memory limit as effective if it made a request wait.
    void credit_memory(Host& host);
    /// The inputs of a step: its event, the node's clock, the number of disk operations submitted
    /// before it, and the node's state before it.
    struct StepDone {
        const broker::Event& event;
        broker::Instant clock;
        std::uint64_t submitted;
        broker::NodeState began_in;
    };
    void after_step(Host& host, const StepDone& done);
    void trace_facts(const Host& host) const;
    void record_leaders(const Host& host);
    /// Carries out the planned crash: only a random prefix of the step's effects happens.
    /// submitted: the number of disk operations that the host had submitted before the step.
    void crash_inside(Host& host, std::uint64_t submitted);
    void note_recovered(Host& host);
    void send_datagram(const Host& host, Effect& effect);
    void respond(Host& host, Effect& effect);
    void send_response(Host& host, Effect& effect, const RequestTag& tag,
                       const Oracle::Answer& answer);
    void set_reading(std::uint32_t connection, bool reads) const;

    Setting setting_;
    Oracle& oracle_;
    Processes& processes_;
    TopicLives& lives_;
    FaultEngine& faults_;
    Announcements& announcements_;
};

/// Schedules the delivery of the connection's next buffered request or close, if the broker is
/// reading from it.
void schedule_unread(const Setting& setting, std::uint32_t connection);

}  // namespace brokersim
