// The protocol between a command and its workers: a request for one run, and its outcome.
//
// Each is one line of JSON. A worker always runs the program that holds the request's planted bug,
// so both sides have the same sources.
#pragma once

#include "faults/fault.h"
#include "sim/findings/subject.h"
#include "sim/process/workers.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The optional parts of a SeedOutcome.
struct Wanted {
    bool checks = false;   // SeedResult::checks
    bool details = false;  // SeedOutcome::Details
    bool survey = false;   // RunOptions::surveys
    bool json_line = false;
    bool report = false;
    bool text = false;       // only if the run does not pass
    bool pass_text = false;  // also if it passes
    bool history = false;
};

struct SeedRequest {
    std::string path;  // of a scenario, perhaps with options (files/varied_path.h), or of a bundle
    std::uint64_t seed = 0;
    /// The program of the worker; empty: a fork of this one. The worker plays the scenario with its
    /// own planted bug, or none, whatever the file plants.
    std::string executable = {};
    std::string bug = {};       // the name of that bug
    std::string patch = {};     // the file that it comes from; empty: the catalogue
    bool is_perturbed = false;  // see Call
    bool is_bundle = false;     // the bundle has the seed and the fault plan
    /// Which checks judge the run: "invariants", "history" or "both".
    std::string net = "both";
    bool diagnose = true;           // RunOptions::diagnose
    std::int64_t cpu_limit_ns = 0;  // in addition to the scenario's; 0: none
    Wanted wanted = {};

    // These ask for the report of a run that is known to fail.
    bool explains = false;        // finds the faults that the failure needs
    std::string bundles = {};     // the folder for its bundle; empty: none is written
    bool repro_only = false;      // BundleOf::repro_only
    std::string shown_path = {};  // stands for `path` in the bundle; empty: the same
    std::int64_t wall_ns = 0;     // the time that its first run took

    /// The options of a run that decide its verdict.
    [[nodiscard]] RunOptions options() const;
};

struct SeedOutcome {
    struct Fault {
        std::string id;
        std::string kind;
        bool is_scripted = false;
        ElementFate fate = ElementFate::scheduled;
    };
    /// Of a Measured.
    struct Value {
        std::string name;
        bool is_expected = false;
        MeasureUnit unit = MeasureUnit::count;
        Measured::Outcome outcome = Measured::Outcome::held;
        std::optional<std::int64_t> value;
    };
    struct Details {
        std::vector<Fault> faults;
        reports::CheckCounts probes;     // how often each was reached
        std::vector<std::string> notes;  // RunResult::notes_hit
        std::vector<std::string> unstarted_steps;
        std::vector<Value> values;
    };

    reports::SeedResult result;
    /// Set if the worker gave no answer. A crash or a hang has a result nevertheless.
    std::optional<ProcessEnd> end = {};
    bool is_beyond_budget = false;  // it had more damage than a correct broker survives
    bool is_unavailable = false;    // it ended with a partition that damage had stopped
    Details details = {};
    std::string json_line = {};  // for `--json`
    std::string report = {};     // the full one
    std::string text = {};       // the verdict; unless it is a pass, with the commands that show it
    std::string history = {};
    /// A worker with coverage lists the addresses of the blocks that it ran for the first time.
    std::vector<std::uint64_t> new_blocks = {};
    std::string bundle_error = {};  // why the bundle could not be written

    /// Whether the machine has kept the run from a result.
    [[nodiscard]] bool is_trouble() const { return end && end->kind == ProcessEnd::Kind::trouble; }
    /// The ids of the faults that took effect. Requires the details.
    [[nodiscard]] std::vector<std::string> effective_faults() const;
};

std::string encode(const SeedRequest& request);
std::string encode(const SeedOutcome& outcome);
/// A line that encode() has not written ends the command.
SeedRequest decode_request(std::string_view line);
SeedOutcome decode_outcome(std::string_view line);

}  // namespace brokersim
