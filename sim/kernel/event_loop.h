// EventLoop: plays one simulated run, event by event, whatever system it has.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/kernel/phased_run.h"
#include "sim/kernel/seed_switches.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim {

class Machines;
class Violations;

class EventLoop : public PhasedRun {
public:
    enum class End : std::uint8_t {
        complete,
        cut_off,  // by run.max_events
        by_watch,
        livelock,  // events go on without progress, or none is left
    };
    /// Plays the run. Call it only once.
    End run();

protected:
    /// `drawn` must outlive the run. watch: may be nullptr.
    EventLoop(const RunConfig& drawn, std::uint32_t clients, Trace& to, const Branch& branch,
              RunWatch* watch);

    /// The parts of the subclass that the loop drives.
    struct Driven {
        Violations& violations;
        Machines& machines;
        FaultReach reach;
        const reports::History& history;
    };
    /// Called before the first event.
    virtual Driven begin() = 0;
    virtual void before_event() {}
    virtual void after_event() {}
    /// Called every few events. Returns whether they still make progress.
    virtual bool makes_progress() = 0;
    /// These two are called before and after the faults and the workload begin.
    virtual void end_warm_up() {}
    virtual void begin_run() {}
    /// The settle phase has begun: ends the faults.
    virtual void heal() = 0;
    /// Moves the settle and drain phases on. Returns when to call it again; nullopt: the run is
    /// over.
    virtual std::optional<Duration> advance() = 0;
    /// The run has ended in the phase `reached`.
    virtual void finish(End how, Phase reached) = 0;

    /// Does nothing if the run is over already.
    void end(End how);
    /// The number of events of nodes and clients, without those of faults and of advance().
    [[nodiscard]] std::uint64_t cluster_events() const {
        return scheduler.events() - harness_events_;
    }

private:
    /// Applies the limits of the run, and switches to another seed if that is due.
    void review();
    void next_event();
    void on_phase_event();
    void schedule(Phase awaited, Duration after);

    SeedSwitches switches_;
    RunWatch* watch_;
    std::optional<Driven> driven_;
    End end_ = End::complete;
    bool is_watched_ = false;  // by an observer or by conditions
    std::uint64_t harness_events_ = 0;
    std::uint64_t next_review_ = 0;  // the number of an event
};

}  // namespace brokersim
