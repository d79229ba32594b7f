// EventLoop: the time, the network and the phases of one run, whatever system it plays.
//
// Phases: warm-up (nodes start, no faults) - run (workload and faults) - settle (faults are over,
// and the system must recover) - drain (every log is read to its end). The judge comes after.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/kernel/run_context.h"
#include "sim/kernel/seed_switches.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim {

class FaultEngine;
class Machines;
class Violations;
class Workload;

class EventLoop : protected EventHandler {
public:
    enum class End : std::uint8_t {
        complete,
        cut_off,  // by run.max_events
        by_watch,
        livelock,  // events go on without progress, or none is left
    };
    /// Plays the run. Call it only once.
    End run();

    [[nodiscard]] const Scheduler& scheduler() const { return scheduler_; }

protected:
    /// `config` must outlive the run. watch: may be nullptr.
    EventLoop(const RunConfig& config, std::uint32_t clients, Trace& trace, const Branch& branch,
              RunWatch* watch);

    /// The parts of the subclass that the loop drives.
    struct Driven {
        Violations& violations;
        Machines& machines;
        FaultEngine& faults;
        Workload& workload;
    };
    /// Called before the first event.
    virtual Driven begin() = 0;
    virtual void before_event() {}
    /// Handles an event of a process, a disk, a connection or a client.
    virtual void deliver(const Work& work) = 0;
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

    [[nodiscard]] RunContext context() { return {config_, phase_, trace_, scheduler_, network_}; }
    [[nodiscard]] Phase phase() const { return phase_; }
    void begin_drain() { enter(Phase::drain, "drain"); }
    /// Does nothing if the run is over already.
    void end(End how);
    /// The number of events of nodes and clients, without those of faults and of advance().
    [[nodiscard]] std::uint64_t cluster_events() const {
        return scheduler_.events() - harness_events_;
    }

    const RunConfig& config_;
    Trace& trace_;
    Scheduler scheduler_;
    VirtualNetwork network_;

private:
    /// Applies the limits of the run, and switches to another seed if that is due.
    void review();
    void next_event();
    void handle(const Work& work) final;
    void on_phase_event(const Work& work);
    void enter(Phase phase, std::string_view name);
    void schedule(Phase phase, Duration after);

    Phase phase_ = Phase::warm_up;
    SeedSwitches switches_;
    RunWatch* watch_;
    std::optional<Driven> driven_;
    End end_ = End::complete;
    std::uint64_t harness_events_ = 0;
    std::uint64_t next_review_ = 0;  // the number of an event
};

}  // namespace brokersim
