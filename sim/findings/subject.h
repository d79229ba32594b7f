// The subject of a command: one run, named by a bundle or by a scenario and a seed.
#pragma once

#include "files/file_kind.h"
#include "reports/results/bundle.h"
#include "scenarios/src/format/scenario.h"
#include "sim/inspect/investigation.h"
#include "sim/planted/patch_file.h"
#include "sim/process/exit_code.h"
#include "sim/process/run_program.h"
#include "sim/run.h"

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The words by which a command line names a run.
struct SubjectWords {
    std::string name;  // a bundle (its folder or its repro.json), or a scenario
    std::optional<std::uint64_t> seed = {};  // for a scenario, unless that lists only one
    bool json = false;                       // the command prints JSON lines
};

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
    [[nodiscard]] const std::vector<Element>* recorded_plan() const {
        return plan ? &*plan : nullptr;
    }
    /// Empty unless a program of the same sources has written the bundle.
    [[nodiscard]] std::optional<Recalled> recalled() const;
    /// The bug from outside the catalogue with which the bundle was recorded.
    [[nodiscard]] std::optional<PatchFile> patch() const;
    /// " --patch FILE" if `run` needs that to play a scenario of this run; else empty.
    [[nodiscard]] std::string patch_option() const;
    /// If another program has the planted bug or the patch, that takes over, with these arguments.
    void hand_over(const std::vector<std::string>& arguments) const;
    /// The words that name this run on a command line.
    [[nodiscard]] std::string as_typed() const;
    /// The scenario file that reproduces this run with its seed. Empty if only the bundle does,
    /// because the file has changed or this build draws another fault plan.
    [[nodiscard]] std::string reproducing_path() const;
};

/// Parses faults as the script of this scenario would hold them. Errors: the parser's text.
std::expected<std::vector<Element>, std::string> parse_faults(
    const Scenario& scenario, const std::vector<std::string>& faults);

/// Finds the run. Fails with usage, scenario, or cannot_judge (this build cannot read the bundle).
Subject find_subject(const SubjectWords& words);

/// For commands that observe a whole run: finds it, and runs `work` under the watchdog. If another
/// program has the planted bug, hands `arguments` over to that one. Fails with unsupported if the
/// run crashes or hangs. Only work that sets a timeout in own_progress() needs `on_timeout`.
ExitCode observe(const SubjectWords& words, const std::vector<std::string>& arguments,
                 const std::function<ExitCode(const Subject&)>& work,
                 const std::function<ExitCode(const Subject&)>& on_timeout = {});

/// Repeats the run, with its recorded plan. It is never cut off, but the watchdog sees an event
/// that does not end.
RunResult run_subject(const Subject& subject, RunOptions options = {});

struct RunStory {
    RunResult result;
    reports::Timeline timeline;
    bool has_diverged = false;  // the bundle has recorded another run
};
/// run_subject() with a timeline, for work that observe() runs. Warns if the run has diverged.
RunStory tell_run(const Subject& subject, RunOptions options);

/// investigate(), unless the subject's bundle has kept the result.
Investigation investigate(const Subject& subject, InvestigateFor purpose, RunStory& story);

/// The message with this id, PRODUCER/NUMBER. Fails with usage if the run has none.
std::uint32_t find_message(const reports::Timeline& timeline, const std::string& id);

/// Unknown unless it is a regular file that can be read.
FileKind kind_of_file(const std::string& path);

/// Whether `name` is a bundle: its folder, or its repro.json under any name.
bool is_bundle(const std::string& name);

}  // namespace brokersim
