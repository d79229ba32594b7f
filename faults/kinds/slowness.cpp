// Machines that stop, run slowly, or lack memory or an address.
#include "faults/kinds/kinds.h"
#include "sim/engine/host_clock.h"

#include <algorithm>

namespace brokersim {
namespace arg {

constexpr Argument<bool> counts_suspend{"counts_suspend",
                                        "whether the monotonic clock keeps running meanwhile"};
constexpr auto bytes =
    Argument<std::uint64_t>{
        "bytes",
        "maximum bytes of produce requests in memory; fetches that may return more wait a moment"}
        .as(ValueType::size)
        .range(1, 1U << 30U)
        .or_else(4096);
constexpr auto declared =
    Argument<bool>{
        "declared",
        "whether the failed start is declared; if not, it ends the run (only for demonstrations)"}
        .or_else(true);

}  // namespace arg

namespace {

/// Pauses the broker process that is running when the fault begins. The host's next process runs
/// normally.
class Pause : public ActiveFault {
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
        return !scene[arg::counts_suspend] && holds(host);
    }
    void resume_clock(const FaultScene& scene, std::uint32_t host) const {
        if (stops_clock(scene, host)) {
            scene.machines.clock(host).end(scene.now(), scene.index);
            scene.machines.clock_changed(host);
        }
    }
};

/// Makes timers fire late. A timer that is set during the fault keeps its delay until the broker
/// sets an earlier timer, or the host's clock changes.
class LateTimer final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            scene.machines.slowness(host).timers.add(scene.index, scene[arg::by].nanoseconds());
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

private:
    // For each of scene.hosts: timers fired before the fault.
    std::vector<std::uint64_t> timers_before_;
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
            scene.processes.take_address(host, scene.index, scene[arg::declared]);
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

void check_start_conflict(WrittenFault& fault) {
    if (!fault[arg::declared] && !contains(fault.m.scenario.tags, "demonstration")) {
        fault.m.error(fault.at + "/args/declared", "SCN230",
                      "an undeclared failed start is only for demonstrations",
                      "add the tag \"demonstration\"");
    }
}

void let_clock_run(LiveFit& fit) {
    if (!fit.element[arg::counts_suspend]) {
        fit.weaker = {"stopped_clock",
                      "the clock of a stopped process runs on; without it, the process is stopped "
                      "and its clock is not"};
        fit.element.set(arg::counts_suspend, true);
    }
}

/// Brokers rarely have many requests in memory at once, so the limit is small. It applies to all
/// brokers, because the leader at that time is not known yet.
void draw_memory_limit(SwarmDraw& d) {
    if (d.one_in(2)) {
        d.set(arg::bytes, 1);
    } else {
        d.log_uniform(arg::bytes, 1, 1024);
    }
    d.element.target = plain_target(TargetKind::all);
}

}  // namespace

std::vector<FaultType> slowness_kinds() {
    using enum Trait;
    return {
        {.name = "pause",
         .text = "a broker handles no event for a while, then all of them at once",
         .traits = {lasts, pauses},
         .waits = Waits::always,
         .make = make<Pause>(),
         .impact = Impact::after_chances,
         .delays_requests = until_it_ends,
         .swarm = {30, 60, 1, 200},
         .live = Live::any_cluster},
        {.name = "suspend",
         .text = "a machine is suspended; its monotonic clock stops or runs on",
         .traits = {lasts, pauses},
         .waits = Waits::always,
         .args = {arg::counts_suspend},
         .make = make<Suspend>(),
         .impact = Impact::after_chances,
         .delays_requests = until_it_ends,
         .swarm = {30, 60, 1, 200},
         .draw = [](SwarmDraw& d) { d.set(arg::counts_suspend, d.one_in(2)); },
         .live = Live::any_cluster,
         .fit = let_clock_run},
        {.name = "slow_cpu",
         .text = "each step of a broker takes extra time, and later events queue",
         .traits = {lasts},
         .args = {arg::by.means("time per step").or_else(ms)},
         .make = each_host(
             [](FaultScene& s, std::uint32_t host) {
                 s.machines.slowness(host).cpu.add(s.index, s[arg::by].nanoseconds());
             },
             [](FaultScene& s, std::uint32_t host) {
                 s.machines.slowness(host).cpu.remove(s.index);
             },
             [](const FaultScene&, const Activity& host) { return host.close_events; }),
         .impact = Impact::after_chances,
         .delays_requests = by_its_argument,
         .swarm = {30, 60, 1, 200},
         .draw = [](SwarmDraw& d) { d.log_uniform(arg::by, ms / 20, ms * 5); }},
        {.name = "late_timer",
         .text = "timers of a broker fire late",
         .traits = {lasts},
         .args = {arg::by.means("mean delay").or_else(ms)},
         .make = make<LateTimer>(),
         .impact = Impact::after_chances,
         .swarm = {30, 60, 1, 200},
         .draw =
             [](SwarmDraw& d) {
                 d.log_uniform(arg::by, ms, std::max(ms * 2, d.phase.timeout / 4));
             }},
        {.name = "memory_limit",
         .text = "a broker has little memory for produce requests and fetches",
         .traits = {lasts},
         .args = {arg::bytes},
         .make = each_host(
             [](FaultScene& s, std::uint32_t host) {
                 s.processes.limit_memory(host, s[arg::bytes], s.index);
             },
             [](FaultScene& s, std::uint32_t host) { s.processes.lift_memory(host, s.index); }),
         // A broker always admits one request, and may never get two at once.
         .impact = Impact::uncertain,
         .swarm = {40, 30, 20, 60},
         .draw = draw_memory_limit,
         .unfit = needs_broker},
        {.name = "start_conflict",
         .text = "a process dies, and its address is still in use at the restart",
         .traits = {lasts},
         .downs = Downs::all,
         .args = {arg::declared},
         .make = make<StartConflict>(),
         .swarm = {20, 150, 1, 50},
         .check = check_start_conflict,
         .unfit = needs_broker},
    };
}

}  // namespace brokersim
