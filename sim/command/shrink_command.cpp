// `shrink`: time budget, progress, Ctrl-C, and the resulting file.
#include "sim/command/shrink_command.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/write_file.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/finding.h"
#include "scenarios/parser.h"
#include "scenarios/src/load/settings.h"
#include "sim/command/run_command.h"
#include "sim/harness/bundle.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"
#include "sim/process/pool.h"
#include "sim/process/run_program.h"
#include "sim/process/stop_signal.h"
#include "sim/process/wall_clock.h"
#include "sim/run.h"
#include "sim/run/shrink.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>

namespace brokersim {
namespace {

namespace files = std::filesystem;
using Clock = std::chrono::steady_clock;

std::string size_text(const ShrinkSize& size) {
    return fmt::format("{} brokers, {} faults, {} messages, {} events", size.brokers, size.faults,
                       size.messages, size.events);
}

/// One line for each fault and setting that is kept, and one that counts the removed faults.
std::string kept_text(const ShrinkResult& result) {
    const char* const verdict = result.finished ? "needed" : "kept, perhaps not needed";
    std::string text;
    std::size_t removed = 0;
    for (const auto& [id, is_kept] : result.faults) {
        if (is_kept) {
            text += fmt::format("  fault {:<20} {}\n", id, verdict);
        } else {
            ++removed;
        }
    }
    if (removed > 0) {
        text += fmt::format("  {} of {} faults not needed\n", removed, result.faults.size());
    }
    for (const std::string& setting : result.settings) {
        text += fmt::format("  setting {}  {}\n", setting, verdict);
    }
    return text;
}

/// A valid scenario name, made from the file name.
std::string name_for(const files::path& path) {
    std::string name;
    for (char const c : path.stem().string()) {
        bool const plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
        name += plain ? c : '-';
    }
    return name;
}

/// The file name from which the scenario gets its name: `out`, or shrunk.json for standard output.
files::path file_for(const std::string& out) {
    return out == standard_output ? "shrunk.json" : out;
}

class Progress {
public:
    explicit Progress(bool quiet) : quiet_{quiet}, began_{Clock::now()}, told_{began_} {}

    void tell(const ShrinkResult& result) {
        auto const now = Clock::now();
        // Prints the first reduction at once, later ones at most twice a second.
        if (quiet_ || (tells_ > 0 && now - told_ < std::chrono::milliseconds{500})) {
            return;
        }
        ++tells_;
        told_ = now;
        say(fmt::format("shrink  {:>5} tries  {}\n", result.tries, size_text(result.after)));
    }
    [[nodiscard]] double seconds() const {
        return std::chrono::duration<double>(Clock::now() - began_).count();
    }

private:
    bool quiet_;
    Clock::time_point began_;
    Clock::time_point told_;
    int tells_ = 0;
};

/// The folder for further findings: the one that holds the subject's bundle, or the default folder
/// of `run` if the bundle is a copy or a pin.
std::string findings_folder(const Subject& subject) {
    std::error_code error;
    files::path const parent = files::canonical(subject.folder, error).parent_path();
    return parent.filename() == reports::signature_folder(subject.repro->signature)
               ? parent.parent_path().string()
               : RunCommand{}.out;
}

/// Writes bundles for up to three other failures that shrinking came across.
void save_others(const Subject& subject, const ShrinkResult& result) {
    constexpr std::size_t saved_max = 3;
    std::size_t saved = 0;
    for (const auto& [signature, shown] : result.others) {
        if (saved == saved_max || !subject.repro) {
            break;
        }
        auto const folder =
            write_bundle(findings_folder(subject), BundleOf{shown.first, "", shown.second});
        if (folder) {
            ++saved;
            say(fmt::format("found another failure while shrinking: {}\n    {} replay {}\n",
                            signature, program_call(), shell_quoted(*folder)));
        }
    }
}

/// The smallest scenario so far, named after its file.
Settings settings_for(const ShrinkResult& result, const std::string& out) {
    Scenario named = result.scenario;
    named.name = name_for(file_for(out));
    named.path = file_for(out).string();
    return Settings{named};
}

/// Whether intermediate results may be written to `out`. Not if it is a stream, a pipe or a link to
/// one, where each result would follow the previous one instead of replacing it.
bool holds_partial_results(const std::string& out) {
    std::error_code error;
    files::file_status const status = files::symlink_status(out, error);
    return out != standard_output && (!files::exists(status) || files::is_regular_file(status));
}

/// Shrinks, and saves results on the way, in case the watchdog ends this process.
ShrinkResult shrink_and_save(const Subject& subject, const RunResult& original, ShrinkOptions how,
                             const std::string& out) {
    bool const is_stored = holds_partial_results(out);
    Clock::time_point next_write = Clock::now();
    how.progress = [&, tell = how.progress](const ShrinkResult& result) {
        tell(result);
        // Save at most four times a second: a write takes longer than most shrinking attempts.
        if (is_stored && Clock::now() >= next_write) {
            // Restore the original run.settle timeout, which the shrinker may have shortened.
            ShrinkResult patient = result;
            patient.scenario.run.settle = subject.scenario.run.settle;
            // Ignore an error here; the write of the final result reports it.
            (void)write_file(out, settings_for(patient, out).text());
            next_write = Clock::now() + std::chrono::milliseconds{250};
        }
    };
    return shrink(subject.scenario, original.plan, subject.seed, original.signature, how);
}

struct NotWritten {
    ExitCode code;
    std::string why;
};

/// Checks that the scenario, named after its file, still fails, then writes it.
std::expected<RunResult, NotWritten> write_shrunk(const ShrinkResult& result,
                                                  const std::string& out,
                                                  const std::string& signature) {
    Settings settings = settings_for(result, out);
    settings.drop_defaults();
    std::string const text = settings.text();
    ParseOutcome const read = parse_scenario_text(file_for(out).string(), text);
    if (!read.scenario) {
        return std::unexpected(
            NotWritten{ExitCode::internal,
                       "the shrunk scenario is not valid:\n" + render_text(read.diagnostics, 1)});
    }
    RunResult run = run_once(*read.scenario, result.seed);
    if (run.signature != signature) {
        return std::unexpected(
            NotWritten{ExitCode::internal,
                       fmt::format("the shrunk scenario fails with \"{}\"", run.signature)});
    }
    if (auto const written = write_file(out, text); !written) {
        return std::unexpected(NotWritten{
            ExitCode::environment, fmt::format("cannot write {}: {}", out, written.error())});
    }
    return run;
}

ExitCode shrink_run(const Subject& subject, const ShrinkCommand& command, const std::string& out) {
    RunOptions options;
    options.plan = subject.recorded_plan();
    std::int64_t const began_ns = cpu_ns();
    RunResult const original = run_subject(subject, options);
    // An attempt that begins within the budget may take ten times as long as the original run.
    std::int64_t const grace_ns = 2 * second_ns + (cpu_ns() - began_ns) * 10;
    if (original.verdict != RunVerdict::fail) {
        say(fmt::format("brokersim: nothing to shrink: the verdict is {}\n",
                        name_of(original.verdict)));
        return ExitCode::inconclusive;
    }
    StopSignal const stop;
    Progress progress{command.json};
    ShrinkOptions how;
    how.path = (files::path{subject.scenario.path}.parent_path() / "shrunk.json").string();
    if (const Mechanisms& found = original.symptoms.front().mechanisms; !found.empty()) {
        how.mechanism = found.first();
    }
    if (!original.violations.empty()) {
        how.violated_at = original.violations.front().time;
    }
    how.original = {.events = original.events, .virtual_ns = original.virtual_ns};
    how.sum = &sum_on_all_cores;
    how.stop = [&] {
        return stop.asked() || progress.seconds() * 1e9 > static_cast<double>(command.budget_ns);
    };
    how.progress = [&](const ShrinkResult& result) { progress.tell(result); };
    std::error_code error;
    files::create_directories(files::absolute(out).parent_path(), error);
    own_progress().timeout_from_ns = wall_clock_ns() + command.budget_ns;
    own_progress().timeout_ns = grace_ns;
    ShrinkResult const result = shrink_and_save(subject, original, how, out);
    own_progress().timeout_ns = 0;
    if (!result.started) {
        say(
            fmt::format("brokersim: with its faults as a script the run does not fail with {}; the "
                        "bundle still replays\n",
                        original.signature));
        return ExitCode::inconclusive;
    }
    auto const written = write_shrunk(result, out, original.signature);
    if (!written) {
        say(fmt::format("brokersim: {}\n", written.error().why));
        return written.error().code;
    }
    save_others(subject, result);
    std::int64_t const ms = static_cast<std::int64_t>(progress.seconds() * 1000);
    if (command.json) {
        std::vector<std::string> settings;
        std::ranges::transform(result.settings, std::back_inserter(settings),
                               [](const std::string& setting) { return json_quoted(setting); });
        print_json_line(fmt::format(
            "{{\"v\":1,\"type\":\"shrunk\",\"file\":{},\"signature\":{},\"seed\":\"{}\","
            "\"events_before\":{},\"events\":{},\"faults_before\":{},\"faults\":{},\"brokers\":{},"
            "\"messages\":{},\"virtual_ns\":{},\"tries\":{},\"wall_ms\":{},\"finished\":{},"
            "\"settings\":[{}]}}",
            json_quoted(out), json_quoted(original.signature), seed_text(result.seed),
            original.events, result.after.events, original.plan.size(), result.after.faults,
            result.after.brokers, result.after.messages, result.after.virtual_ns, result.tries, ms,
            result.finished, fmt::join(settings, ",")));
    }
    say(kept_text(result));
    if (!original.judgement.anomalies.empty() && written->judgement.anomalies.empty()) {
        say("  it breaks the same rule, but only the original run shows the damage to clients\n");
    }
    if (result.scenario.run.settle != subject.scenario.run.settle) {
        say("  it needs its short run.settle to fail in this way and to stay short: remove that "
            "once the bug is fixed\n");
    }
    say(fmt::format("{}: {} tries in {}.{} s\n  from {}\n  to   {}\n{}",
                    result.finished ? "shrunk" : "stopped early, the best result so far is kept",
                    result.tries, ms / 1000, ms % 1000 / 100,
                    fmt::format("{} faults, {} events", original.plan.size(), original.events),
                    size_text(result.after), failure_text(*written)));
    if (out != standard_output) {
        say(fmt::format("to run it:\n    {} run {}\n", program_call(), shell_quoted(out)));
    }
    return stop.asked() ? stop.exit_code() : ExitCode::ok;
}

}  // namespace

ExitCode shrink_command(const ShrinkCommand& command, const std::vector<std::string>& arguments) {
    std::expected<Subject, ExitCode> const subject =
        find_watched(command.subject, command.seed, command.json, arguments);
    if (!subject) {
        return subject.error();
    }
    std::string out = command.out;
    if (out.empty()) {
        out =
            (files::path{subject->folder.empty() ? "." : subject->folder} / "shrunk.json").string();
    }
    if (std::string const name = name_for(file_for(out)); name.size() < 3 || name.size() > 64) {
        say(
            fmt::format("brokersim: --out {}: the scenario is named after the file: use 3 to 64 "
                        "letters, digits and dashes\n",
                        out));
        return ExitCode::usage;
    }
    auto const on_timeout = [&] {
        say(fmt::format(
            "brokersim: a run does not end within the budget, so shrinking stops{}\n",
            holds_partial_results(out) ? "; if there is a result so far, it is in " + out : ""));
        return ExitCode::inconclusive;
    };
    return supervise([&] { return shrink_run(*subject, command, out); }, refuse_hung_run,
                     on_timeout);
}

}  // namespace brokersim
