// One active fault: what it does when it begins, at later stages, and when it ends.
//
// The engine keeps the state of an element (trigger, target, outcome). Each kind of fault is a
// small class that remembers what it changed in the world, so that it can undo exactly that.
#pragma once

#include "broker_core/base/random.h"
#include "sim/faults/downtimes.h"
#include "sim/faults/reach.h"
#include "sim/faults/target_finder.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The element, and what it may use while it acts. Made anew for each call.
struct FaultScene : FaultReach {
    Element& element;  // values drawn when it fires are stored in it, for reports
    std::uint32_t index;
    std::vector<std::uint32_t>& hosts;  // the hosts its target resolved to, 0-based
    TargetFinder targets;
    broker::Random& random;  // of this element alone, as are the draws of `targets`
    Downtimes& downtimes;
    std::uint64_t seed;      // of the run
    std::uint64_t name;      // of the element, for further streams: not its place in the plan
    bool keep_quorum;        // the limits require that a majority stays up and connected
    bool allowed;            // whether the limits let it take its hosts down now
    bool running;            // false: the heal phase ends everything, and starts every node itself
    bool effective = false;  // set: something happened only because of this fault
    std::string refusal;     // set, and begin() false: the limits forbid it
    bool refused_in_part = false;  // set with `refusal`: for some hosts, partitions or stages

    [[nodiscard]] Time now() const { return scheduler.now(); }
    /// Its own random stream, which changes no other draw.
    [[nodiscard]] broker::Random stream(std::string_view purpose) const {
        return broker::Random{seed, purpose, name};
    }
    /// When the element is to end; Time::never() if only healing ends it.
    [[nodiscard]] Time until() const {
        return element.lasts ? now() + *element.lasts : Time::never();
    }
    /// Starts a host that is down, unless another fault keeps it down. Returns whether it did.
    bool restart(std::uint32_t host) const {
        return !downtimes.keep_down(host) && processes.start(host);
    }
    /// For a fault that has begun, and ends without its power loss because it is not `allowed`.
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
    /// A later stage that begin(), end() or another stage asked for.
    virtual void on_stage(FaultScene& scene) { (void)scene; }
    /// Undoes the fault. Returns whether it is over; if not, end() is called again (end_in()).
    virtual bool end(FaultScene& scene) {
        (void)scene;
        return true;
    }
    /// A `heal` is about to end it.
    virtual void skip_later_stages() {}
    /// After every step of a host, if watches_steps().
    virtual void on_step(FaultScene& scene, std::uint32_t host) {
        (void)scene;
        (void)host;
    }
    /// One of its hosts went down while the fault is active.
    virtual void on_host_down(const FaultScene& scene, std::uint32_t host) {
        (void)scene;
        (void)host;
    }
    /// A broker became the leader of a partition after this began, if watches_leaders().
    virtual void on_leader(FaultScene& scene, std::uint32_t host, std::uint32_t partition) {
        (void)scene;
        (void)host;
        (void)partition;
    }
    [[nodiscard]] virtual bool watches_steps() const { return false; }
    [[nodiscard]] virtual bool watches_leaders() const { return false; }

    /// Whether it stays active after begin(), until its time is over.
    [[nodiscard]] virtual bool lasting() const { return true; }
    /// Nothing to act on yet: how long to wait before looking again. None: it has no target.
    [[nodiscard]] virtual std::optional<Duration> look_again(const FaultScene& scene) {
        (void)scene;
        return std::nullopt;
    }
    /// All its hosts are down: whether that ends it.
    [[nodiscard]] virtual bool ends_with_hosts() const { return false; }

    /// The nodes, from 1, that it keeps from a majority of the brokers for as long as it lasts.
    [[nodiscard]] virtual std::vector<std::uint32_t> cut_off(const FaultScene& scene) const {
        (void)scene;
        return {};
    }

    /// Messages, operations or events it could have acted on so far; the engine takes differences.
    [[nodiscard]] virtual std::uint64_t chances(const FaultScene& scene) const {
        (void)scene;
        return 0;
    }
    /// Whether so many chances were enough to expect an effect. They are counted apart from the
    /// fault itself, so that a fault that does nothing cannot excuse itself.
    [[nodiscard]] virtual bool had_chance(const Element& element, std::uint64_t chances) const {
        (void)element;
        (void)chances;
        return true;
    }
};

/// The fault of a kind, before it begins. Not for `heal`, which the engine does itself.
std::unique_ptr<ActiveFault> make_fault(FaultKind kind);

// One function per family, each in the file of its name.
std::unique_ptr<ActiveFault> make_crash();
std::unique_ptr<ActiveFault> make_shutdown();
std::unique_ptr<ActiveFault> make_restart();
std::unique_ptr<ActiveFault> make_pause();
std::unique_ptr<ActiveFault> make_all_down(FaultKind kind);
std::unique_ptr<ActiveFault> make_rolling_restart();
std::unique_ptr<ActiveFault> make_crash_loop();
std::unique_ptr<ActiveFault> make_suspend();
std::unique_ptr<ActiveFault> make_slow_cpu();
std::unique_ptr<ActiveFault> make_late_timer();
std::unique_ptr<ActiveFault> make_memory_limit();
std::unique_ptr<ActiveFault> make_start_conflict();
std::unique_ptr<ActiveFault> make_wrong_clock();
std::unique_ptr<ActiveFault> make_partition();
std::unique_ptr<ActiveFault> make_flap();
std::unique_ptr<ActiveFault> make_client_partition();
std::unique_ptr<ActiveFault> make_broken_connections();
std::unique_ptr<ActiveFault> make_message_fault(FaultKind kind);
std::unique_ptr<ActiveFault> make_disk_stall();
std::unique_ptr<ActiveFault> make_slow_disk();
std::unique_ptr<ActiveFault> make_administration();
std::unique_ptr<ActiveFault> make_topic_creation();
std::unique_ptr<ActiveFault> make_topic_deletion();
std::unique_ptr<ActiveFault> make_forced_reconfiguration();
std::unique_ptr<ActiveFault> make_forced_leader();
std::unique_ptr<ActiveFault> make_disk_error(FaultKind kind);
std::unique_ptr<ActiveFault> make_damage(FaultKind kind);

}  // namespace brokersim
