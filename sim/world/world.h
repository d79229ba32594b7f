// World: one run of a cluster of our brokers under the oracle, which sees inside them and their
// disks. It checks the cluster when a phase changes, and reports the result.
#pragma once

#include "sim/kernel/event_loop.h"
#include "sim/oracle/progress.h"
#include "sim/oracle/settlement.h"
#include "sim/world/cluster.h"
#include "sim/world/healed_core.h"
#include "sim/world/intervention.h"

namespace brokersim {

class World final : public EventLoop, private DrillControl {
public:
    /// `drawn`, and what `intervention` points to, must stay valid during the run.
    World(const RunConfig& drawn, const Checks& checks, Trace& to, Intervention intervention = {});

    // The results of the run. Requires that run() has returned.
    /// Fills in the parts of the result that only a run of our broker has.
    Ending report(End how, RunResult& result) const;
    [[nodiscard]] const Violations& violations() const { return oracle_.violations(); }
    [[nodiscard]] Recorder& recorder() { return recorder_; }
    /// Describes the first failed cross-check of the harness (accounting.cpp); empty if all hold.
    [[nodiscard]] std::string imbalance() const;

private:
    Driven begin() override;
    void before_event() override;
    void after_event() override;
    bool makes_progress() override;
    void end_warm_up() override;
    void heal() override;
    std::optional<Duration> advance() override;
    void finish(End how, Phase reached) override;
    bool drill(std::uint32_t host, DrillAction action, std::uint64_t seed) override;

    void begin_final_read();
    /// Keeps the cluster healed. Returns whether it has settled, or its time to do so is over.
    [[nodiscard]] bool settles();
    /// The upper bound on cluster_events() for a healthy run so far.
    [[nodiscard]] std::uint64_t expected_events() const {
        return oracle_.usual_events(workload.turns());
    }
    /// Lists the instants at which the power may fail, and cuts it at the planned one.
    void watch_power();
    void cut_power(const PowerCut& cut);
    /// Call only between two events: a spill invalidates all references to the data.
    void spill_if_due();

    Intervention intervention_;
    broker::Topics topics_;
    Recorder recorder_;
    Cluster cluster_;
    Oracle& oracle_ = cluster_.oracle();
    ProgressRules progress_{oracle_};
    HealedCore core_{cluster_};
    Settlement settlement_{oracle_, cluster_.clients};
    MetricsSampler metrics_;
    Time drain_deadline_;
    /// Operations submitted and completed on all disks, at the last watch_power().
    std::uint64_t disk_activity_ = 0;
    std::vector<std::vector<AfterCut>> after_cut_;
    /// Bytes written to the disks plus bytes read back from the spill file, at the last spill.
    std::uint64_t moved_bytes_ = 0;
};

}  // namespace brokersim
