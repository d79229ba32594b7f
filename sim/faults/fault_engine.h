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
#include "faults/fault.h"
#include "scenarios/src/format/scenario.h"
#include "sim/engine/index_set.h"
#include "sim/engine/trace.h"
#include "sim/faults/active_fault.h"
#include "sim/faults/step_watchers.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {

/// One element and its state.
struct ElementState {
    ElementState(Element what, std::uint64_t seed)
        : element{std::move(what)},
          name{broker::hash_text(element.id)},
          random{seed, "faults.element", name} {}

    Element element;
    std::uint64_t name;
    broker::Random random;  // its own, so that leaving an element out of a plan changes no other
    ElementFate fate = ElementFate::scheduled;
    Time fired_at;
    Time effective_at;                     // when it first took effect
    std::vector<std::uint32_t> hosts;      // resolved, 0-based
    std::vector<std::uint64_t> io_before;  // armed on an nth operation: counts when it was armed
    std::unique_ptr<ActiveFault> fault;    // once it fired
    bool active = false;                   // the fault is in force
    bool done = false;
    bool told_over = false;  // fault_ended was reported; some faults need several attempts to end
    bool had_chance = true;  // if not, a missing effect proves nothing
    std::uint64_t seen = 0;  // of its `when` event
    std::optional<std::uint32_t> source;  // the host of the occurrence that triggered it
    std::uint64_t chances_before = 0;
    std::optional<Time> unresolved_since;  // its trigger came, and no host fitted its target
    std::optional<Time> looks_since;       // it began, and found nothing to act on
    std::string refusal;                   // refused: which limit forbade it
    bool refused_in_part = false;          // for some hosts, partitions or stages
    std::string spared;  // why the budget let its lying syncs come true at a power loss
};

/// What an element does, for signatures and reports: "crash.power", "partition".
std::string fault_text(const Element& element);

class FaultEngine {
public:
    /// Passes fault_started or fault_ended to all that may wait for it, on_event() included.
    using Announce =
        std::function<void(std::string_view event, std::uint32_t host, std::string_view fault)>;

    FaultEngine(std::vector<Element> plan, const FaultLimits& limits, std::uint64_t seed,
                const FaultReach& reach, Trace& trace, Announce announce);

    /// The run phase begins.
    void begin(Time now);
    /// Time that does not count for the windows of triggers, as in a live run.
    void postpone(Duration by) { began_ = began_ + by; }
    /// No further element fires, and active faults end. behind: by host, whether it stays as it is;
    /// the end of a fault that struck only such hosts is not reported. Empty: no host stays as it
    /// is.
    void end(const std::vector<bool>& behind = {});
    /// Cancels the pending random faults among the first `count` elements.
    void withdraw_random(std::size_t count);

    void on_fire(std::uint32_t element);
    void on_end(std::uint32_t element);
    /// A named event happened `times` times on a host (0-based). of: the fault that an event is
    /// about, for fault_started and fault_ended. partition: set if the event is reported for one
    /// partition; triggers without a partition react only to the event of the host.
    void on_event(std::string_view event, std::uint32_t host, std::uint64_t times,
                  std::string_view of = {}, std::optional<std::uint32_t> partition = {});
    /// After every event of a host: armed elements check whether their work is in flight, and
    /// faults that watch a host are notified.
    void look(std::uint32_t host);
    [[nodiscard]] bool looks() const { return !watchers_.empty(); }
    /// A host went down: a pause of it is over.
    void on_host_down(std::uint32_t down);
    /// A broker became the leader of a partition: a leadership transfer to it has taken effect.
    void on_leader(std::uint32_t host, std::uint32_t partition);
    void mark_effective(std::uint32_t element);
    void mark_spared(std::uint32_t element, std::string_view why) { states_[element].spared = why; }

    [[nodiscard]] const std::vector<ElementState>& elements() const { return states_; }
    [[nodiscard]] bool active() const { return running_; }
    /// Whether no element will fire any more, and none is in force.
    [[nodiscard]] bool is_done() const;
    /// The 0-based hosts that a target means now; `random` decides what it leaves open. Empty if no
    /// host fits.
    std::vector<std::uint32_t> resolve(const Target& target, broker::Random& random) {
        return finder(random).hosts(target);
    }
    /// The host of an event that fits the target of a trigger. The event of a fault `of` happens on
    /// all its hosts.
    std::optional<std::uint32_t> source_of(const Trigger& trigger, std::uint32_t host,
                                           std::string_view of, broker::Random& random);

private:
    /// Triggers an armed element if the host is its target and has made enough disk operations.
    /// Returns whether it did.
    bool try_armed(std::uint32_t element, std::uint32_t host);
    void trigger(std::uint32_t element);
    void fire(std::uint32_t element);
    void end_at_once(std::uint32_t element);
    void deactivate(std::uint32_t element);
    enum class Told : std::uint8_t { yes, no };
    void finish(std::uint32_t element, Told told = Told::yes);
    FaultScene scene_of(std::uint32_t element);
    TargetFinder finder(broker::Random& random, std::optional<std::uint32_t> source = {}) {
        return {reach_.cluster, reach_.clients, random,
                [this](const std::string& id) { return resolved(id); }, source};
    }
    void settle(const FaultScene& scene);
    /// Returns whether anything in force was ended.
    bool heal(const std::string& id);
    [[nodiscard]] std::vector<std::uint32_t> resolved(const std::string& id) const;

    std::uint64_t seed_;
    FaultLimits limits_;
    FaultReach reach_;
    Trace& trace_;
    Announce announce_;
    Downtimes downtimes_;
    std::vector<ElementState> states_;
    Time began_;
    bool running_ = false;
    StepWatchers watchers_;
    IndexSet active_;
    IndexSet leader_watchers_;              // their faults watch leaders, and may still take effect
    std::vector<std::uint32_t> listeners_;  // ascending: elements that a named event triggers
};

}  // namespace brokersim
