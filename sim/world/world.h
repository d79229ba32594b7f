// World: one run of one cluster, from empty disks to a complete history.
//
// It consists of an event loop and the phase changes. Each event of the scheduler goes to the part
// that it concerns. The parts and their wiring are in parts.h and parts.cpp.
//
// Phases: warm-up (brokers start, no faults) - run (workload and faults) - settle (faults are over,
// nodes start again, all replicas must agree) - drain (every partition is read to its sampled end).
// The judge comes after.
#pragma once

#include "sim/kernel/seed_switches.h"
#include "sim/world/intervention.h"
#include "sim/world/outcome.h"
#include "sim/world/parts.h"
#include "sim/world/power_cuts.h"
#include "sim/world/setting.h"
#include "sim/world/spiller.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class World final : private EventHandler {
public:
    /// `config`, and what `intervention` points to, must stay valid during the run.
    World(const RunConfig& config, const Checks& checks, Trace& trace,
          const Intervention& intervention = {});

    /// Plays the run to its end. Call it only once.
    void run();

    // The results of the run. Requires that run() has returned.
    [[nodiscard]] RunOutcome outcome() const;
    [[nodiscard]] const Violations& violations() const { return parts_.checks.violations(); }
    [[nodiscard]] const FaultEngine& faults() const { return parts_.faults; }
    [[nodiscard]] Recorder& recorder() { return recorder_; }
    /// Describes the first failed cross-check of the harness (accounting.h); empty if all hold.
    [[nodiscard]] std::string imbalance() const;

private:
    void begin();
    [[nodiscard]] bool has_too_many_events() const;
    void reseed(std::uint64_t seed);
    /// Before the next event, moves old data to the spill file or switches to another seed, if
    /// either is due. Sets next_check_.
    void spill_and_branch();
    void next_event();
    void handle(const Work& work) override;
    void on_phase_event(const Work& work);
    void enter(Phase phase, std::string_view name);
    void schedule(Phase phase, Duration after);
    void begin_run();
    void heal();
    void look_again();
    void begin_drain();
    void check_leaks();
    /// The number of events of brokers and clients, without those of faults and of the harness's
    /// polling.
    [[nodiscard]] std::uint64_t cluster_events() const {
        return scheduler_.events() - harness_events_;
    }
    /// The upper bound on cluster_events() for a healthy run so far.
    [[nodiscard]] std::uint64_t expected_events() const;
    void finish();
    /// Calls `visit` with every serving replica of a partition that exists.
    template <class Visit>
    void for_each_replica(Visit visit);

    const RunConfig& config_;
    broker::Topics topics_;
    Phase phase_ = Phase::warm_up;
    Trace& trace_;
    SeedSwitches switches_;
    RunWatch* watch_;
    Scheduler scheduler_;
    VirtualNetwork network_;
    Recorder recorder_;
    Setting setting_;
    Parts parts_;
    PowerCuts power_cuts_;
    Spiller spiller_;
    MetricsSampler metrics_;
    Time drain_deadline_;
    std::uint64_t harness_events_ = 0;
    std::uint64_t next_check_ = 0;  // no limit, spill or branch is due before this event
    bool hung_ = false;
    bool cut_off_ = false;
    bool ended_by_watch_ = false;
};

}  // namespace brokersim
