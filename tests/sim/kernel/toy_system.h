// A system whose behaviour each test sets, and runs of it.
#pragma once

#include "scenarios/parser.h"
#include "scenarios/src/format/systems.h"
#include "sim/kernel/simulation.h"

#include <fmt/core.h>

#include <mutex>
#include <stdexcept>

namespace brokersim::toy {

/// By default it acknowledges each value from memory.
struct Behaviour {
    std::function<void(sys::Machine&)> on_start = [](sys::Machine&) {};
    std::function<void(sys::Machine&)> on_append = [](sys::Machine&) {};
    std::function<void(sys::Machine&)> on_datagram = [](sys::Machine&) {};
    bool answers = true;
    /// The fault toy.throttle has begun with this level, or has ended (0).
    std::function<bool(sys::Machine&, std::int64_t level)> on_throttle =
        [](sys::Machine&, std::int64_t) { return true; };
};
inline Behaviour behaviour;

class Node final : public sys::Process {
public:
    explicit Node(sys::Machine& machine) : machine_{machine} { behaviour.on_start(machine); }

    void append(std::string value, sys::AppendDone done) override {
        behaviour.on_append(machine_);
        if (behaviour.answers) {
            log_.push_back({log_.size(), std::move(value)});
            done(log_.back().offset);
        }
    }
    void read(std::uint64_t from, sys::ReadDone done) override {
        done(std::vector(log_.begin() + static_cast<std::ptrdiff_t>(std::min(from, log_.size())),
                         log_.end()));
    }
    void receive(sys::NodeId /*from*/, std::string_view /*message*/) override {
        behaviour.on_datagram(machine_);
    }
    bool throttle(std::int64_t level) { return behaviour.on_throttle(machine_, level); }

private:
    sys::Machine& machine_;
    std::vector<sys::Record> log_;
};

/// keys: further members of the file, each followed by a comma.
inline ParseOutcome parse(std::string_view keys) {
    static std::once_flag added;
    std::call_once(added, [] {
        sys::Fault throttle{
            .name = "throttle",
            .text = "the node takes fewer requests",
            .arguments = {{.name = "level", .fallback = 3, .low = 1, .high = 9}},
            .begin =
                [](sys::Process& node, const sys::Arguments& args) {
                    return static_cast<Node&>(node).throttle(args.at("level"));
                },
            .end = [](sys::Process& node) { static_cast<Node&>(node).throttle(0); }};
        add_system({.name = "toy",
                    .start = [](sys::Machine& machine) { return std::make_unique<Node>(machine); },
                    .nodes_max = 3,
                    .settings = {{.name = "size", .fallback = 7, .high = 100}},
                    .probes = {"rotated"},
                    .faults = {std::move(throttle)}});
    });
    return parse_scenario_text(
        "toy.json",
        fmt::format(R"({{"format": 1, "name": "toy", "why": "A test.", "system": "toy", {}
        "run": {{"warm_up": "100ms", "virtual_time": "1s"}}, "expect": {{"holds": ["safety"]}}}})",
                    keys));
}

inline constexpr std::string_view one_node =
    R"("cluster": {"brokers": 1}, "workload": {"messages": 5, "rate": "10/s"},)";

struct Run {
    explicit Run(Behaviour of_system, std::string_view keys = one_node, std::uint64_t seed = 1)
        : config{draw_run(valid(parse(keys)), seed)} {
        behaviour = std::move(of_system);
        end = simulation.run();
    }

    static Scenario valid(const ParseOutcome& parsed) {
        return parsed.scenario ? *parsed.scenario
                               : throw std::invalid_argument{parsed.diagnostics.front().message};
    }
    /// The id, place and text of the first violation; empty if there is none.
    [[nodiscard]] std::string violation() const {
        const std::vector<Violation>& all = simulation.violations().list();
        return all.empty() ? "" : fmt::format("{} {}: {}", all[0].id, all[0].place, all[0].text);
    }

    RunConfig config;
    Trace trace;
    Simulation simulation{config, trace};
    Simulation::End end;
};

}  // namespace brokersim::toy
