// One active fault: what it does when it begins, at later stages, and when it ends.
//
// The engine keeps the state of an element (trigger, target, outcome). Each kind of fault is a
// small class that remembers what it changed in the world, so that it can undo exactly that.
#pragma once

#include "broker_core/base/random.h"
#include "faults/engine/downtimes.h"
#include "faults/engine/reach.h"
#include "faults/engine/target_finder.h"
#include "sim/devices/virtual_network.h"
#include "sim/engine/scheduler.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The context of one call to a fault: its entry in the fault plan, its targets, and its access to
/// the run.
struct FaultScene : FaultReach {
    Element& element;  // the fault's entry in the plan; also stores drawn values, for reports
    std::uint32_t index;
    std::vector<std::uint32_t>& hosts;  // the 0-based hosts that the fault targets
    TargetFinder targets;
    broker::Random& random;  // the fault's own random stream, shared with `targets`
    Downtimes& downtimes;
    std::uint64_t seed;            // of the run
    std::uint64_t name;            // hash of the element's id; keys its further random streams
    bool keep_quorum;              // the limits require that a majority stays up and connected
    bool allowed;                  // whether the limits let it take its hosts down now
    bool running;                  // false in the heal phase, which starts every node itself
    bool effective = false;        // output: the fault has changed the run
    std::string refusal;           // output: why the limits forbid the fault
    bool refused_in_part = false;  // output: `refusal` concerns only some hosts or stages

    // For ActiveFault::look_again(): the time since begin() first found nothing to act on, and how
    // often it has found nothing.
    Duration waited = {};
    std::uint32_t attempts = 0;

    template <class Value>
    [[nodiscard]] Value operator[](const Argument<Value>& argument) const {
        return element[argument];
    }
    /// Replaces the word "any", which is the first one, by a random other word. The element keeps
    /// it, for reports.
    template <class Word>
    Word draw_if_any(const Argument<Word>& argument) const {
        if (element[argument] == Word{}) {
            element.set(argument, draw_word(argument));
        }
        return element[argument];
    }
    /// A random word other than the first one.
    template <class Word>
    [[nodiscard]] Word draw_word(const Argument<Word>& argument) const {
        return static_cast<Word>(1 + random.below(words_of(argument).size() - 1));
    }
    /// How long a fault that repeats a request goes on: a scripted one without end, a random one
    /// for 20 election timeouts.
    [[nodiscard]] Duration patience() const { return cluster.largest_election_timeout() * 20; }
    [[nodiscard]] std::optional<Duration> ask_again(Duration wait) const {
        return !is_by_chance(element) || waited < patience() ? std::optional{wait} : std::nullopt;
    }
    [[nodiscard]] Time now() const { return scheduler.now(); }
    /// A further random stream of this fault, independent of all other draws.
    [[nodiscard]] broker::Random stream(std::string_view purpose) const {
        return broker::Random{seed, purpose, name};
    }
    /// When the fault is to end; Time::never() if only healing ends it.
    [[nodiscard]] Time until() const {
        return element.lasts ? now() + *element.lasts : Time::never();
    }
    /// Whether the partition holds the committed offsets of groups, which no fault deletes.
    [[nodiscard]] bool holds_offsets(std::uint32_t partition) const {
        return members != nullptr && partition == members->offsets_partition();
    }
    /// Starts a host that is down, unless another fault keeps it down. Returns whether it did.
    bool restart(std::uint32_t host) const {
        return !downtimes.keep_down(host) && processes.start(host);
    }
    /// Records that the fault ends without its planned power loss, because the scenario's limits on
    /// down brokers forbid it.
    void refuse_power_loss() {
        refusal = "max_down or keep_quorum did not let its power fail";
        refused_in_part = true;
    }
    /// Calls on_stage() after `wait`, if the fault is still active then.
    void stage_in(Duration wait) const {
        scheduler.push(now() + wait, Work{WorkKind::fault_fire, index, 0, 0});
    }
    /// Ends the fault after `wait`.
    void end_in(Duration wait) const {
        scheduler.push(now() + wait, Work{WorkKind::fault_end, index, 0, 0});
    }
};

class ActiveFault {
public:
    ActiveFault() = default;
    ActiveFault(const ActiveFault&) = delete;
    ActiveFault& operator=(const ActiveFault&) = delete;
    virtual ~ActiveFault() = default;

    /// Starts the fault. Returns false if there was nothing to act on.
    virtual bool begin(FaultScene& scene) = 0;
    /// Runs a later stage that was scheduled with FaultScene::stage_in().
    virtual void on_stage(FaultScene& /*scene*/) {}
    /// Undoes the fault, and returns true if it is over. Otherwise the fault must schedule another
    /// call with FaultScene::end_in().
    virtual bool end(FaultScene& /*scene*/) { return true; }
    /// Called just before a `heal` element ends the fault.
    virtual void skip_later_stages() {}
    /// Called after every step of a host, if watches_steps().
    virtual void on_step(FaultScene& /*scene*/, std::uint32_t /*host*/) {}
    /// Called when one of the fault's hosts goes down while the fault is active.
    virtual void on_host_down(const FaultScene& /*scene*/, std::uint32_t /*host*/) {}
    /// Called when a broker becomes the leader of a partition after begin(), if watches_leaders().
    virtual void on_leader(FaultScene& /*scene*/, std::uint32_t /*host*/,
                           std::uint32_t /*partition*/) {}
    [[nodiscard]] virtual bool watches_steps() const { return false; }
    [[nodiscard]] virtual bool watches_leaders() const { return false; }

    /// Whether the fault stays active after begin(), until its time is over.
    [[nodiscard]] virtual bool lasting() const { return true; }
    /// After begin() returned false: how long to wait before trying again. Empty: give up.
    [[nodiscard]] virtual std::optional<Duration> look_again(const FaultScene& /*scene*/) {
        return std::nullopt;
    }
    /// Whether the fault ends once all its hosts are down.
    [[nodiscard]] virtual bool ends_with_hosts() const { return false; }
    /// Whether the fault ends once another one has started all its hosts, if it has no duration.
    [[nodiscard]] virtual bool ends_with_restart(const Element& /*element*/) const { return false; }

    /// The nodes, numbered from 1, that the fault separates from the majority while it lasts.
    [[nodiscard]] virtual std::vector<std::uint32_t> cut_off(const FaultScene& /*scene*/) const {
        return {};
    }

    /// A running count of the messages, operations or events that the fault could have acted on.
    /// The engine subtracts the value at its start.
    [[nodiscard]] virtual std::uint64_t chances(const FaultScene& /*scene*/) const { return 0; }
    /// Whether `chances` opportunities to act are enough to expect an effect from the fault. The
    /// simulator counts them independently of the fault, to notice a broken fault that does
    /// nothing.
    [[nodiscard]] virtual bool had_chance(const Element& element, std::uint64_t chances) const {
        return element.kind->impact == Impact::certain ||
               (element.kind->impact == Impact::after_chances && chances > 0);
    }
};

}  // namespace brokersim
