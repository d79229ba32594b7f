// `shrink`: time budget, progress, Ctrl-C, and the resulting file.
#include "files/installation.h"
#include "files/write_file.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/groups.h"
#include "scenarios/parser.h"
#include "scenarios/src/load/settings.h"
#include "sim/command/command_line.h"
#include "sim/findings/bundle.h"
#include "sim/findings/run_text.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"
#include "sim/process/watched_process.h"
#include "sim/process/workers.h"
#include "sim/run/shrink.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace brokersim {
namespace {

struct ShrinkCommand {
    SubjectWords subject;
    std::string out;  // the file; empty: shrunk.json in the bundle
    std::int64_t budget_ns = 60 * second_ns;
};

namespace files = std::filesystem;

std::string size_text(const ShrinkSize& size) {
    return fmt::format("{} brokers, {} faults, {} messages, {} events", size.brokers, size.faults,
                       size.messages, size.events);
}

/// One line for each fault and setting that is kept, and one that counts the removed faults.
std::string kept_text(const ShrinkResult& result) {
    // If fewer other seeds fail, all may pass without a fault by chance.
    constexpr std::uint64_t telling = 3;
    const char* const verdict = !result.finished               ? "kept, perhaps not needed"
                                : result.rate.failed < telling ? "needed by this seed"
                                                               : "needed";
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
    if (result.finished) {
        text += fmt::format("  it also fails with {} of {} other seeds\n", result.rate.failed,
                            result.rate.seeds);
    }
    return text;
}

/// The file name from which the scenario gets its name: `out`, or shrunk.json for standard output.
files::path file_for(const std::string& out) {
    return out == standard_output ? "shrunk.json" : out;
}

/// The folder for further findings: the one that holds the subject's bundle, or the default folder
/// of `run` if the bundle is a copy or a pin.
std::string findings_folder(const Subject& subject) {
    std::error_code error;
    files::path const parent = files::canonical(subject.folder, error).parent_path();
    return parent.filename() == reports::signature_folder(subject.repro->signature)
               ? parent.parent_path().string()
               : usual_bundles;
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
            write_bundle(findings_folder(subject), BundleOf{.scenario = shown.first,
                                                            .seed = shown.second,
                                                            .patch = subject.repro->patch,
                                                            .patch_name = subject.repro->mutant})
                .folder;
        if (folder) {
            ++saved;
            say("found another failure while shrinking: {}\n    {} replay {}\n", signature,
                program_call(), shell_quoted(*folder));
        }
    }
}

/// The smallest scenario so far, named after its file.
Settings settings_for(const ShrinkResult& result, const std::string& out) {
    Scenario named = result.scenario;
    named.name = name_for_file("--out", file_for(out));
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

/// Checks that the scenario, named after its file, still fails, then writes it.
RunResult write_shrunk(const ShrinkResult& result, const std::string& out,
                       const std::string& signature) {
    Settings settings = settings_for(result, out);
    settings.drop_defaults();
    std::string const text = settings.text();
    ParseOutcome const read = parse_scenario_text(file_for(out).string(), text);
    if (!read.scenario) {
        fail_with(ExitCode::internal, "the shrunk scenario is not valid:\n{}",
                  render_text(read.diagnostics, 1));
    }
    RunResult run = run_once(*read.scenario, result.seed);
    if (reports::group_of(run.signature) != reports::group_of(signature)) {
        fail_with(ExitCode::internal, "the shrunk scenario fails with \"{}\"", run.signature);
    }
    require_written(write_file(out, text), out);
    return run;
}

/// The file for the result.
std::string out_of(const ShrinkCommand& command, const Subject& subject) {
    return command.out.empty()
               ? (files::path{subject.folder.empty() ? "." : subject.folder} / "shrunk.json")
                     .string()
               : command.out;
}

ExitCode shrink_run(const Subject& subject, const ShrinkCommand& command) {
    std::string const out = out_of(command, subject);
    name_for_file("--out", file_for(out));  // fails before the work
    std::int64_t const began_ns = cpu_ns();
    RunResult const original =
        run_subject(subject, {.find_needed_faults = subject.recalled().has_value()});
    // An attempt that begins within the budget may take ten times as long as the original run.
    std::int64_t const grace_ns = 2 * second_ns + (cpu_ns() - began_ns) * 10;
    if (original.verdict != RunVerdict::fail) {
        fail_with(ExitCode::inconclusive, "nothing to shrink: the verdict is {}",
                  name_of(original.verdict));
    }
    StopSignal const stop;
    std::int64_t const deadline_ns = wall_clock_ns() + command.budget_ns;
    ShrinkOptions how;
    how.path = (files::path{subject.scenario.path}.parent_path() / "shrunk.json").string();
    if (const Mechanisms& found = original.symptoms.front().mechanisms; !found.empty()) {
        how.mechanism = found.first();
    }
    if (!original.violations.empty()) {
        how.violated_at = original.violations.front().time;
    }
    if (const Measured* const broken = original.broken_expectation()) {
        how.expectation = *broken;
    }
    if (original.diagnosis.needed) {
        how.sufficient = original.diagnosis.needed->ids;
    }
    how.original = {.events = original.events, .virtual_ns = original.virtual_ns};
    how.spread = [&](std::uint64_t count, const auto& attempt) -> std::vector<std::string> {
        try {
            return run_isolated(
                count, [&](std::uint64_t number, RunWatch&) { return attempt(number); }, 0, stop);
        } catch (const CommandError&) {
            return {};  // the machine has ended a worker, so this process makes the attempts
        }
    };
    how.stop = [&] { return stop.asked() || wall_clock_ns() > deadline_ns; };
    // Tells and saves results on the way, in case the watchdog ends this process. A write takes
    // longer than most attempts.
    how.progress = [&, next_ns = std::int64_t{0}](const ShrinkResult& so_far) mutable {
        if (wall_clock_ns() < next_ns) {
            return;
        }
        ShrinkResult result = so_far;
        say(subject.json
                ? ""
                : fmt::format("shrink  {:>5} tries  {}\n", result.tries, size_text(result.after)));
        result.scenario.run.settle =
            subject.scenario.run.settle;  // the shrinker may have shortened it
        if (holds_partial_results(out)) {
            (void)write_file(out,
                             settings_for(result, out).text());  // the final write reports an error
        }
        next_ns = wall_clock_ns() + second_ns / 2;
    };
    std::error_code error;
    files::create_directories(files::absolute(out).parent_path(), error);
    own_progress().timeout_from_ns = deadline_ns;
    own_progress().timeout_ns = grace_ns;
    ShrinkResult const result =
        shrink(subject.scenario, original.plan, subject.seed, original.signature, how);
    own_progress().timeout_ns = 0;
    if (!result.started) {
        fail_with(ExitCode::inconclusive,
                  "with its faults as a script the run does not fail with {}; the "
                  "bundle still replays",
                  original.signature);
    }
    RunResult const written = write_shrunk(result, out, original.signature);
    save_others(subject, result);
    std::int64_t const ms = (wall_clock_ns() - deadline_ns + command.budget_ns) / 1'000'000;
    if (subject.json) {
        std::vector<std::string> settings;
        std::ranges::transform(result.settings, std::back_inserter(settings),
                               [](const std::string& setting) { return json_quoted(setting); });
        print_json_line(fmt::format(
            "{{\"v\":1,\"type\":\"shrunk\",\"file\":{},\"signature\":{},\"seed\":\"{}\","
            "\"events_before\":{},\"events\":{},\"faults_before\":{},\"faults\":{},\"brokers\":{},"
            "\"messages\":{},\"virtual_ns\":{},\"tries\":{},\"wall_ms\":{},\"finished\":{},"
            "\"settings\":[{}]}}",
            json_quoted(out), json_quoted(written.signature), seed_text(result.seed),
            original.events, result.after.events, original.plan.size(), result.after.faults,
            result.after.brokers, result.after.messages, result.after.virtual_ns, result.tries, ms,
            result.finished, fmt::join(settings, ",")));
    }
    say(kept_text(result));
    if (!original.judgement.anomalies.empty() && written.judgement.anomalies.empty()) {
        say("  it breaks the same rule, but only the original run shows the damage to clients\n");
    }
    if (result.scenario.run.settle != subject.scenario.run.settle) {
        say("  it needs its short run.settle to fail in this way and to stay short: remove that "
            "once the bug is fixed\n");
    }
    say("{}: {} tries in {}.{} s\n  from {}\n  to   {}\n{}",
        result.finished ? "shrunk" : "stopped early, the best result so far is kept", result.tries,
        ms / 1000, ms % 1000 / 100,
        fmt::format("{} faults, {} events", original.plan.size(), original.events),
        size_text(result.after), failure_text(written));
    if (out != standard_output) {
        say("to run it:\n    {} run {}{}\n", program_call(), shell_quoted(out),
            subject.patch_option());
    }
    return stop.asked() ? stop.exit_code() : ExitCode::ok;
}

}  // namespace

void add_shrink_command(CommandLine& line) {
    static ShrinkCommand shrink;
    CLI::App& command = line.add("shrink", "find the smallest scenario with the same failure", [&] {
        auto const on_timeout = [](const Subject& subject) -> ExitCode {
            std::string const out = out_of(shrink, subject);
            fail_with(
                ExitCode::inconclusive,
                "a run does not end within the budget, so shrinking stops{}",
                holds_partial_results(out) ? "; if there is a result so far, it is in " + out : "");
        };
        return observe(
            shrink.subject, line.arguments,
            [](const Subject& subject) { return shrink_run(subject, shrink); }, on_timeout);
    });
    add_subject(command, shrink.subject);
    command.add_option("--out", shrink.out, "output file (default: shrunk.json in the bundle)");

    add_text(command, "--budget", "time limit: 90s, 10m, or seconds (default 60s)",
             [](const std::string& time) {
                 bool const has_unit = time.find_first_not_of("0123456789") != std::string::npos;
                 shrink.budget_ns = time_or_throw("--budget", time + (has_unit ? "" : "s"));
             });
    command.add_flag("--json", shrink.subject.json, "one JSON object on stdout");
}

}  // namespace brokersim
