// World: one run of a cluster of our brokers under the oracle, which sees inside them and their
// disks.
//
// It passes each event of the kernel's loop to the part that it concerns. The parts and their
// wiring are in parts.h and parts.cpp.
#pragma once

#include "sim/clients/setting.h"
#include "sim/kernel/event_loop.h"
#include "sim/world/intervention.h"
#include "sim/world/outcome.h"
#include "sim/world/parts.h"
#include "sim/world/power_cuts.h"
#include "sim/world/spiller.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class World final : public EventLoop {
public:
    /// `config`, and what `intervention` points to, must stay valid during the run.
    World(const RunConfig& config, const Checks& checks, Trace& trace,
          const Intervention& intervention = {});

    // The results of the run. Requires that run() has returned.
    [[nodiscard]] RunOutcome outcome() const;
    [[nodiscard]] const Violations& violations() const { return parts_.oracle.violations(); }
    [[nodiscard]] const FaultEngine& faults() const { return parts_.faults; }
    [[nodiscard]] Recorder& recorder() { return recorder_; }
    /// Describes the first failed cross-check of the harness (accounting.h); empty if all hold.
    [[nodiscard]] std::string imbalance() const;

private:
    Driven begin() override;
    void before_event() override;
    void deliver(const Work& work) override;
    void after_event() override;
    bool makes_progress() override;
    void end_warm_up() override;
    void heal() override;
    std::optional<Duration> advance() override;
    void finish(End how, Phase reached) override;

    void begin_final_read();
    /// Keeps the cluster healed. Returns whether it has settled, or its time to do so is over.
    [[nodiscard]] bool settles();
    /// The upper bound on cluster_events() for a healthy run so far.
    [[nodiscard]] std::uint64_t expected_events() const;

    broker::Topics topics_;
    Recorder recorder_;
    Setting setting_;
    Parts parts_;
    PowerCuts power_cuts_;
    Spiller spiller_;
    MetricsSampler metrics_;
    Time drain_deadline_;
    bool hung_ = false;
    bool cut_off_ = false;
    bool ended_by_watch_ = false;
};

}  // namespace brokersim
