// Faults that take nodes down and start them again: crash, shutdown, restart.
#include "sim/faults/active_fault.h"

#include <algorithm>

namespace brokersim {
namespace {

constexpr Duration wait_for_stop{10'000'000};  // poll interval while a node is still stopping
// Poll interval while the limits forbid a power loss.
constexpr Duration wait_for_limits{50'000'000};

/// Keeps the hosts of a scripted fault down until it ends, so that no other fault starts them
/// early. Random faults may shorten each other's downtimes, which adds variety.
void begin_downtime(const FaultScene& scene) {
    if (scene.element.lasts && !is_by_chance(scene.element)) {
        scene.downtimes.begin(scene.index, scene.hosts);
    }
}

class Crash final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        CrashKind& kind = scene.element.crash;
        if (kind == CrashKind::mixed) {
            std::uint64_t const drawn = scene.random.below(10);
            kind = drawn < 4   ? CrashKind::process
                   : drawn < 8 ? CrashKind::power
                               : CrashKind::serve_then_power;
        }
        return crash(scene, kind == CrashKind::serve_then_power ? CrashKind::process : kind);
    }
    /// The second stage of a serve_then_power crash: power fails after the restarted brokers have
    /// read unsynced data from their page caches and acted on it.
    void on_stage(FaultScene& scene) override {
        awaits_limits_ = !scene.allowed && !is_by_chance(scene.element);
        if (awaits_limits_) {
            scene.stage_in(wait_for_limits);
            return;
        }
        if (scene.allowed) {
            crash(scene, CrashKind::power);
        }
        if (scene.element.lasts) {
            scene.end_in(*scene.element.lasts);
        }
    }
    void on_host_down(const FaultScene& scene, std::uint32_t host) override {
        scene.downtimes.spare(scene.index, host);
    }
    void skip_later_stages() override { served_ = true; }
    bool end(FaultScene& scene) override {
        scene.downtimes.end_of_element(scene.index);
        for (std::uint32_t const host : scene.hosts) {
            scene.processes.spare(host, scene.index);  // cancels a pending crash_in_step()
            scene.downtimes.spare(scene.index, host);
        }
        // Freeze the count of steps in which the fault could have crashed these hosts.
        steps_passed_ = chances(scene);
        lives_.clear();
        if (!scene.running) {
            if (awaits_limits_) {
                scene.refuse_power_loss();
            }
            return true;
        }
        for (std::uint32_t const host : scene.hosts) {
            scene.restart(host);
        }
        if (scene.element.crash != CrashKind::serve_then_power || served_) {
            return true;
        }
        served_ = true;
        std::int64_t const limit = 2 * scene.cluster.largest_election_timeout().nanoseconds();
        Duration const after{scene.random.between(std::int64_t{0}, limit)};
        scene.stage_in(after);
        return false;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = steps_passed_;
        for (const Life& life : lives_) {
            bool const same = scene.cluster.incarnation(life.host) == life.incarnation;
            sum += same ? scene.cluster.activity(life.host).steps_with_effects - life.steps : 0;
        }
        return sum;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        return !element.retract || chances > 0;
    }

private:
    bool crash(FaultScene& scene, CrashKind kind) {
        CrashShape const shape = scene.element.crash_shape;
        bool acted = false;
        for (std::uint32_t const host : scene.hosts) {
            if (scene.element.retract) {
                lives_.push_back(Life{host, scene.cluster.incarnation(host),
                                      scene.cluster.activity(host).steps_with_effects});
                if (scene.processes.crash_in_step(host, kind, shape, scene.index)) {
                    scene.downtimes.doom(scene.index, {&host, 1});
                    acted = true;
                }
            } else {
                acted = scene.processes.crash(host, kind, shape) || acted;
            }
        }
        scene.effective = scene.effective || (acted && !scene.element.retract);
        if (acted) {
            begin_downtime(scene);
        }
        return acted;
    }

    /// A host that is to crash inside a step, with its incarnation and step count when the crash
    /// was requested.
    struct Life {
        std::uint32_t host;
        std::uint32_t incarnation;
        std::uint64_t steps;
    };
    std::vector<Life> lives_;
    std::uint64_t steps_passed_ = 0;  // steps with effects that the hosts took before end()
    bool served_ = false;
    bool awaits_limits_ = false;  // the power loss waits until the fault limits allow it
};

class Shutdown final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            lives_.push_back(scene.cluster.incarnation(host));
            scene.effective = scene.processes.stop(host) || scene.effective;
        }
        if (scene.effective) {
            begin_downtime(scene);
        }
        if (scene.effective && scene.element.grace >= Duration{}) {
            scene.stage_in(scene.element.grace);
        }
        return scene.effective;
    }
    /// The grace period is over: kills the processes that have not stopped yet.
    void on_stage(FaultScene& scene) override {
        for (std::size_t i = 0; i < scene.hosts.size(); ++i) {
            if (scene.cluster.incarnation(scene.hosts[i]) == lives_[i]) {
                scene.processes.crash(scene.hosts[i], CrashKind::process);
            }
        }
    }
    bool end(FaultScene& scene) override {
        scene.downtimes.end_of_element(scene.index);
        if (!scene.running) {
            return true;
        }
        bool stopping = false;
        for (std::uint32_t const host : scene.hosts) {
            bool const still = scene.cluster.is_running(host) && !scene.cluster.is_up(host);
            stopping = stopping || still;
            if (!still) {
                scene.restart(host);
            }
        }
        if (stopping) {
            scene.end_in(wait_for_stop);
        }
        return !stopping;
    }

private:
    std::vector<std::uint32_t> lives_;  // for each of scene.hosts: the incarnation that was stopped
};

class Restart final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.downtimes.end_of_host(host);
            scene.effective = scene.processes.start(host) || scene.effective;
        }
        return scene.effective;
    }
    [[nodiscard]] bool lasting() const override { return false; }
};

}  // namespace

std::unique_ptr<ActiveFault> make_crash() {
    return std::make_unique<Crash>();
}
std::unique_ptr<ActiveFault> make_shutdown() {
    return std::make_unique<Shutdown>();
}
std::unique_ptr<ActiveFault> make_restart() {
    return std::make_unique<Restart>();
}

}  // namespace brokersim
