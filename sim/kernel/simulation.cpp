// Wires the parts of a run of a system, and routes its events.
#include "sim/kernel/simulation.h"

#include "faults/engine/active_fault.h"
#include "sim/observer.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::uint64_t events_in_instant_max = 200'000;
constexpr Duration rare_after{500'000'000};

}  // namespace

Simulation::Simulation(const RunConfig& config, Trace& trace, const SystemClients::Kind& clients,
                       const Branch& branch, RunWatch* watch)
    : EventLoop{config, clients.count(config), trace, branch, watch},
      run_{context(), *config.system, logs_,
           clients_,  violations_,    std::bind_front(&Simulation::announce, this)},
      clients_{clients.make(run_, nodes_)},
      nodes_{run_, faults_, *this},
      faults_{config.plan,
              config.limits,
              config.seed,
              FaultReach{view_, nodes_, nodes_.machines(), nodes_, admin_, clients_->for_faults(),
                         network_, scheduler_},
              trace,
              [this](std::string_view event, std::uint32_t host, std::string_view fault) {
                  tell(event, host, fault, {});
              }},
      workload_{run_, clients_->for_workload(), admin_, faults_,
                [this](std::string_view step) { tell("step_done", 0, step, {}); }} {}

std::deque<ReportedLogs> Simulation::make_logs() {
    std::vector<std::string> const labels = log_labels(config_);
    std::deque<ReportedLogs> logs;
    for (sys::LogId log = 0; log < labels.size(); ++log) {
        ReportedLogs::Of of{
            log, labels.size() > 1 ? labels[log] : "",
            [this, log](std::string_view event, sys::NodeId node) { announce(event, node, log); },
            [this, log](std::string_view data) { return clients_->messages_in(data, log); }};
        logs.emplace_back(config_.brokers, std::move(of), violations_, trace_);
    }
    return logs;
}

Simulation::Driven Simulation::begin() {
    if (RunObserver* const observer = trace_.observer()) {
        observer->begin_logs(config_.brokers, log_labels(config_),
                             fmt::format("{:016x}", config_.run_id));
    }
    return {violations_, nodes_.machines(), faults_, workload_};
}

void Simulation::after_event() {
    if (!violations_.empty() && violations_.list().back().place == "endless_loop") {
        end(End::complete);  // each further one would take seconds
    }
}

bool Simulation::makes_progress() {
    if (std::exchange(instant_, run_.now()) != run_.now()) {
        instant_began_ = scheduler_.events();
    }
    return scheduler_.events() - instant_began_ <= events_in_instant_max;
}

void Simulation::deliver(const Work& work) {
    if (work.kind == WorkKind::node_start) {
        nodes_.start(work.target);
    } else if (work.kind == WorkKind::node_timer) {
        nodes_.on_timer(work);
    } else if (work.kind == WorkKind::disk_done) {
        nodes_.on_disk_done(work);
    } else if (work.kind == WorkKind::datagram) {
        nodes_.on_datagram(work);
    } else {
        clients_->handle(work);
    }
}

void Simulation::tell(std::string_view event, std::uint32_t host, std::string_view of,
                      std::optional<sys::LogId> log) {
    auto const tell_for = [&](std::optional<sys::LogId> named) {  // the log that a trigger names
        faults_.on_event(event, host, 1, of, named);
        workload_.on_event(event, host, 1, of, named);
    };
    tell_for({});
    for (sys::LogId one = log.value_or(0); one < (log ? *log + 1 : logs_.size()); ++one) {
        tell_for(one);
    }
}

void Simulation::announce(std::string_view event, sys::NodeId node, std::optional<sys::LogId> log) {
    if (event == "leader_elected") {
        admin_.on_leader(node - 1, *log);
        faults_.on_leader(node - 1, *log);
    }
    tell(event, node - 1, {}, log);
    auto last = reached_.find(event);
    if (last == reached_.end() || run_.now() - last->second.last >= rare_after) {
        tell(rare_probe_event, node - 1, {}, log);
        last = reached_.emplace(event, Reached{}).first;
    }
    last->second = {last->second.times + 1, run_.now()};
}

std::optional<Duration> Simulation::advance() {
    for (std::uint32_t host = 0; host < config_.brokers; ++host) {
        nodes_.start(host);
    }
    Phase const next = recovery_.advance();
    if (next == Phase::done) {
        return std::nullopt;
    }
    if (next != phase()) {
        begin_drain();
    }
    return Duration{run_.system.timeout.count() / 10};
}

void Simulation::heal() {
    faults_.end();
    network_.lift_all();
    clients_->stop();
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
