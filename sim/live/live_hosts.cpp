// Tracks the broker processes, and reports their changes to the fault engine and the history.
#include "sim/live/live_hosts.h"

#include "sim/process/exit_code.h"

#include <fmt/core.h>

namespace brokersim {

using broker::Probe;
using State = LiveHost::State;

void LiveHosts::note(std::uint32_t host, std::string_view text) const {
    setting_.trace.line(
        [&] { return fmt::format("n{}/{} {}", host + 1, hosts_[host].incarnation, text); });
}

void LiveHosts::look() {
    for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
        if (!hosts_[host].is_down()) {
            look_at(host);
        }
    }
}

void LiveHosts::look_at(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    bool const served = host.serves();
    host.seen = brokers_.look(index);
    ++host.activity.steps;
    host.activity.steps_with_effects = host.seen.probes.count(Probe::append_sent) +
                                       host.seen.probes.count(Probe::wal_write_submitted);
    // No fault of a live run fills a disk, so a full disk is a problem of this machine.
    if (host.seen.probes.count(Probe::space_short) > 0) {
        fail_with(ExitCode::environment,
                  "the disk has no space for the log files of n{}; --out names a folder on another "
                  "one",
                  index + 1);
    }
    triggers_.look(index, host.incarnation, host.seen.probes);
    if (!served && host.serves()) {
        note(index, "accepts clients");
        setting_.faults.tell("node_recovered", index);
    }
    if (!host.seen.ended) {
        return setting_.faults.look(index);
    }
    note(index, "ended: " + *host.seen.ended);
    if (bool const told = host.state == State::stopping; !told || !host.seen.ended_well) {
        host.failed = true;
        violations_.at(0, setting_.now());
        violations_.add("R24", index + 1, [&] {
            return fmt::format("n{} ended {}: {}", index + 1,
                               told ? "uncleanly after SIGTERM" : "by itself", *host.seen.ended);
        });
    }
    on_down(index);
}

void LiveHosts::on_down(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    host.ended.push_back(NodeLife{index + 1, host.incarnation, host.seen.probes});
    host.state = State::down;
    host.pauses.clear();
    setting_.faults.on_host_down(index);
    setting_.faults.tell("node_down", index);
}

void LiveHosts::on_arrival(std::uint32_t host) {
    ++hosts_[host].activity.events;
    for (std::uint32_t const element : hosts_[host].pauses) {
        setting_.faults.mark_effective(element);
    }
}

std::vector<NodeLife> LiveHosts::lives() const {
    std::vector<NodeLife> lives;
    for (std::uint32_t i = 0; i < hosts_.size(); ++i) {
        lives.append_range(hosts_[i].ended);
        if (!hosts_[i].is_down()) {
            lives.push_back(NodeLife{i + 1, hosts_[i].incarnation, hosts_[i].seen.probes});
        }
    }
    return lives;
}

void LiveHosts::allow_restarts() {
    for (LiveHost& host : hosts_) {
        host.failed = false;
    }
}

bool LiveHosts::start(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    if (!host.is_down() || host.failed) {
        return false;
    }
    brokers_.start(index);
    host.state = State::up;
    host.seen = BrokerState{};
    if (++host.incarnation > 1) {
        observations_.happened({LiveEvent::Kind::restart, setting_.now_ns(), index + 1});
    }
    note(index, "starts");
    setting_.faults.tell("node_up", index);
    return true;
}

bool LiveHosts::stop(std::uint32_t host) {
    if (hosts_[host].state != State::up) {
        return false;
    }
    brokers_.stop(host);
    hosts_[host].state = State::stopping;
    note(host, "SIGTERM");
    return true;
}

bool LiveHosts::crash(std::uint32_t index, CrashKind /*kind*/, CrashShape /*shape*/) {
    LiveHost& host = hosts_[index];
    if (host.is_down()) {
        return false;
    }
    brokers_.kill(index);
    host.seen.probes = brokers_.look(index).probes;  // the final counts of the dead process
    triggers_.look(index, host.incarnation, host.seen.probes);
    observations_.happened({LiveEvent::Kind::crash, setting_.now_ns(), index + 1});
    note(index, "SIGKILL");
    on_down(index);
    return true;
}

bool LiveHosts::crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                              std::uint32_t element) {
    bool const crashed = crash(host, kind, shape);
    if (crashed) {
        setting_.faults.mark_effective(element);
    }
    return crashed;
}

bool LiveHosts::pause(std::uint32_t host, Time /*until*/, std::uint32_t element) {
    if (hosts_[host].is_down()) {
        return false;
    }
    if (hosts_[host].pauses.empty()) {
        brokers_.pause(host);
        note(host, "SIGSTOP");
    }
    hosts_[host].pauses.push_back(element);
    return true;
}

void LiveHosts::end_pause(std::uint32_t host, std::uint32_t element) {
    if (std::erase(hosts_[host].pauses, element) > 0 && hosts_[host].pauses.empty()) {
        brokers_.resume(host);
        note(host, "SIGCONT");
    }
}

}  // namespace brokersim
