// Faults that take nodes down and start them again.
#include "faults/kinds/kinds.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace arg {

constexpr auto crash_shape =
    Argument<CrashShape>{"shape",
                         "which unsynced sectors survive a power loss; prefix: the first ones"}
        .of("drawn drop_all keep_all prefix suffix_only all_but_one only_one random_subset")
        .omitted_if_default();
constexpr Argument<bool> retract{
    "retract", "whether it comes in the middle of a step, whose last I/O then never happens"};
constexpr auto grace =
    Argument<Duration>{
        "grace", "time until the process is killed; it ends by itself after broker.shutdown_grace"}
        .range({}, hour)
        .or_else(Duration{-1})
        .drawn();
constexpr auto waits =
    Argument<bool>{"waits", "whether each broker must serve again before the next one goes down"}
        .or_else(true);
constexpr auto times =
    Argument<std::uint32_t>{"times", "number of crashes after the first one"}.range(2, 100).or_else(
        3);

}  // namespace arg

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
        CrashKind kind = scene[arg::crash_kind];
        if (kind == CrashKind::mixed) {
            std::uint64_t const drawn = scene.random.below(10);
            kind = drawn < 4   ? CrashKind::process
                   : drawn < 8 ? CrashKind::power
                               : CrashKind::serve_then_power;
            scene.element.set(arg::crash_kind, kind);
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
    [[nodiscard]] bool ends_with_restart(const Element& element) const override {
        return !element[arg::retract] && element[arg::crash_kind] != CrashKind::serve_then_power;
    }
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
        if (scene[arg::crash_kind] != CrashKind::serve_then_power || served_) {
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
        return !element[arg::retract] || chances > 0;
    }

private:
    bool crash(FaultScene& scene, CrashKind kind) {
        CrashShape const shape = scene[arg::crash_shape];
        bool acted = false;
        for (std::uint32_t const host : scene.hosts) {
            if (scene[arg::retract]) {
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
        scene.effective = scene.effective || (acted && !scene[arg::retract]);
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
        if (scene.effective && scene[arg::grace] >= Duration{}) {
            scene.stage_in(scene[arg::grace]);
        }
        return scene.effective;
    }
    [[nodiscard]] bool ends_with_restart(const Element& /*element*/) const override { return true; }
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

bool restart_hosts(FaultScene& scene) {
    for (std::uint32_t const host : scene.hosts) {
        scene.downtimes.end_of_host(host);
        scene.effective = scene.processes.start(host) || scene.effective;
    }
    return scene.effective;
}

/// Resolves the fault's crash kind to `process` or `power` for one crash.
CrashKind next_kind(FaultScene& scene) {
    CrashKind const kind = scene[arg::crash_kind];
    if (kind == CrashKind::mixed) {
        return scene.random.below(2) == 0 ? CrashKind::process : CrashKind::power;
    }
    return kind == CrashKind::serve_then_power ? CrashKind::power : kind;
}

/// Like next_kind(), but stores a randomly chosen crash kind in the fault's plan entry, for later
/// crashes and for reports.
CrashKind kind_for_all(FaultScene& scene) {
    CrashKind const kind = next_kind(scene);
    if (scene[arg::crash_kind] == CrashKind::mixed) {
        scene.element.set(arg::crash_kind, kind);
    }
    return kind;
}

/// All nodes go down at once and restart in a drawn order, with gaps up to `by`.
class AllDown final : public ActiveFault {
public:
    /// ordered: the gaps are longer, and the fault counts only if a node starts before a peer.
    explicit AllDown(bool ordered) : ordered_{ordered} {}

    bool begin(FaultScene& scene) override {
        if (ordered_ && scene.cluster.brokers() < 2) {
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
        scene.effective = acted && all && !ordered_;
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
        scene.effective = ordered_ && alone;
        std::int64_t const timeout = scene.cluster.largest_election_timeout().nanoseconds();
        std::int64_t const usual = ordered_ ? 5 * timeout : timeout;
        std::int64_t const most =
            scene[arg::by] > Duration{} ? scene[arg::by].nanoseconds() : usual;
        Duration const gap{scene.random.between(std::int64_t{0}, most)};
        scene.end_in(gap);
        return false;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& /*scene*/) const override {
        return starts_before_peer_;
    }

private:
    bool ordered_;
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
                scene.stage_in(wait_for_stop);  // the node is still stopping
                return;
            }
            bool const down = !scene.cluster.is_running(host);
            scene.effective = scene.restart(host) && taken_;
            turns_ += taken_ && down && scene.cluster.is_running(host) ? 1U : 0U;
            started_ = true;
        }
        bool const comes =
            scene.cluster.is_running(host) && !scene.cluster.is_serving(host) && scene[arg::waits];
        is_held_ = !comes && next_ + 1 < scene.hosts.size() && !scene.allowed;
        if (comes || is_held_) {
            scene.stage_in(wait_for_stop);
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
    [[nodiscard]] std::uint64_t chances(const FaultScene& /*scene*/) const override {
        return turns_;
    }

private:
    void take(FaultScene& scene) {
        std::uint32_t const host = scene.hosts[next_];
        started_ = false;
        if (scene[arg::graceful]) {
            taken_ = scene.processes.stop(host);
        } else {
            taken_ = scene.processes.crash(host, kind_for_all(scene));
        }
        scene.stage_in(scene[arg::by]);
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
                victims_.push_back(Victim{host, scene[arg::times]});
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
    [[nodiscard]] std::uint64_t chances(const FaultScene& /*scene*/) const override {
        std::uint64_t most = 0;
        for (const Victim& victim : victims_) {
            most = std::max(most, victim.crashes);
        }
        return most;
    }
    /// An effect is expected after three crashes: two must hit a recovery, and one may come after
    /// the recovery has finished.
    [[nodiscard]] bool had_chance(const Element& /*element*/,
                                  std::uint64_t chances) const override {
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

void check_crash_kind(WrittenFault& fault) {
    CrashKind const kind = fault[arg::crash_kind];
    if (fault[arg::graceful] && kind != CrashKind::mixed) {
        fault.warn("/args/kind", "kind has no effect: the brokers stop gracefully",
                   R"(add "graceful": false)");
    } else if (kind == CrashKind::serve_then_power) {
        fault.warn("/args/kind",
                   fmt::format("{} plays serve_then_power as power", fault.element.kind->name),
                   R"(write "power", or use a crash)");
    }
}

void check_crash(WrittenFault& fault) {
    CrashKind const kind = fault[arg::crash_kind];
    if (kind == CrashKind::process && fault[arg::crash_shape] != CrashShape::drawn) {
        fault.warn("/args/shape", "shape has no effect: only the process dies",
                   R"(write "kind": "power")");
    } else if (kind == CrashKind::serve_then_power && !fault.written("", "for")) {
        fault.warn("/args/kind", "power fails only after this fault ends and restarts the broker",
                   R"(add "for")");
    }
}

void check_restart(WrittenFault& fault) {
    if (!may_happen(fault.m.scenario, [](FaultKind kind) { return kind->downs != Downs::none; })) {
        fault.never("no broker in this scenario goes down");
    }
    if (fault.element.target.kind == TargetKind::one) {
        fault.warn("/target", R"(this starts nothing: "one" draws a broker that is up)",
                   R"x(write "all", or "same(ID)" of the fault that stops the broker)x");
    }
}

void kill_only(LiveFit& fit) {
    CrashKind const kind = fit.element[arg::crash_kind];
    if (!kills(fit.element)) {
        return;
    }
    if (kind == CrashKind::mixed) {
        fit.note = ": the crash of kind mixed is a kill -9";
    } else if (kind != CrashKind::process) {
        fit.weaker = {"power_loss",
                      "no machine loses power on request; without it, the crash is a kill -9"};
    }
    fit.element.set(arg::crash_kind, CrashKind::process);
    fit.element.set(arg::retract, false);
}

}  // namespace

std::vector<FaultType> crash_kinds() {
    using enum Trait;
    return {
        {.name = "crash",
         .text = "a broker crashes; args.kind sets what survives on its disk",
         .traits = {lasts, kills},
         .downs = Downs::all,
         .waits = Waits::mostly,
         .args = {arg::crash_kind, arg::crash_shape, arg::retract, arg::version},
         .make = make<Crash>(),
         .swarm = {70, 40, 1, 50, true},
         .draw = [](SwarmDraw& d) { d.set(arg::retract, d.one_in(4)); },
         .check = check_crash,
         .live = Live::any_cluster,
         .fit = kill_only},
        {.name = "shutdown",
         .text = "SIGTERM: a graceful stop; the process is killed after the grace period",
         .traits = {lasts, stops},
         .downs = Downs::all,
         .waits = Waits::mostly,
         .args = {arg::grace, arg::version},
         .make = make<Shutdown>(),
         .swarm = {50, 80, 1, 50},
         .live = Live::any_cluster},
        {.name = "restart",
         .text = "a broker that is down starts again",
         .traits = {undoes, starts},
         .placement = Placement::never,
         .args = {arg::version},
         .make = at_once(restart_hosts),
         .check = check_restart,
         .live = Live::any_cluster},
        {.name = "all_down",
         .text = "all brokers go down at once and restart in a random order",
         .target = TargetUse::none,
         .traits = {lasts, kills},
         .downs = Downs::all,
         .args = {arg::crash_kind,
                  arg::by.means("longest gap between starts; 0: an election timeout")},
         .make = make<AllDown>(false),
         .swarm = {20, 200, 1, 50},
         .check = check_crash_kind,
         .live = Live::any_cluster,
         .fit = kill_only},
        {.name = "start_order",
         .text = "as all_down, with gaps in which peers are not listening yet",
         .target = TargetUse::none,
         .traits = {lasts, kills, needs_peers},
         .downs = Downs::all,
         .args = {arg::crash_kind,
                  arg::by.means("longest gap between starts; 0: five election timeouts")},
         .make = make<AllDown>(true),
         .impact = Impact::after_chances,
         .swarm = {20, 200, 1, 20},
         .check = check_crash_kind,
         .live = Live::any_cluster,
         .fit = kill_only},
        {.name = "rolling_restart",
         .text = "one broker after another is restarted",
         .traits = {kills},
         .downs = Downs::one_by_one,
         .args = {arg::crash_kind,
                  arg::by.means("time for which each broker is down").or_else(ms * 500),
                  arg::graceful.or_else(true), arg::waits, arg::version},
         .make = make<RollingRestart>(),
         .impact = Impact::after_chances,
         .swarm = {20, 200},
         .draw =
             [](SwarmDraw& d) {
                 d.set(arg::by, d.random.between(ms, d.phase.timeout * 2));
                 d.set(arg::graceful, d.one_in(2));
                 d.set(arg::waits, !d.one_in(3));
             },
         .check = check_crash_kind,
         .live = Live::any_cluster,
         .fit = kill_only},
        {.name = "crash_loop",
         .text = "repeated crashes, each during the recovery from the previous one",
         .traits = {kills},
         .downs = Downs::all,
         .args = {arg::crash_kind, arg::times},
         .make = make<CrashLoop>(),
         .swarm = {20, 150},
         .draw = [](SwarmDraw& d) { d.uniform(arg::times, 2, 6); },
         .check = check_crash_kind,
         .live = Live::any_cluster,
         .fit = kill_only},
    };
}

}  // namespace brokersim
