// FaultEngine: carries out the elements of a plan, and proves that each took effect.
//
// Each element waits for its trigger (a time, an event, or work in flight), then resolves its
// target by role among the brokers of that moment, acts, and ends after its time. An element is
// effective once something happened that would not have happened without it: a node that was up
// went down, a message was lost, an event had to wait. An element that never took effect is
// reported, because a run with a fault that did nothing proves nothing.
#pragma once

#include "broker_core/base/hash.h"
#include "broker_core/base/random.h"
#include "faults/engine/active_fault.h"
#include "faults/engine/step_watchers.h"
#include "faults/fault.h"
#include "scenarios/src/format/run_config.h"
#include "sim/engine/index_set.h"
#include "sim/trace.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

/// One element (a fault) of the plan, with its progress in this run.
struct ElementState {
    ElementState(Element what, std::uint64_t seed)
        : element{std::move(what)},
          name{broker::hash_text(element.id)},
          random{seed, "faults.element", name} {}

    Element element;
    std::uint64_t name;
    broker::Random random;  // one stream per fault, so that removing a fault changes no other
    ElementFate fate = ElementFate::scheduled;
    Time fired_at;
    Time ended_at = Time::never();
    Time effective_at;                 // when it first took effect
    std::vector<std::uint32_t> hosts;  // the hosts that its target resolved to, 0-based
    /// By host: the count of disk operations when the fault began to wait for its trigger
    /// operation.
    std::vector<std::uint64_t> io_before;
    std::unique_ptr<ActiveFault> fault;  // null until the element fires
    bool active = false;                 // the fault is in force
    bool done = false;
    bool told_over = false;  // the observer was told of the end, which may take several attempts
    bool had_chance = true;  // false: the fault had too few opportunities to take effect
    std::optional<std::uint32_t> source;  // the host of the event that triggered the fault
    std::uint64_t chances_before = 0;
    std::optional<Time> unresolved_since;  // since when no host has matched its target
    std::optional<Time> looks_since;       // since when it has found nothing to act on
    std::uint32_t attempts = 0;            // how often it has found nothing
    std::string refusal;                   // the limit that forbade it, if it was refused
    bool refused_in_part = false;          // only some hosts, partitions or stages were refused
    std::string spared;  // why the damage budget forbade losing falsely synced data
};

class FaultEngine {
public:
    FaultEngine(const RunConfig& config, Scheduler& scheduler, Trace& trace);
    /// Call before the first event.
    void connect(const FaultReach& reach) { reach_.emplace(reach); }
    [[nodiscard]] const FaultReach& reach() const { return *reach_; }

    /// Schedules the faults of the plan, at the start of the run phase.
    void begin();
    /// Shifts the time windows in which triggers accept events by `by`. For runs on real brokers.
    void postpone(Duration by) { began_ = running_ ? began_ + by : began_; }
    /// The start and the end of the run phase; Time::never() before them.
    [[nodiscard]] Time began() const { return began_; }
    [[nodiscard]] Time ended() const { return ended_; }
    /// Ends the active faults, and cancels the pending ones. behind: for each host, whether it
    /// stays unhealed; empty if all heal. The end of a fault that hit only unhealed hosts is not
    /// reported.
    void end(const std::vector<bool>& behind = {});
    /// Cancels the pending random faults among the first `count` elements.
    void withdraw_random(std::size_t count);

    void on_fire(std::uint32_t element);
    void on_end(std::uint32_t element);
    /// Schedules `work` once the event of the trigger has happened often enough in the run phase.
    /// random: for the trigger's target. Both must stay where they are.
    /// Returns the number of the listener.
    std::size_t listen(const Trigger& trigger, broker::Random& random, const Work& work) {
        listeners_.push_back({&trigger, &random, work});
        return listeners_.size() - 1;
    }
    /// How often its event has happened.
    [[nodiscard]] std::uint64_t heard_by(std::size_t listener) const {
        return listeners_[listener].seen;
    }
    /// The calls of on_leader() so far; without a partition, those for all.
    [[nodiscard]] std::uint64_t elections(std::optional<std::uint32_t> partition) const {
        return !partition                       ? all_elections_
               : *partition < elections_.size() ? elections_[*partition]
                                                : 0;
    }
    /// Tells the triggers that a named event happened `times` times on a host (0-based). of: the id
    /// of the fault or workload step that it is about. partition: set if the event concerns one
    /// partition; a trigger without a partition matches only events without one.
    void tell(std::string_view event, std::uint32_t host, std::uint64_t times = 1,
              std::string_view of = {}, std::optional<std::uint32_t> partition = {});
    /// Call after every event of a host. Fires the faults that wait for work which the host now has
    /// in flight, and notifies the faults that watch steps.
    void look(std::uint32_t host);
    [[nodiscard]] bool looks() const { return !watchers_.empty(); }
    /// Notifies the faults on a host that went down, and ends those that cannot outlive its
    /// process, such as pauses.
    void on_host_down(std::uint32_t down);
    /// Notifies the faults that wait for a new leader, such as leadership transfers.
    void on_leader(std::uint32_t host, std::uint32_t partition);
    void mark_effective(std::uint32_t element);
    void mark_spared(std::uint32_t element, std::string_view why) { states_[element].spared = why; }

    [[nodiscard]] const std::vector<ElementState>& elements() const { return states_; }
    [[nodiscard]] bool active() const { return running_; }
    /// Whether no fault will fire any more, and none is active.
    [[nodiscard]] bool is_done() const;
    /// The 0-based hosts that a fault target such as "leader" means now; `random` makes any choice
    /// among them. Empty if no host fits.
    std::vector<std::uint32_t> resolve(const Target& target, broker::Random& random) {
        return finder(random).hosts(target);
    }

private:
    struct Listener {
        const Trigger* trigger;
        broker::Random* random;
        Work work;
        std::uint64_t seen = 0;  // occurrences of its event
    };

    /// Returns the host on which an event happened, if that host matches the trigger's target. An
    /// event about the fault `of` counts as happening on all hosts of that fault.
    std::optional<std::uint32_t> source_of(const Trigger& trigger, std::uint32_t host,
                                           std::string_view of, broker::Random& random);
    /// Fires a fault that waits for disk work, if the host is its target and has made enough disk
    /// operations. Returns whether the fault fired.
    bool try_armed(std::uint32_t element, std::uint32_t host);
    void trigger(std::uint32_t element);
    void fire(std::uint32_t element);
    void end_at_once(std::uint32_t element);
    void deactivate(std::uint32_t element);
    enum class Told : std::uint8_t { yes, no };
    void finish(std::uint32_t element, Told told = Told::yes);
    FaultScene scene_of(std::uint32_t element);
    TargetFinder finder(broker::Random& random, std::optional<std::uint32_t> source = {}) {
        return {reach_->cluster,
                reach_->clients,
                reach_->members,
                random,
                [this](const std::string& id) { return resolved(id); },
                source,
                zones_};
    }
    void settle(const FaultScene& scene);
    /// Ends the active fault with this id, or all if `id` is empty. Returns whether any was ended.
    bool heal(std::string_view id);
    [[nodiscard]] std::vector<std::uint32_t> resolved(const std::string& id) const;

    std::uint64_t seed_;
    FaultLimits limits_;
    std::vector<Zone> zones_;
    std::optional<FaultReach> reach_;
    Scheduler& scheduler_;
    Trace& trace_;
    Downtimes downtimes_;
    std::vector<ElementState> states_;
    Time began_ = Time::never();
    Time ended_ = Time::never();
    std::vector<std::uint64_t> elections_;  // by partition
    std::uint64_t all_elections_ = 0;
    bool running_ = false;
    StepWatchers watchers_;
    IndexSet active_;
    IndexSet leader_watchers_;  // elements that a new leader may still make effective
    std::vector<Listener> listeners_;
};

}  // namespace brokersim
