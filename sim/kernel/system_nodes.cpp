// One process of a system from its start to its end.
#include "sim/kernel/system_nodes.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <ranges>
#include <utility>

namespace brokersim {
namespace {

using reports::Change;

/// After a mishap the state of the process is unknown, so no code of it may run again.
void abandon(SystemNode& node) {
    auto const* const leaked = new SystemNode::Life{std::exchange(node.life, {})};
    std::ignore = leaked;  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks)
}

std::string indented(std::string_view lines) {
    std::string text;
    for (auto const line : std::views::split(lines, '\n')) {
        text += line.empty() ? "" : "\n    in " + std::string{line.begin(), line.end()};
    }
    return text;
}

}  // namespace

SystemNodes::SystemNodes(const SystemContext& run)
    : Machines{run}, run_{run}, is_catching_up_(run.config.brokers) {
    for (std::uint32_t host = 0; host < run.config.brokers; ++host) {
        const DiskOfBroker& drawn = run.config.disks[host];
        add(nodes_.emplace_back(HostSpec{host + 1, run.config.clocks[host], run.config.seed}, run)
                .host,
            watcher_, {.traits = traits_of(drawn.profile), .sector = drawn.sector});
        all_.emplace_back(host + 1);
    }
}

SystemNodes::~SystemNodes() {
    for (SystemNode& node : nodes_) {
        destroy(node);
    }
}

// ---------------------------------------------------------------------------------------------
// Steps

bool SystemNodes::defers(SystemNode& node, const Work& work) {
    if (Machines::defers(node.host, work)) {
        return true;
    }
    if (!node.takes_events()) {
        node.waiting.push_back(work);
    }
    return !node.takes_events();
}

void SystemNodes::step(SystemNode& node, std::function<void()> task) {
    advance(node, [&] { node.fiber.run(std::move(task)); });
}

template <class Enter>
void SystemNodes::advance(SystemNode& node, Enter enter) {
    SystemNode::Host& host = node.host;
    std::uint32_t const process = host.incarnation;
    std::uint64_t const submitted = host.disk->operations().submitted();
    begin_step(host, run_.now(), run_.faults);
    node.calls = 0;
    enter();
    if (!apply_step(node, submitted)) {
        return;
    }
    if (run_.faults.active() && run_.faults.looks()) {
        run_.faults.look(host.index());
    }
    if (host.up() && host.incarnation == process && !node.fiber.waits()) {
        arm_timer(host, run_.scheduler);
        if (std::exchange(node.life.owes_stop, false)) {
            ask_to_stop(node);
        }
        handle_waiting(node);
    }
}

bool SystemNodes::apply_step(SystemNode& node, std::uint64_t submitted) {
    SystemNode::Host& host = node.host;
    // After exit(), the process has failed calls to cope with that no real one would see.
    if (std::optional<Mishap> const mishap = node.fiber.take_mishap()) {
        if (!node.life.exit) {
            std::string const place =
                mishap->kind + (mishap->function.empty() ? "" : "_in_" + mishap->function);
            run_.violations.add_check(place, host.number, [&] {
                return fmt::format("n{} {}{}", host.number, mishap->text,
                                   indented(mishap->backtrace));
            });
            node.outgoing.clear();
            abandon(node);
            end(node, Change::broke);
            host.state = HostState::failed;
            return false;
        }
        std::optional<std::string> why = std::move(node.life.exit);
        bool const met_disk_error = node.life.met_disk_error;
        abandon(node);
        node.life.exit = std::move(why);
        node.life.met_disk_error = met_disk_error;
    }
    bool const has_effects =
        !node.outgoing.empty() || host.disk->operations().submitted() != submitted;
    host.activity.steps_with_effects += has_effects ? 1U : 0U;
    if (std::optional<PlannedCrash> const planned = host.running.planned_crash;
        planned && has_effects) {
        cut_step(host, node.outgoing, submitted, run_.trace);
        release(node);
        crash(host.index(), planned->kind, planned->shape);
        run_.faults.mark_effective(planned->element);
        return false;
    }
    release(node);
    if (node.life.exit) {
        bool const has_reason = host.running.stopping || node.life.met_disk_error;
        std::string const why = *node.life.exit;
        run_.trace.line(
            [&] { return fmt::format("n{}/{} exits: {}", host.number, host.incarnation, why); });
        if (!has_reason) {
            run_.violations.add("R24.stop", host.number, [&] {
                return fmt::format("n{} exits, although its disk has reported no error: {}",
                                   host.number, why);
            });
        }
        end(node, host.running.stopping ? Change::stopped : Change::broke);
        host.state = has_reason ? HostState::down : HostState::failed;
        return false;
    }
    if (!node.fiber.waits() && !std::exchange(node.life.is_serving, true)) {
        for (ReportedLogs& log : run_.logs) {
            log.on_recovered(host.number);
        }
        run_.announce("node_recovered", host.number, {});
    }
    return true;
}

void SystemNodes::call(std::uint32_t host, std::uint32_t element,
                       const std::function<bool(sys::Process&)>& task) {
    // As a timer, the task waits while the process is blocked or paused, and dies with it.
    SystemNode& node = nodes_[host];
    node.add_timer(node.host.clock.at(run_.now()).monotonic, [this, &node, element, task] {
        if (task(*node.life.process)) {
            run_.faults.mark_effective(element);
        }
    });
    if (!node.fiber.waits()) {
        arm_timer(node.host, run_.scheduler);
    }
}

void SystemNodes::release(SystemNode& node) {
    for (Outgoing& one : node.outgoing) {
        if (one.answer) {
            one.answer();
        } else {
            run_.trace.fold(broker::hash_bytes(one.datagram));
            run_.trace.line([&] {
                return fmt::format("to n{}: {}", one.to + 1,
                                   text_of(node.host.index(), one.datagram));
            });
            run_.network.datagrams().send(node.host.index(), one.to, std::move(one.datagram), 0,
                                          node.host.incarnation);
        }
    }
    node.outgoing.clear();
}

void SystemNodes::handle_waiting(SystemNode& node) {
    std::uint32_t const host = node.host.index();
    if (node.waiting.empty() || is_catching_up_[host]) {
        return;
    }
    is_catching_up_[host] = true;
    while (!node.waiting.empty() && node.takes_events()) {
        Work const work = node.waiting.front();
        node.waiting.pop_front();
        deliver(work);
    }
    is_catching_up_[host] = false;
}

void SystemNodes::deliver(const Work& work) {
    if (work.kind == WorkKind::node_start) {
        start(work.target);
    } else if (work.kind == WorkKind::node_timer) {
        on_timer(work);
    } else if (work.kind == WorkKind::disk_done) {
        on_disk_done(work);
    } else if (work.kind == WorkKind::datagram) {
        on_datagram(work);
    } else {
        run_.clients->handle(work);
    }
}

void SystemNodes::on_timer(const Work& work) {
    SystemNode& node = nodes_[work.target];
    if (node.fiber.waits()) {
        node.waiting.push_back(work);
    } else if (is_timer_due(node.host, work)) {
        step(node, [&node] { node.life.timers.extract(node.life.timers.begin()).mapped()(); });
    }
}

void SystemNodes::on_disk_done(const Work& work) {
    SystemNode& node = nodes_[work.target];
    SystemNode::Host& host = node.host;
    if (node.fiber.waits() && host.incarnation == work.incarnation &&
        host.disk->operations().at(work.payload).id != node.life.awaited) {
        node.waiting.push_back(work);
        return;
    }
    if (!completes(host, work)) {
        return;
    }
    broker::DiskDone done = host.schedule->complete(work.payload);
    node.life.met_disk_error = node.life.met_disk_error || done.outcome != broker::DiskOutcome::ok;
    if (node.fiber.waits()) {
        node.life.result = std::move(done);
        advance(node, [&] { node.fiber.resume(); });
    } else {
        step(node, [&node, op = done.op.value(), outcome = done.outcome] {
            node.life.callbacks.extract(op).mapped()(NodeDisk::result_of(outcome));
        });
    }
}

void SystemNodes::on_datagram(const Work& work) {
    SystemNode& node = nodes_[work.target];
    if (node.host.up() && defers(node, work)) {
        return;
    }
    DatagramInFlight datagram = run_.network.datagrams().take(work.payload);
    if (!receives(node.host, datagram)) {
        return;
    }
    run_.trace.line([&] { return text_of(datagram.from, datagram.bytes); });
    step(node, [&node, from = datagram.from + 1, bytes = std::move(datagram.bytes)] {
        std::string_view const message{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
        node.life.process->receive(from, message);
    });
}

// ---------------------------------------------------------------------------------------------
// Start and end

bool SystemNodes::start(std::uint32_t index) {
    SystemNode& node = nodes_[index];
    SystemNode::Host& host = node.host;
    if (host.state != HostState::down) {
        return false;
    }
    host.state = HostState::up;
    run_.violations.incarnation(host.number, ++host.incarnation);
    run_.trace.line([&] { return fmt::format("n{}/{} start", host.number, host.incarnation); });
    if (host.incarnation > 1) {
        run_.clients->history().restart(run_.now_ns(), host.number, reports::Disk::kept);
    }
    for (ReportedLogs& log : run_.logs) {
        log.on_start(host.number, host.incarnation);
    }
    run_.announce("node_up", host.number, {});
    node.life.is_alive = true;
    // The fault that starts it may be in the middle of its own work, so the first step comes later.
    node.after({}, [this, &node] {
        node.life.process = run_.system.start(node);
        if (!node.life.process) {
            node.exit("its start has returned no process");
        }
    });
    arm_timer(host, run_.scheduler);
    return true;
}

bool SystemNodes::stop(std::uint32_t index) {
    SystemNode& node = nodes_[index];
    if (!node.host.up() || std::exchange(node.host.running.stopping, true)) {
        return false;
    }
    run_.trace.line(
        [&] { return fmt::format("n{}/{} SIGTERM", node.id(), node.host.incarnation); });
    node.life.owes_stop = !node.takes_events();
    if (!node.life.owes_stop) {
        ask_to_stop(node);
    }
    return true;
}

void SystemNodes::ask_to_stop(SystemNode& node) {
    step(node, [&node] {
        if (node.life.process->stop()) {
            node.exit("it was asked to stop");
        }
    });
}

bool SystemNodes::crash(std::uint32_t index, CrashKind kind, CrashShape shape) {
    SystemNode& node = nodes_[index];
    bool const power = kind == CrashKind::power;
    if (node.host.state == HostState::down && power && node.host.incarnation > 0) {
        lose_power(node, shape);  // the process is gone already
        for (ReportedLogs& log : run_.logs) {
            log.on_down(node.id(), Change::lost_power);
        }
        return true;
    }
    if (!node.host.up()) {
        return false;
    }
    end(node, power ? Change::lost_power : Change::crashed, shape);
    return true;
}

void SystemNodes::lose_power(SystemNode& node, CrashShape shape) {
    CrashReport const report = node.host.disk->crash_power(survival_of(shape));
    credit_disk(node.host, run_.faults);
    run_.trace.fold(report.lost_bytes);
    run_.trace.line([&] {
        return fmt::format("n{}/{} power loss: {} of {} uncovered bytes and {} names lost{}",
                           node.id(), node.host.incarnation, report.lost_bytes,
                           report.uncovered_bytes, report.names_lost,
                           report.torn ? ", a sector torn" : "");
    });
}

void SystemNodes::end(SystemNode& node, Change how, CrashShape shape) {
    SystemNode::Host& host = node.host;
    bool const power = how == Change::lost_power;
    run_.network.connections().broker_gone(host.index(), power);
    destroy(node);
    host.running = Running{};
    host.state = HostState::down;
    if (power) {
        lose_power(node, shape);
    } else {
        run_.trace.fold(host.disk->crash_process().lost_bytes);
        run_.trace.line(
            [&] { return fmt::format("n{}/{} process ends", node.id(), host.incarnation); });
    }
    run_.clients->history().crash(run_.now_ns(), host.number,
                                  power ? reports::Disk::lost : reports::Disk::kept);
    for (ReportedLogs& log : run_.logs) {
        log.on_down(host.number, how);
    }
    for (const Work& work : std::exchange(node.waiting, {})) {
        deliver(work);
    }
    resume(host);
    run_.faults.on_host_down(host.index());
    run_.announce("node_down", host.number, {});
}

void SystemNodes::destroy(SystemNode& node) {
    node.life.is_alive = false;
    node.calls = 0;
    if (node.fiber.waits()) {
        node.fiber.resume();
    }
    bool failed = node.fiber.take_mishap().has_value();
    if (!failed) {
        node.fiber.run([&node] {
            node.life.process.reset();
            node.life = {};
        });
        failed = node.fiber.take_mishap().has_value();
    }
    if (failed) {
        abandon(node);
    }
    node.outgoing.clear();
}

}  // namespace brokersim
