// Tracks starts and exits of broker processes, and reports them to the fault engine and the
// history.
#include "sim/live/live_processes.h"

#include "sim/faults/fault_engine.h"
#include "sim/live/live_error.h"
#include "sim/live/missing.h"
#include "sim/world/announcements.h"

#include <fmt/core.h>

namespace brokersim {

using broker::Probe;
using State = LiveHost::State;

LiveProcesses::LiveProcesses(const Setting& setting, Brokers& brokers, LiveHosts& hosts,
                             std::vector<LiveEvent>& events, FaultEngine& faults,
                             Announcements& announcements)
    : setting_{setting},
      brokers_{brokers},
      hosts_{hosts},
      events_{events},
      faults_{faults},
      announcements_{announcements} {}

void LiveProcesses::look() {
    for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
        if (hosts_[host].state != State::down) {
            look_at(host);
        }
    }
}

void LiveProcesses::look_at(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    bool const served = host.serves();
    host.seen = brokers_.look(index);
    ++host.activity.steps;
    host.activity.steps_with_effects = host.seen.probes.count(Probe::append_sent) +
                                       host.seen.probes.count(Probe::wal_write_submitted);
    // No fault of a live run fills a disk, so a full disk is a problem of this machine.
    if (host.seen.probes.count(Probe::space_short) > 0) {
        throw LiveError{ExitCode::environment,
                        fmt::format("the disk has no space for the log files of n{}; --out names a "
                                    "folder on another one",
                                    index + 1)};
    }
    announcements_.look(index, host.incarnation, host.seen.probes);
    if (!served && host.serves()) {
        setting_.trace.line(
            [&] { return fmt::format("n{}/{} accepts clients", index + 1, host.incarnation); });
        announcements_.tell("node_recovered", index);
    }
    if (host.seen.ended) {
        on_end(index);
    } else {
        faults_.look(index);
    }
}

void LiveProcesses::on_end(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    bool const told = host.state == State::stopping;
    setting_.trace.line([&] {
        return fmt::format("n{}/{} ended: {}", index + 1, host.incarnation, *host.seen.ended);
    });
    if (!told || !host.seen.ended_well) {
        host.failed = true;
        violations_.at(0, setting_.now());
        violations_.add("R24", index + 1, [&] {
            return fmt::format("n{} ended {}: {}", index + 1,
                               told ? "uncleanly after SIGTERM" : "by itself", *host.seen.ended);
        });
    }
    on_down(index);
}

void LiveProcesses::on_down(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    host.ended.push_back(NodeLife{index + 1, host.incarnation, host.seen.probes});
    host.state = State::down;
    host.pauses.clear();
    faults_.on_host_down(index);
    announcements_.tell("node_down", index);
}

std::vector<NodeLife> LiveProcesses::lives() const {
    std::vector<NodeLife> lives;
    for (std::uint32_t i = 0; i < hosts_.size(); ++i) {
        const LiveHost& host = hosts_[i];
        lives.insert(lives.end(), host.ended.begin(), host.ended.end());
        if (host.state != State::down) {
            lives.push_back(NodeLife{i + 1, host.incarnation, host.seen.probes});
        }
    }
    return lives;
}

void LiveProcesses::allow_restarts() {
    for (LiveHost& host : hosts_) {
        host.failed = false;
    }
}

void LiveProcesses::start_all() {
    for (std::uint32_t i = 0; i < hosts_.size(); ++i) {
        start(i);
    }
}

void LiveProcesses::stop_all() {
    for (std::uint32_t i = 0; i < hosts_.size(); ++i) {
        stop(i);
    }
}

bool LiveProcesses::start(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    if (host.state != State::down || host.failed) {
        return false;
    }
    brokers_.start(index);
    host.state = State::up;
    host.seen = BrokerState{};
    if (++host.incarnation > 1) {
        events_.push_back(LiveEvent{LiveEvent::Kind::restart, setting_.now_ns(), index + 1});
    }
    setting_.trace.line([&] { return fmt::format("n{}/{} starts", index + 1, host.incarnation); });
    announcements_.tell("node_up", index);
    return true;
}

bool LiveProcesses::stop(std::uint32_t index) {
    LiveHost& host = hosts_[index];
    if (host.state != State::up) {
        return false;
    }
    brokers_.stop(index);
    host.state = State::stopping;
    setting_.trace.line([&] { return fmt::format("n{}/{} SIGTERM", index + 1, host.incarnation); });
    return true;
}

bool LiveProcesses::crash(std::uint32_t index, CrashKind kind, CrashShape shape) {
    (void)kind;  // every live crash is a SIGKILL, never a power loss
    (void)shape;
    LiveHost& host = hosts_[index];
    if (host.state == State::down) {
        return false;
    }
    brokers_.kill(index);
    host.seen.probes = brokers_.look(index).probes;  // read the dead process's final probe counts
    announcements_.look(index, host.incarnation, host.seen.probes);
    events_.push_back(LiveEvent{LiveEvent::Kind::crash, setting_.now_ns(), index + 1});
    setting_.trace.line([&] { return fmt::format("n{}/{} SIGKILL", index + 1, host.incarnation); });
    on_down(index);
    return true;
}

bool LiveProcesses::crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                                  std::uint32_t element) {
    // Kill at once: from outside, a crash cannot be aimed at a particular step of the broker.
    bool const crashed = crash(host, kind, shape);
    if (crashed) {
        faults_.mark_effective(element);
    }
    return crashed;
}

void LiveProcesses::spare(std::uint32_t host, std::uint32_t element) {
    (void)host;  // nothing to cancel: crash_in_step() kills at once
    (void)element;
}

void LiveProcesses::limit_memory(std::uint32_t, std::uint64_t, std::uint32_t) {
    refuse_live();
}
void LiveProcesses::lift_memory(std::uint32_t, std::uint32_t) {
    refuse_live();
}
void LiveProcesses::take_address(std::uint32_t, std::uint32_t, bool) {
    refuse_live();
}
void LiveProcesses::free_address(std::uint32_t, std::uint32_t) {
    refuse_live();
}

}  // namespace brokersim
