// Machines that stop, run slowly, or are short of memory: pause, suspend, slow_cpu, late_timer,
// memory_limit.
#include "sim/engine/host_clock.h"
#include "sim/faults/active_fault.h"

#include <algorithm>

namespace brokersim {
namespace {

/// Base of the faults that pause or slow a host. They take effect when an event arrives at the
/// host.
class OnHosts : public ActiveFault {
public:
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::uint32_t const host : scene.hosts) {
            sum += met(scene.cluster, host);
        }
        return sum;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0;
    }

private:
    [[nodiscard]] virtual std::uint64_t met(const ClusterView& cluster, std::uint32_t host) const {
        return cluster.activity(host).events;
    }
};

/// Pauses the broker process that is running when the fault begins. The host's next process runs
/// normally.
class Pause : public OnHosts {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            if (scene.machines.pause(host, scene.until(), scene.index)) {
                held_.push_back(Held{host, scene.cluster.activity(host).events});
            }
        }
        return !held_.empty();
    }
    void on_host_down(const FaultScene& scene, std::uint32_t host) override {
        for (const Held& held : held_) {
            met_ += held.host == host ? events_since_pause(scene, held) : 0;
        }
        std::erase_if(held_, [=](const Held& held) { return held.host == host; });
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = met_;
        for (const Held& held : held_) {
            sum += events_since_pause(scene, held);
        }
        return sum;
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.machines.end_pause(host, scene.index);
        }
        return true;
    }
    [[nodiscard]] bool ends_with_hosts() const override { return true; }

protected:
    [[nodiscard]] bool holds(std::uint32_t host) const {
        return std::ranges::count(held_, host, &Held::host) > 0;
    }

private:
    struct Held {
        std::uint32_t host;
        std::uint64_t events_before;
    };
    static std::uint64_t events_since_pause(const FaultScene& scene, const Held& held) {
        return scene.cluster.activity(held.host).events - held.events_before;
    }

    std::vector<Held> held_;
    std::uint64_t met_ = 0;  // events that arrived for paused processes that have since died
};

/// A pause of the machine: its monotonic clock may stop as well.
class Suspend final : public Pause {
public:
    bool begin(FaultScene& scene) override {
        if (!Pause::begin(scene)) {
            return false;
        }
        for (std::uint32_t const host : scene.hosts) {
            if (stops_clock(scene, host)) {
                scene.machines.clock(host).begin(scene.now(),
                                                 ClockChange{scene.index, {}, 0, 0, false, true});
                scene.machines.clock_changed(host);
            }
        }
        return true;
    }
    void on_host_down(const FaultScene& scene, std::uint32_t host) override {
        resume_clock(scene, host);
        Pause::on_host_down(scene, host);
    }
    bool end(FaultScene& scene) override {
        // Resume the clocks first, so that they run when the brokers handle the events that the
        // pause deferred.
        for (std::uint32_t const host : scene.hosts) {
            resume_clock(scene, host);
        }
        return Pause::end(scene);
    }

private:
    [[nodiscard]] bool stops_clock(const FaultScene& scene, std::uint32_t host) const {
        return !scene.element.counts_suspend && holds(host);
    }
    void resume_clock(const FaultScene& scene, std::uint32_t host) const {
        if (stops_clock(scene, host)) {
            scene.machines.clock(host).end(scene.now(), scene.index);
            scene.machines.clock_changed(host);
        }
    }
};

class SlowCpu final : public OnHosts {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.machines.slowness(host).cpu.add(scene.index, scene.element.by.nanoseconds());
        }
        return !scene.hosts.empty();
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.machines.slowness(host).cpu.remove(scene.index);
        }
        return true;
    }

private:
    [[nodiscard]] std::uint64_t met(const ClusterView& cluster, std::uint32_t host) const override {
        return cluster.activity(host).close_events;
    }
};

/// Makes timers fire late. A timer that is set during the fault keeps its delay until the broker
/// sets an earlier timer, or the host's clock changes.
class LateTimer final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.machines.slowness(host).timers.add(scene.index, scene.element.by.nanoseconds());
            timers_before_.push_back(scene.cluster.activity(host).timers);
        }
        return !scene.hosts.empty();
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.machines.slowness(host).timers.remove(scene.index);
        }
        return true;
    }
    /// Counts the timers that fired, except each host's first: that one was set before the fault
    /// began.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::size_t i = 0; i < timers_before_.size(); ++i) {
            std::uint64_t const served =
                scene.cluster.activity(scene.hosts[i]).timers - timers_before_[i];
            sum += served > 1 ? served - 1 : 0;
        }
        return sum;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0;
    }

private:
    // For each of scene.hosts: timers fired before the fault.
    std::vector<std::uint64_t> timers_before_;
};

class MemoryLimit final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.processes.limit_memory(host, scene.element.bytes, scene.index);
        }
        return !scene.hosts.empty();
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.processes.lift_memory(host, scene.index);
        }
        return true;
    }
    /// No effect is guaranteed: a broker always admits one request, and may never get two at once.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        (void)chances;
        return false;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_memory_limit() {
    return std::make_unique<MemoryLimit>();
}
std::unique_ptr<ActiveFault> make_pause() {
    return std::make_unique<Pause>();
}
std::unique_ptr<ActiveFault> make_suspend() {
    return std::make_unique<Suspend>();
}
std::unique_ptr<ActiveFault> make_slow_cpu() {
    return std::make_unique<SlowCpu>();
}
std::unique_ptr<ActiveFault> make_late_timer() {
    return std::make_unique<LateTimer>();
}

}  // namespace brokersim
