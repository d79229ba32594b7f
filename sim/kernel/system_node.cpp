// Serves the calls of a process: time, timers, messages, and its own rules.
#include "sim/kernel/system_node.h"

#include "scenarios/src/format/systems.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

/// A loop that calls its machine ends by this count, which is the same in every replay.
constexpr std::uint64_t calls_in_step_max = 1'000'000;

}  // namespace

std::vector<std::string> log_labels(const RunConfig& config) {
    std::vector<std::string> labels;
    for (const broker::TopicConfig& topic : config.topics) {
        for (std::uint32_t partition = 0; partition < topic.partitions; ++partition) {
            labels.push_back(fmt::format("{}/{}", topic.name, partition));
        }
    }
    return labels;
}

std::vector<std::uint32_t> logs_of(std::string_view subject, const RunConfig& config) {
    std::vector<std::string> const labels = log_labels(config);
    std::vector<std::uint32_t> ids;
    for (std::uint32_t id = 0; id < labels.size(); ++id) {
        if (is_part_of(labels[id], subject)) {
            ids.push_back(id);
        }
    }
    return ids;
}

SystemNode::SystemNode(const HostSpec& spec, const SystemContext& run)
    : host{spec, life}, run_{run}, random_{spec.seed, "system.random", spec.number} {
    for (ReportedLogs& log : run.logs) {
        facts_.emplace_back(*this, log);
    }
}

bool SystemNode::takes_call() {
    if (++calls > calls_in_step_max) {
        fiber.fail("endless_loop", "has called its machine a million times in one step");
    }
    return life.is_alive;
}

bool SystemNode::allows(bool is_allowed, std::string_view call, std::string_view argument) {
    if (!is_allowed) {
        broken("interface", fmt::format("{}() cannot take {}", call, argument));
    }
    return is_allowed;
}

std::vector<sys::Topic> SystemNode::topics() const {
    std::vector<sys::Topic> topics;
    for (const broker::TopicConfig& topic : run_.config.topics) {
        topics.push_back({topic.name, topic.partitions});
    }
    return topics;
}

sys::Facts& SystemNode::facts(sys::LogId log) {
    return facts_[log < facts_.size() || allows(false, "facts", fmt::format("log {}", log)) ? log
                                                                                            : 0];
}

std::int64_t SystemNode::setting(std::string_view name) {
    const std::vector<sys::Setting>& all = run_.system.settings;
    auto const found = std::ranges::find(all, name, &sys::Setting::name);
    return allows(found != all.end(), "setting", name)
               ? run_.config.settings[static_cast<std::size_t>(found - all.begin())]
               : 0;
}

sys::Duration SystemNode::now() {
    takes_call();
    return sys::Duration{host.clock.at(run_.now()).monotonic.nanoseconds()};
}

sys::Duration SystemNode::wall_time() {
    takes_call();
    return sys::Duration{host.clock.at(run_.now()).wall.nanoseconds()};
}

sys::TimerId SystemNode::after(sys::Duration delay, std::function<void()> task) {
    constexpr sys::Duration beyond_any_run = std::chrono::years{10};
    return add_timer(Time{(now() + std::clamp(delay, sys::Duration{}, beyond_any_run)).count()},
                     std::move(task));
}

sys::TimerId SystemNode::add_timer(Time due, std::function<void()> task) {
    life.timers.emplace(std::pair{due, ++last_timer_}, std::move(task));
    return last_timer_;
}

void SystemNode::cancel(sys::TimerId timer) {
    std::erase_if(life.timers, [=](const auto& one) { return one.first.second == timer; });
}

std::uint64_t SystemNode::random(std::uint64_t bound) {
    takes_call();
    return allows(bound > 0, "random", "0") ? random_.below(bound) : 0;
}

void SystemNode::send(sys::NodeId to, std::string_view message) {
    if (takes_call() &&
        (std::clamp(to, 1U, nodes()) == to || allows(false, "send", fmt::format("node {}", to)))) {
        ByteSpan const bytes = broker::as_bytes(message);
        outgoing.push_back(
            {host.disk->operations().submitted(), to - 1, {bytes.begin(), bytes.end()}});
    }
}

void SystemNode::respond(sys::ConnectionId connection, std::string_view frame) {
    if (takes_call()) {
        run_.clients->respond(*this, connection, frame);
    }
}

void SystemNode::close(sys::ConnectionId connection) {
    if (takes_call()) {
        run_.clients->close(*this, connection);
    }
}

void SystemNode::add_answer(std::function<void()> send) {
    outgoing.push_back(
        {.disk_ops = host.disk->operations().submitted(), .answer = std::move(send)});
}

void SystemNode::exit(std::string_view why) {
    if (std::exchange(life.is_alive, false)) {
        life.exit = why;
    }
}

void SystemNode::broken(std::string_view rule, std::string_view text) {
    if (takes_call()) {
        std::string name{rule};
        std::ranges::replace_if(
            name, [](char c) { return !(c >= 'a' && c <= 'z') && !(c >= '0' && c <= '9'); }, '_');
        run_.violations.add_check(name.empty() ? "unnamed" : name, host.number, [&] {
            return fmt::format("n{} breaks the rule {}: {}", host.number, rule, text);
        });
    }
}

void SystemNode::reached(std::string_view probe, std::source_location where) {
    if (takes_call() &&
        allows(std::ranges::contains(run_.system.probes, probe), "reached", probe)) {
        if (run_.trace.is_read()) {
            run_.trace.report(fmt::format("n{}/{} reaches {}", id(), host.incarnation, probe),
                              source_text(where));
        }
        run_.announce(qualified(run_.system, probe), host.number, {});
    }
}

void SystemNode::log(std::string_view line, std::string_view file, std::uint32_t number) {
    if (takes_call() && run_.trace.is_read()) {
        run_.trace.report(fmt::format("n{}/{} logs: {}", id(), host.incarnation, line),
                          fmt::format("{}:{}", file, number));
    }
}

}  // namespace brokersim
