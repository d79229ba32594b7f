// The texts of the footers. packaging/help_text.py reads their headings and their layout.
#include "sim/command/help_footers.h"

#include "scenarios/src/format/library.h"
#include "sim/process/exit_code_table.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <map>
#include <string>
#include <vector>

namespace brokersim {
namespace {

constexpr const char* program_examples = R"(Examples:
  Run a scenario of the library with 100 seeds:
    brokersim run chaos-3-leader-kill --seeds 100
  Draw a cluster, a workload and faults for each seed, and stop at the first failure:
    brokersim run quick-swarm --seeds 100 --until-fail
  Show one run step by step:
    brokersim replay quick-swarm --seed 0x2a --log short
  Draw that run as an HTML page:
    brokersim report quick-swarm --seed 0x2a --out run.html
  Write the history of its clients, and judge that file alone:
    brokersim export quick-swarm --seed 0x2a --format history > history.jsonl
    brokersim check history.jsonl
  Create a scenario, and see whether its faults take effect:
    brokersim scenario new my-first
    brokersim scenario preview my-first
  Run seeds on all processors, and keep the results:
    brokersim campaign nightly-swarm --seeds 100 --no-canaries --out runs/night
)";

std::string exit_codes_help() {
    std::map<int, std::string_view> meanings;
    std::vector<int> by_priority;
    for (const ExitCodeRow& row : exit_code_table) {
        meanings.emplace(static_cast<int>(row.code), row.meaning);
        by_priority.push_back(static_cast<int>(row.code));
    }
    std::string text = "Exit codes:\n";
    for (const auto& [code, meaning] : meanings) {
        text += fmt::format("  {:<5}{}\n", code, meaning);
    }
    return text + fmt::format("If several apply, the first of these counts: {}.",
                              fmt::join(by_priority, ", "));
}

}  // namespace

void add_help_footers(CLI::App& app) {
    app.footer(
        fmt::format("{}\n{}", own_system().empty() ? program_examples : "", exit_codes_help()));
    app.get_subcommand("replay")->footer(
        "Exit codes: 0 the run passes, 1 it fails, 4 it differs although the sources are the same, "
        "6 it is void.");
    app.get_subcommand("regress")->footer(
        "Exit codes: 0 every pinned failure is gone, 1 one is back, 5 there is no pin, 6 a pin is "
        "stale.");
}

}  // namespace brokersim
