// The subject of a command: one run, named by a bundle or by a scenario and a seed.
#pragma once

#include "reports/results/bundle.h"
#include "scenarios/src/format/scenario.h"
#include "sim/process/exit_code.h"
#include "sim/process/run_program.h"
#include "sim/run.h"

#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct Subject {
    Scenario scenario;
    std::uint64_t seed = 0;
    /// The bundle or the scenario's path, as typed on a command line.
    std::string name;
    std::optional<reports::Repro> repro;       // the recorded run, if the subject is a bundle
    std::string folder;                        // the bundle's folder; empty: no bundle
    std::optional<std::vector<Element>> plan;  // the recorded plan, if this build draws another one
    bool json = false;                         // the command prints JSON lines
    /// Whether the recorded run crashed its process or hung. Such a run has no trace hash, and can
    /// only be repeated in a child process.
    [[nodiscard]] bool is_unseen() const {
        return repro && repro->trace_hash == 0 && repro->verdict == "fail";
    }
    [[nodiscard]] bool has_crashed() const {
        return is_unseen() && !repro->violated.empty() && repro->violated.front() == "CRASH";
    }
    [[nodiscard]] const std::vector<Element>* recorded_plan() const {
        return plan ? &*plan : nullptr;
    }
    /// The words that name this run on a command line.
    [[nodiscard]] std::string as_typed() const;
    /// The scenario file that reproduces this run with its seed. Empty if only the bundle does,
    /// because the file has changed or this build draws another fault plan.
    [[nodiscard]] std::string reproducing_path() const;
};

/// Warns if the run with this hash is not the one that the bundle recorded. Returns whether it did.
bool warn_if_diverged(const Subject& subject, std::uint64_t trace_hash);

/// Finds the run. name: a bundle (its folder or its repro.json), or a scenario, which then needs a
/// seed. Prints what is wrong. Errors: usage, scenario, cannot_judge (this build cannot read the
/// bundle).
std::expected<Subject, ExitCode> find_subject(const std::string& name,
                                              std::optional<std::uint64_t> seed, bool json);

/// find_subject() for commands that observe the whole run. If another executable has the planted
/// bug, runs that one with the same arguments and returns its exit code as the error. Additional
/// error: unsupported, if the recorded run crashed or hung.
std::expected<Subject, ExitCode> find_watched(const std::string& name,
                                              std::optional<std::uint64_t> seed, bool json,
                                              const std::vector<std::string>& arguments);

/// Runs `work`, which repeats a subject with run_subject(), under a watchdog (supervise()). If the
/// run hangs, says that it cannot be observed and returns unsupported.
ExitCode observe(const std::function<ExitCode()>& work);
/// Prints that a run which hangs cannot be observed, and returns unsupported.
ExitCode refuse_hung_run(const Hang& hang);

/// Repeats the run. It is never cut off, but the watchdog sees an event that does not end.
RunResult run_subject(const Subject& subject, const RunOptions& options);

/// Whether `name` is a bundle: its folder, or its repro.json under any name.
bool is_bundle(const std::string& name);

}  // namespace brokersim
