// `brokersim run`: runs scenarios over their seeds.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/process/exit_code.h"
#include "sim/process/watched_process.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// Which checks judge a run: the invariants, which see every disk and message; the judge, which
/// sees only the clients' history; or both. Choosing one shows whether it finds a planted bug
/// unaided.
enum class Net : std::uint8_t { both, history, invariants };

struct RunCommand {
    std::vector<std::string> scenarios;  // files, folders or library names; empty: the library
    std::optional<std::uint64_t> seed;
    std::optional<std::uint64_t> seeds;
    std::vector<std::string> tags;  // run only scenarios that have all these tags
    bool until_fail = false;        // stop at the first seed that is not as expected
    bool dry_run = false;           // only print what would run
    bool json = false;
    bool verbose = false;
    bool quiet = false;
    bool counters = false;  // print how often faults took effect and checks were made
    Net net = Net::both;
    std::string history_path;       // file for the history of the last run; empty: none
    std::string out = "runs/last";  // folder for the bundle of a scenario's first finding
    std::string plant;              // a bug to plant in every scenario, by name or id
    std::uint32_t jobs = 1;         // processes that play the seeds of one scenario

    [[nodiscard]] const char* net_word() const {
        return net == Net::both ? "both" : net == Net::history ? "history" : "invariants";
    }
    [[nodiscard]] bool names_folder() const { return out != RunCommand{}.out; }
};
ExitCode run_command(const RunCommand& command, const std::vector<std::string>& arguments);

/// Reports the seed that hung as `run` reports any failure, and writes its bundle. path: the
/// scenario's file.
ExitCode report_hang(RunCommand command, const std::string& path, const Scenario& scenario,
                     const Hang& hang);

/// Parses a seed: decimal, 0x hexadecimal, or a 40-digit git commit (its first 16 hex digits
/// count). Nothing if `text` is none of these.
std::optional<std::uint64_t> parse_seed(const std::string& text);

}  // namespace brokersim
