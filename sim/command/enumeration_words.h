// Output that both forms of `enumerate` share: findings, rates, and the replay of a single state.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/command/enumerate_command.h"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// A finding as printed: its text, its smallest state, and the command that plays that state.
struct ToldFinding {
    std::string code;
    std::uint64_t states = 0;  // the number of states that show the finding
    std::string state;         // the smallest state that shows it
    std::string text;
    std::string command;
};

/// Returns `count` per second, given the CPU time that it took.
[[nodiscard]] std::uint64_t rate(std::uint64_t count, std::int64_t took_ns);

[[nodiscard]] nlohmann::ordered_json findings_json(const std::vector<ToldFinding>& findings);
/// Prints the findings. states: the noun for what was counted, such as "states".
void say_findings(const std::vector<ToldFinding>& findings, std::string_view states);

/// A state that was requested with --state. finding: empty if nothing is wrong with it.
struct PlayedState {
    std::string finding;
    std::string text;
    std::vector<std::string> story;
};
/// Prints the played state as text or as a JSON line with this `type`, and returns the exit code.
ExitCode tell_state(const EnumerateCommand& command, std::string_view type,
                    const PlayedState& played);

/// Judges the outcome against the scenario: one that plants a bug expects a finding, any other
/// expects none. Prints a line if the planted bug was not found.
ExitCode judge_enumeration(const Scenario& scenario, bool clean);

}  // namespace brokersim
