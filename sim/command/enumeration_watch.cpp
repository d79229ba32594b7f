// Prepares the last words, since a signal handler can only write them.
#include "sim/command/enumeration_watch.h"

#include "sim/command/enumeration_words.h"
#include "sim/harness/run_text.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <unistd.h>

namespace brokersim {
namespace {

struct LastWords {
    std::string text;
    std::string json;
    ExitCode code = ExitCode::finding;
};

LastWords last_words;

void end_with_hang(const RunPlace& /*place*/) {
    [[maybe_unused]] ssize_t written =
        write(STDOUT_FILENO, last_words.json.data(), last_words.json.size());
    written = write(STDERR_FILENO, last_words.text.data(), last_words.text.size());
    _exit(static_cast<int>(last_words.code));
}

OnHang prepare_hang(const EnumerateCommand& command, const Scenario& scenario) {
    std::string const text =
        "the broker does not end a step, so the remaining states were not played; in a debugger, "
        "Ctrl-C shows where it hangs";
    last_words = {fmt::format("L5 in 1 state: {}\n", text), "", judge_enumeration(scenario, false)};
    if (command.json) {
        nlohmann::ordered_json const line = {
            {"v", 1},
            {"type", "enumerate_hang"},
            {"scenario", scenario.name},
            {"seed", seed_text(command.seed)},
            {"findings", findings_json({ToldFinding{"L5", 1, command.state, text, ""}})}};
        last_words.json = line.dump() + "\n";
    }
    if (!command.state.empty()) {
        last_words.code = ExitCode::finding;
    }
    return &end_with_hang;
}

}  // namespace

EnumerationWatch::EnumerationWatch(const EnumerateCommand& command, const Scenario& scenario)
    : limit_{scenario.run.wall_limit.nanoseconds(), prepare_hang(command, scenario),
             CpuLimit::AtLimit::report_hang} {}

}  // namespace brokersim
