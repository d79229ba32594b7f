// Restarts of several nodes, repeated restarts of one, and starts that fail: all_down, start_order,
// rolling_restart, crash_loop, start_conflict.
#include "sim/faults/active_fault.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

constexpr Duration until_stopped{10'000'000};

/// Resolves the fault's crash kind to `process` or `power` for one crash.
CrashKind next_kind(FaultScene& scene) {
    CrashKind const kind = scene.element.crash;
    if (kind == CrashKind::mixed) {
        return scene.random.below(2) == 0 ? CrashKind::process : CrashKind::power;
    }
    return kind == CrashKind::serve_then_power ? CrashKind::power : kind;
}

/// Like next_kind(), but stores a randomly chosen crash kind in the fault's plan entry, for later
/// crashes and for reports.
CrashKind kind_for_all(FaultScene& scene) {
    CrashKind const kind = next_kind(scene);
    if (scene.element.crash == CrashKind::mixed) {
        scene.element.crash = kind;
    }
    return kind;
}

/// All nodes go down at once and restart in a drawn order, with gaps up to `by`.
class AllDown final : public ActiveFault {
public:
    explicit AllDown(FaultKind kind) : kind_{kind} {}

    bool begin(FaultScene& scene) override {
        bool const ordered = kind_ == FaultKind::start_order;
        if (ordered && scene.cluster.brokers() < 2) {
            return false;
        }
        CrashKind const kind = kind_for_all(scene);
        bool acted = false;
        for (std::uint32_t const host : scene.hosts) {
            acted = scene.processes.crash(host, kind) || acted;
        }
        bool all = true;
        for (std::uint32_t const host : scene.hosts) {
            all = all && !scene.cluster.is_running(host);
        }
        scene.effective = acted && all && !ordered;
        return acted;
    }
    bool end(FaultScene& scene) override {
        if (!scene.running) {
            return true;
        }
        if (order_.empty()) {
            order_ = scene.targets.draw_order();
        }
        std::uint32_t const host = order_[next_];
        bool const last = next_ + 1 == order_.size();
        std::uint32_t const life = scene.cluster.incarnation(host);
        bool const started = scene.restart(host);
        bool const runs = scene.cluster.incarnation(host) != life && scene.cluster.is_running(host);
        starts_before_peer_ +=
            !last && runs && !scene.cluster.is_running(order_[next_ + 1]) ? 1U : 0U;
        ++next_;
        if (next_ == order_.size()) {
            return true;
        }
        // start_order takes effect if a node starts while a peer is not listening yet.
        bool const alone = started && !scene.cluster.is_running(order_[next_]);
        scene.effective = kind_ == FaultKind::start_order && alone;
        std::int64_t const timeout = scene.cluster.largest_election_timeout().nanoseconds();
        std::int64_t const usual = kind_ == FaultKind::start_order ? 5 * timeout : timeout;
        std::int64_t const most =
            scene.element.by > Duration{} ? scene.element.by.nanoseconds() : usual;
        Duration const gap{scene.random.between(std::int64_t{0}, most)};
        scene.end_in(gap);
        return false;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        (void)scene;
        return starts_before_peer_;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        return element.kind == FaultKind::all_down || chances > 0;
    }

private:
    FaultKind kind_;
    std::vector<std::uint32_t> order_;
    std::size_t next_ = 0;
    std::uint64_t starts_before_peer_ = 0;  // nodes that started while the next one was still down
};

/// One node after another goes down for `by` and restarts.
class RollingRestart final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        take(scene);
        return true;
    }
    void on_stage(FaultScene& scene) override {
        if (next_ >= scene.hosts.size()) {
            return;
        }
        std::uint32_t const host = scene.hosts[next_];
        if (!started_) {
            if (scene.cluster.is_running(host) && !scene.cluster.is_up(host)) {
                scene.stage_in(until_stopped);  // the node is still stopping
                return;
            }
            bool const down = !scene.cluster.is_running(host);
            scene.effective = scene.restart(host) && taken_;
            turns_ += taken_ && down && scene.cluster.is_running(host) ? 1U : 0U;
            started_ = true;
        }
        bool const comes = scene.cluster.is_running(host) && !scene.cluster.is_serving(host) &&
                           scene.element.waits;
        is_held_ = !comes && next_ + 1 < scene.hosts.size() && !scene.allowed;
        if (comes || is_held_) {
            scene.stage_in(until_stopped);
            return;
        }
        ++next_;
        if (next_ < scene.hosts.size()) {
            take(scene);
            return;
        }
        scene.end_in(Duration{});
    }
    bool end(FaultScene& scene) override {
        if (is_held_ && !scene.running) {
            scene.refusal = "max_down or keep_quorum held it until the run phase ended";
            scene.refused_in_part = true;
        }
        // If the fault ends early, reports must not name the nodes that it has not reached.
        scene.hosts.resize(std::min(scene.hosts.size(), next_ + 1));
        if (!scene.running || next_ == scene.hosts.size() || started_) {
            return true;
        }
        scene.stage_in(Duration{});  // restarts the current node, and then ends the fault
        return false;
    }
    /// The number of nodes that the fault has taken down and that are running again.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        (void)scene;
        return turns_;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0;
    }

private:
    void take(FaultScene& scene) {
        std::uint32_t const host = scene.hosts[next_];
        started_ = false;
        if (scene.element.graceful) {
            taken_ = scene.processes.stop(host);
        } else {
            taken_ = scene.processes.crash(host, kind_for_all(scene));
        }
        scene.stage_in(scene.element.by);
    }

    std::size_t next_ = 0;
    std::uint64_t turns_ = 0;
    bool taken_ = false;    // the current node was up, and was taken down
    bool started_ = false;  // the current node was started again
    bool is_held_ = false;  // the limits forbid taking the next node down
};

/// Crashes a broker repeatedly, each time in a random step of its recovery from the previous crash.
/// With `mixed`, each crash draws its own kind: a power loss can then destroy what a crashed
/// recovery left in the page cache.
class CrashLoop final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        CrashKind const kind = next_kind(scene);
        for (std::uint32_t const host : scene.hosts) {
            if (scene.processes.crash(host, kind)) {
                victims_.push_back(Victim{host, scene.element.times});
            }
        }
        if (!victims_.empty()) {
            scene.stage_in(start_after);
        }
        return !victims_.empty();
    }
    void on_stage(FaultScene& scene) override {
        bool more = false;
        for (Victim& victim : victims_) {
            if (!scene.cluster.is_running(victim.host)) {
                victim.steps = 0;
                victim.recovered = false;
                victim.is_recovering = false;
                victim.crash_at = scene.random.below(recovery_steps(scene.cluster, victim.host));
                scene.restart(victim.host);
            }
            more = more || victim.left > 0;
        }
        if (!more) {
            scene.end_in(Duration{});
        }
    }
    [[nodiscard]] bool watches_steps() const override { return true; }
    void on_step(FaultScene& scene, std::uint32_t host) override {
        auto const at = std::find_if(victims_.begin(), victims_.end(),
                                     [host](const Victim& one) { return one.host == host; });
        if (at == victims_.end() || at->left == 0 || !scene.cluster.is_running(host)) {
            return;
        }
        // If the recovery ends before the step that was drawn for the crash, the crash hits its
        // last step.
        bool const was_recovering =
            std::exchange(at->is_recovering, !scene.cluster.is_serving(host));
        bool const is_in_recovery = was_recovering || at->is_recovering;
        at->recovered = at->recovered || is_in_recovery;
        ++at->steps;
        if ((at->is_recovering && at->steps <= at->crash_at) || !scene.allowed) {
            return;
        }
        CrashKind const kind = next_kind(scene);
        if (!scene.processes.crash(host, kind)) {
            return;
        }
        --at->left;
        at->crashes += at->recovered ? 1U : 0U;
        ended_in_recovery_ += is_in_recovery ? 1U : 0U;
        scene.effective = ended_in_recovery_ >= 2;
        scene.stage_in(start_after);
    }
    /// The highest number of crashes that any one host had during or after a recovery.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        (void)scene;
        std::uint64_t most = 0;
        for (const Victim& victim : victims_) {
            most = std::max(most, victim.crashes);
        }
        return most;
    }
    /// An effect is expected after three crashes: two must hit a recovery, and one may come after
    /// the recovery has finished.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances >= 3;
    }
    bool end(FaultScene& scene) override {
        for (const Victim& victim : victims_) {
            if (scene.running && !scene.cluster.is_running(victim.host)) {
                scene.restart(victim.host);
            }
        }
        return true;
    }

private:
    static constexpr Duration start_after{1'000'000};

    /// Estimates the steps of a recovery: one for each disk operation of each log.
    static std::uint64_t recovery_steps(const ClusterView& cluster, std::uint32_t host) {
        constexpr std::uint64_t steps_per_log = 14;
        std::uint64_t logs = 0;
        for (std::uint32_t partition = 0; partition < cluster.partitions(); ++partition) {
            logs += static_cast<std::uint64_t>(
                std::ranges::count(cluster.replicas_of(partition), broker::BrokerId{host + 1}));
        }
        return steps_per_log * std::max<std::uint64_t>(logs, 1);
    }

    struct Victim {
        std::uint32_t host = 0;
        std::uint32_t left = 0;      // crashes to come
        std::uint64_t steps = 0;     // steps of the current incarnation
        std::uint64_t crash_at = 0;  // the crash comes after this many steps
        bool is_recovering = false;  // still in recovery after its latest step
        bool recovered = false;      // this incarnation had a log to recover
        std::uint64_t crashes = 0;   // crashes of incarnations that had a log to recover
    };
    std::vector<Victim> victims_;
    std::uint32_t ended_in_recovery_ = 0;
};

/// A broker process hangs during its exit and keeps its network address. The next process fails to
/// start until the hung process is gone.
class StartConflict final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        bool acted = false;
        for (std::uint32_t const host : scene.hosts) {
            if (scene.cluster.is_failed(host)) {
                continue;  // the broker cannot start anyway, so no conflict can arise
            }
            scene.processes.crash(host, CrashKind::process);
            scene.processes.take_address(host, scene.index, scene.element.declared);
            scene.processes.start(host);  // fails, because the address is taken
            acted = true;
        }
        return acted;
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.processes.free_address(host, scene.index);
            if (scene.running) {
                scene.restart(host);
            }
        }
        return true;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_start_conflict() {
    return std::make_unique<StartConflict>();
}
std::unique_ptr<ActiveFault> make_all_down(FaultKind kind) {
    return std::make_unique<AllDown>(kind);
}
std::unique_ptr<ActiveFault> make_rolling_restart() {
    return std::make_unique<RollingRestart>();
}
std::unique_ptr<ActiveFault> make_crash_loop() {
    return std::make_unique<CrashLoop>();
}

}  // namespace brokersim
