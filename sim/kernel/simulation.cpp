// The event loop of a run of a system, and the changes between its phases.
#include "sim/kernel/simulation.h"

#include "sim/engine/check_tripped.h"
#include "sim/engine/observer.h"
#include "sim/engine/work_text.h"
#include "sim/faults/active_fault.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::uint64_t events_in_instant_max = 200'000;
constexpr Duration rare_after{500'000'000};

}  // namespace

Simulation::Simulation(const RunConfig& config, Trace& trace, const Branch& branch, RunWatch* watch)
    : watch_{watch},
      switches_{config.reseeds, branch},
      scheduler_{config.seed},
      network_{config.seed,    config.brokers,        log_clients_of(config),
               config.latency, config.client_latency, scheduler_},
      model_{config.brokers, values_, violations_, trace,
             [this](std::string_view event, std::uint32_t node) { announce(event, node); }},
      run_{{config, phase_, trace, scheduler_, network_},
           *config.system,
           model_,
           violations_,
           [this](std::string_view event, std::uint32_t node) { announce(event, node); }},
      nodes_{run_, faults_, history_, *this},
      view_{run_, nodes_},
      clients_{run_, nodes_, values_, history_},
      faults_{config.plan,
              config.limits,
              config.seed,
              FaultReach{view_, nodes_, nodes_.machines(), nodes_, admin_, clients_, network_,
                         scheduler_, &make_general_fault},
              trace,
              [this](std::string_view event, std::uint32_t host, std::string_view fault) {
                  tell(event, host, fault);
              }},
      workload_{run_, clients_, admin_, faults_,
                [this](std::string_view step) { tell("step_done", 0, step); }} {
    if (config.queue_capacity > 0) {
        network_.datagrams().limit_queues(config.queue_capacity);
    }
}

// ---------------------------------------------------------------------------------------------
// The loop

Simulation::End Simulation::run() {
    TripOnCheck const installed;
    if (run_.trace.observer() != nullptr) {
        run_.trace.observer()->begin_log(run_.config.brokers, log_label(run_.config),
                                         fmt::format("{:016x}", run_.config.run_id));
    }
    for (const NodeStart& start : run_.config.starts) {
        scheduler_.push(Time{} + start.at, Work{WorkKind::node_start, start.broker - 1, 0, 0});
    }
    scheduler_.push(Time{} + run_.config.warm_up, Work{WorkKind::phase, 0, 0, 0});
    std::optional<End> end;
    while (!end) {
        end = next_event();
    }
    clients_.finish();
    if (phase_ != Phase::done) {
        enter(Phase::done, "done");
    }
    if (watch_ != nullptr) {
        watch_->on_end();
    }
    run_.trace.finish();
    return *end;
}

std::optional<Simulation::End> Simulation::next_event() {
    std::uint64_t const past = scheduler_.events();
    if (watch_ != nullptr) {
        if (!violations_.empty() && violations_.list().front().event == past) {
            watch_->on_first_violation(violations_.list().front().id);
        }
        if (watch_->ends_run()) {
            return End::by_watch;
        }
    }
    if (!violations_.empty() && violations_.list().back().place == "endless_loop") {
        return End::complete;  // each further one would take seconds
    }
    if (past >= run_.config.max_events) {
        return End::cut_off;
    }
    instant_began_ = scheduler_.next_time() > run_.now() ? past : instant_began_;
    if (past - instant_began_ > events_in_instant_max) {
        return End::livelock;
    }
    std::optional<std::uint64_t> seed = switches_.take_reseed(run_.now());
    if (std::optional<Branch> const branch = switches_.take_branch(past)) {
        seed = branch->seed;
        faults_.withdraw_random(branch->withdrawn);
    }
    if (seed) {
        scheduler_.reseed_ties(*seed);
        network_.reseed_latencies(*seed);
    }

    Work const work = scheduler_.pop();
    run_.trace.event(past + 1, run_.now(),
                     (static_cast<std::uint64_t>(work.kind) << 56U) |
                         (static_cast<std::uint64_t>(work.target) << 32U) | work.incarnation);
    violations_.at(past + 1, run_.now(), occasion_of(work.kind));
    if (watch_ != nullptr) {
        watch_->on_event(past + 1, run_.now(), work);
    }
    if (run_.trace.observer() != nullptr) {
        run_.trace.observer()->on_event(past + 1, run_.now(), work);
    }
    nodes_.machines().count(work);
    handle(work);
    return phase_ == Phase::done ? std::optional{End::complete} : std::nullopt;
}

void Simulation::handle(const Work& work) {
    switch (work.kind) {
        case WorkKind::node_start:
            nodes_.start(work.target);
            break;
        case WorkKind::node_timer:
            nodes_.on_timer(work);
            break;
        case WorkKind::disk_done:
            nodes_.on_disk_done(work);
            break;
        case WorkKind::datagram:
            nodes_.on_datagram(work);
            break;
        case WorkKind::request:
        case WorkKind::response:
        case WorkKind::connected:
        case WorkKind::refused:
        case WorkKind::closed_client:
        case WorkKind::client_timer:
            clients_.handle(work);
            break;
        case WorkKind::closed_node:
        case WorkKind::unread:
        case WorkKind::room:
            break;  // a process does not see its connections
        case WorkKind::resume:
            nodes_.machines().on_resume(nodes_[work.target].host);
            break;
        case WorkKind::backlog:
            nodes_.machines().on_backlog(nodes_[work.target].host);
            break;
        case WorkKind::fault_fire:
            faults_.on_fire(work.target);
            break;
        case WorkKind::fault_end:
            faults_.on_end(work.target);
            break;
        case WorkKind::phase:
            on_phase_event(work);
            break;
    }
    if (network_.links().has_effective()) {
        for (std::uint32_t const element : network_.links().take_effective()) {
            faults_.mark_effective(element);
        }
    }
}

void Simulation::tell(std::string_view event, std::uint32_t host, std::string_view of) {
    // A trigger may name the only partition, or none.
    for (std::optional<std::uint32_t> const partition : {std::optional<std::uint32_t>{}, {0}}) {
        faults_.on_event(event, host, 1, of, partition);
        workload_.on_event(event, host, 1, of, partition);
    }
}

void Simulation::announce(std::string_view event, std::uint32_t node) {
    if (event == "leader_elected") {
        admin_.on_leader(node - 1);
        faults_.on_leader(node - 1, 0);
    }
    tell(event, node - 1);
    auto last = reached_.find(event);
    if (last == reached_.end() || run_.now() - last->second >= rare_after) {
        tell(rare_probe_event, node - 1);
        last = reached_.emplace(event, Time{}).first;
    }
    last->second = run_.now();
}

// ---------------------------------------------------------------------------------------------
// Phases

void Simulation::enter(Phase phase, std::string_view name) {
    phase_ = phase;
    run_.trace.line([&] { return "-- " + std::string{name}; });
    if (run_.trace.observer() != nullptr) {
        run_.trace.observer()->on_phase(name);
    }
}

void Simulation::on_phase_event(const Work& work) {
    if (work.target == Workload::step_begins) {
        workload_.start_step(work.payload);
    } else if (work.target == Workload::step_produces) {
        workload_.produce_next(work.payload);
    } else if (phase_ == Phase::warm_up) {
        enter(Phase::run, "run");
        scheduler_.push(run_.now() + run_.config.virtual_time, work);
        faults_.begin(run_.now());
        workload_.begin();
        clients_.begin();
    } else {
        if (phase_ == Phase::run) {
            heal();
        }
        for (std::uint32_t host = 0; host < run_.config.brokers; ++host) {
            nodes_.start(host);
        }
        if (Phase const next = recovery_.advance(); next != phase_) {
            enter(next, next == Phase::drain ? "drain" : "done");
        }
        scheduler_.push(run_.now() + Duration{run_.system.timeout.count() / 10}, work);
    }
}

void Simulation::heal() {
    enter(Phase::settle, "heal");
    faults_.end();
    network_.lift_all();
    clients_.stop();
    Time calm = run_.now();
    for (std::uint32_t host = 0; host < run_.config.brokers; ++host) {
        Machine& machine = nodes_[host].host;
        nodes_.machines().release_stall(machine);
        nodes_.machines().resume(machine);
        calm = std::max(calm, machine.delayed_until());
    }
    recovery_.begin(calm);
}

}  // namespace brokersim
