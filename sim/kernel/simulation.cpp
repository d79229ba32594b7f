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

Simulation::Simulation(const RunConfig& drawn, Trace& to, const SystemClients::Kind& clients,
                       const Branch& branch, RunWatch* watch)
    : EventLoop{drawn, clients.count(drawn), to, branch, watch},
      run_{context(), *config.system, logs_,
           clients_,  violations_,    std::bind_front(&Simulation::announce, this)},
      clients_{clients.make(run_, nodes_)} {}

std::deque<ReportedLogs> Simulation::make_logs() {
    std::vector<std::string> const labels = log_labels(config);
    std::deque<ReportedLogs> logs;
    for (sys::LogId log = 0; log < labels.size(); ++log) {
        ReportedLogs::Of of{
            log, labels.size() > 1 ? labels[log] : "",
            [this, log](std::string_view event, sys::NodeId node) { announce(event, node, log); },
            [this, log](std::string_view data) { return clients_->messages_in(data, log); }};
        logs.emplace_back(config.brokers, std::move(of), violations_, trace);
    }
    return logs;
}

Simulation::Driven Simulation::begin() {
    if (RunObserver* const observer = trace.observer()) {
        observer->begin_logs(config.brokers, log_labels(config),
                             fmt::format("{:016x}", config.run_id));
    }
    return {violations_,
            nodes_,
            {nodes_, nodes_, nodes_, nodes_, admin_, clients_->control(), network, scheduler},
            clients_->history()};
}

void Simulation::after_event() {
    if (!violations_.empty() && violations_.list().back().place == "endless_loop") {
        end(End::complete);  // each further one would take seconds
    }
}

bool Simulation::makes_progress() {
    if (std::exchange(instant_, run_.now()) != run_.now()) {
        instant_began_ = scheduler.events();
    }
    return scheduler.events() - instant_began_ <= events_in_instant_max;
}

void Simulation::announce(std::string_view event, sys::NodeId node, std::optional<sys::LogId> log) {
    auto const tell = [&](std::string_view name) {
        faults.tell(name, node - 1);
        // Also the triggers that name a log.
        for (sys::LogId one = log.value_or(0); one < (log ? *log + 1 : logs_.size()); ++one) {
            faults.tell(name, node - 1, 1, {}, one);
        }
    };
    if (event == "leader_elected") {
        admin_.on_leader(node - 1, *log);
        faults.on_leader(node - 1, *log);
    }
    tell(event);
    auto last = reached_.find(event);
    if (last == reached_.end() || run_.now() - last->second.last >= rare_after) {
        tell(rare_probe_event);
        last = reached_.emplace(event, Reached{}).first;
    }
    last->second = {last->second.times + 1, run_.now()};
}

std::optional<Duration> Simulation::advance() {
    for (std::uint32_t host = 0; host < config.brokers; ++host) {
        nodes_.start(host);
    }
    Phase const next = recovery_.advance();
    if (next == Phase::done) {
        return std::nullopt;
    }
    if (next != phase) {
        enter(Phase::drain);
    }
    return Duration{run_.system.timeout.count() / 10};
}

void Simulation::heal() {
    end_faults();
    clients_->stop();
    Time calm = run_.now();
    for (std::uint32_t host = 0; host < run_.config.brokers; ++host) {
        Machine& machine = nodes_[host].host;
        nodes_.release_stall(machine);
        nodes_.resume(machine);
        calm = std::max(calm, machine.delayed_until());
    }
    recovery_.begin(calm);
}

}  // namespace brokersim
