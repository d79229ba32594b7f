// `brokersim replay`: repeats a run, and compares it with the recorded one or with itself.
#include "files/installation.h"
#include "files/text_input.h"
#include "sim/command/command_line.h"
#include "sim/command/debugger.h"
#include "sim/command/futures.h"
#include "sim/command/replay_log.h"
#include "sim/command/what_if.h"
#include "sim/engine/work_text.h"
#include "sim/findings/comparison.h"
#include "sim/findings/run_text.h"
#include "sim/planted/source_id.h"
#include "sim/process/own_executable.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <unistd.h>
#include <vector>

namespace brokersim {
namespace {

struct ReplayCommand {
    SubjectWords subject;
    LogOptions log;
    WhatIf what_if;
    std::string debug;                      // an event, as typed
    std::optional<std::uint64_t> branches;  // futures of a what-if, or of --inevitable per event
    bool inevitable = false;
    bool verbose = false;
    bool watch = false;  // prints a result that fits on one screen
    bool bisect = false;

    /// All events that the options name.
    [[nodiscard]] std::string events() const {
        return log.until + log.break_at + log.state_at + what_if.words();
    }
};

/// A run, and the state hash of each of its events.
struct Marked {
    RunResult result;
    std::vector<reports::EventMark> marks;  // empty: it is the recorded run
};
Marked run_marked(const Subject& subject, const RunOptions& options) {
    Inspector inspector{{}};
    RunResult result = run_subject(subject, inspector.attached(options));
    std::vector<reports::EventMark> marks = inspector.marks(result);
    return {std::move(result), std::move(marks)};
}

/// A recorded failure of the broker needs its story for the report, and marks only if it differs.
Marked play_again(const Subject& subject) {
    RunOptions options{.full_report = true, .find_needed_faults = true};
    if (!subject.repro || subject.repro->verdict != "fail" || subject.scenario.system != nullptr) {
        return run_marked(subject, options);
    }
    reports::Timeline story;
    options.timeline = &story;
    options.excerpt.emplace();
    Marked now{run_subject(subject, options), {}};
    if (now.result.trace_hash != subject.repro->trace_hash) {
        now.marks = run_marked(subject, {.judge = false, .diagnose = false}).marks;
    }
    return now;
}

std::string side(std::string_view who, const std::vector<reports::EventMark>& marks,
                 std::uint64_t event, std::int64_t origin_ns) {
    if (event == 0 || event > marks.size()) {
        return fmt::format("  {:<9} the run has no event {}", who, event);
    }
    const reports::EventMark& mark = marks[event - 1];
    return fmt::format("  {:<9} {:>12}  {}  (state {:08x})", who,
                       reports::seconds_text(mark.time_ns - origin_ns),
                       work_text(mark.kind, mark.target), mark.state);
}

/// The first event at which two runs differ in state hash, time or kind; 0: no difference.
std::uint64_t first_difference(const std::vector<reports::EventMark>& a,
                               const std::vector<reports::EventMark>& b) {
    std::size_t const both = std::min(a.size(), b.size());
    for (std::size_t i = 0; i < both; ++i) {
        if (a[i].state != b[i].state || a[i].time_ns != b[i].time_ns || a[i].kind != b[i].kind) {
            return i + 1;
        }
    }
    return a.size() == b.size() ? 0 : both + 1;
}
/// Compares the replay with the bundle's run, or else with a second replay.
Comparison compare(const Subject& subject, const Marked& now) {
    reports::Repro then;
    std::vector<reports::EventMark> marks;
    if (subject.repro) {
        then = *subject.repro;
        marks = reports::decode_marks(read_bytes(subject.folder + "/trace.hash").value_or(""));
    } else {
        Marked again = run_marked(subject, {.judge = false, .diagnose = false});
        then = {.source = source_id().source,
                .trace_hash = again.result.trace_hash,
                .checkpoints = again.result.checkpoints,
                .events = again.result.events,
                .signature = now.result.signature};
        marks = std::move(again.marks);
    }
    // Without trace.hash, as in a pin, the checkpoints give only a range of events.
    auto const equal = std::ranges::mismatch(then.checkpoints, now.result.checkpoints).in1 -
                       then.checkpoints.begin();
    std::uint64_t const before = static_cast<std::uint64_t>(equal) * Trace::checkpoint_every;
    std::string place =
        fmt::format("between events {} and {}", before + 1, before + Trace::checkpoint_every);
    // The marks of a long run end early.
    if (std::uint64_t const event =
            marks.empty() || now.marks.empty() ? 0 : first_difference(marks, now.marks);
        event > 0 && (event <= marks.size() || marks.size() == then.events)) {
        place = fmt::format("at event {}\n{}\n{}", event,
                            side("recorded", marks, event, now.result.origin_ns),
                            side("now", now.marks, event, now.result.origin_ns));
    }
    SeedOutcome const outcome =
        outcome_of({.wanted = {.details = true}}, subject.scenario, now.result);
    return compare_with_record(then, outcome.result, outcome.effective_faults(), place);
}

/// The exit code for `git bisect run`, if the command wants that.
ExitCode code_of(const ReplayCommand& command, const Comparison& compared) {
    if (!command.bisect || compared.code == ExitCode::ok) {
        return compared.code;
    }
    return compared.is_same_failure ? ExitCode::finding : ExitCode::cannot_judge;
}

SeedRequest unseen_request(const Subject& subject) {
    return {.path = subject.repro ? subject.name : with_children(subject.name).front(),
            .seed = subject.seed,
            .is_bundle = subject.repro.has_value(),
            .wanted = {.details = true, .json_line = subject.json, .text = true}};
}

/// Ends the replay of a run that hangs or crashes, or did so when it was recorded.
ExitCode report_unseen(const Subject& subject, const ReplayCommand& command,
                       const SeedOutcome& now) {
    Comparison const compared =
        subject.repro ? compare_with_record(*subject.repro, now.result, now.effective_faults())
                      : Comparison{ExitCode::finding, true, ""};
    if (subject.json) {
        print_json_line(now.json_line);
    }
    say(compared.text + now.text);
    if (now.result.trace_hash == 0 &&
        (command.log.log != "none" || command.inevitable || !command.events().empty())) {
        warn(
            "this run does not reach its end; to look at it, use --log full --until N, --break-at "
            "N or "
            "--branch-at N, with the number of an earlier event and no --filter");
    }
    return code_of(command, compared);
}

ExitCode replay_in_worker(const Subject& subject, const ReplayCommand& command) {
    SeedRequest const request = unseen_request(subject);
    SeedOutcome const now =
        Runner{RunnerOptions{.jobs = 1, .timeout_ns = subject.scenario.run.wall_limit.nanoseconds()}
                   .limited()}
            .play(request);
    if (now.is_trouble()) {
        throw CommandError{ExitCode::environment, now.end->text};
    }
    return report_unseen(subject, command, now);
}

void warn_of_ignored_options(const ReplayCommand& command) {
    auto const warn_if = [](bool is_ignored, std::string_view option, std::string_view why) {
        if (is_ignored) {
            warn("{} has no effect {}", option, why);
        }
    };
    const LogOptions& words = command.log;
    bool const branches = command.inevitable || !command.what_if.words().empty();
    bool const has_state = !words.state_at.empty();
    bool const logs = words.log != "none";
    std::string_view const beside = has_state            ? "with --state-at"
                                    : command.inevitable ? "with --inevitable"
                                    : command.what_if.words() == command.what_if.branch_at
                                        ? "with --branch-at"
                                        : "with a what-if";
    warn_if(command.inevitable && !command.what_if.branch_at.empty(), "--branch-at", beside);
    warn_if(has_state && branches, "a what-if", beside);
    warn_if((branches || has_state) && !words.until.empty(), "--until", beside);
    warn_if((branches || has_state) && !words.break_at.empty(), "--break-at", beside);
    warn_if((branches || has_state) && logs, "--log", beside);
    warn_if(!branches && command.branches, "--seeds",
            "without --branch-at, --inevitable or a what-if");
    warn_if(!command.what_if.out.empty() && command.what_if.words() == command.what_if.branch_at,
            "--out", "without a what-if");
    warn_if(!logs && !words.window.empty(), "--window", "without --log");
    warn_if(!logs && !has_state && !words.filter.empty(), "--filter",
            "without --log or --state-at");
}

/// The event that FAIL stands for; 0 unless these words have it.
std::uint64_t fail_in(const Subject& subject, const std::string& words) {
    std::uint64_t const recorded = subject.repro ? subject.repro->failed_at : 0;
    return recorded == 0 && words.contains("FAIL") ? failed_at(run_subject(subject)) : recorded;
}

ExitCode replay_subject(const Subject& subject, const ReplayCommand& command, ReplayLog& log) {
    warn_of_ignored_options(command);
    bool const counts_from_failure = command.events().contains("FAIL");
    if (subject.is_unseen() && (command.inevitable || counts_from_failure)) {
        return replay_in_worker(subject, command);
    }
    std::uint64_t const fail = fail_in(subject, command.events());
    if (!command.log.state_at.empty()) {
        log.print_state(subject, fail, command.verbose);
        return ExitCode::ok;
    }
    if (command.inevitable) {
        return replay_inevitable(subject, command.branches.value_or(usual_futures));
    }
    if (!command.what_if.words().empty()) {
        return play_what_if(subject, command.what_if, fail, command.branches);
    }
    ExitCode const stopped_early = command.bisect ? ExitCode::cannot_judge : ExitCode::ok;
    if (!log.print_start(subject, fail)) {
        return stopped_early;
    }
    if (subject.is_unseen()) {
        return replay_in_worker(subject, command);
    }
    Marked const now = play_again(subject);
    const RunResult& result = now.result;
    if (!log.print_rest(subject, result)) {
        return stopped_early;
    }
    Comparison const compared = compare(subject, now);
    if (subject.json) {
        print_json_line(seed_line(result, subject.scenario.hash));
    } else if (command.verbose && !command.bisect) {
        say(report_text(result));
    }
    say(compared.text);
    if (command.bisect) {
        return code_of(command, compared);
    }
    if (command.watch && result.verdict == RunVerdict::fail) {
        say("{}to explain it:\n    {} explain {}\n", failure_text(result), program_call(),
            subject.as_typed());
    } else if (compared.code != ExitCode::ok) {
        say(closing_block(result, subject.reproducing_path(), subject.repro ? subject.name : ""));
    } else if (!subject.json) {
        say(verdict_text(result));
    }
    return compared.code;
}

ExitCode replay_once(const ReplayCommand& command, const std::vector<std::string>& arguments) {
    ExitCode const code = reporting_errors([&] {
        ReplayLog log{command.log};
        Subject const subject = find_subject(command.subject);
        if (!command.debug.empty()) {
            debug_at(subject, command.debug);
        }
        subject.hand_over(arguments);
        auto const on_hang = [&](const ProcessEnd& end) {
            RunResult const run = lost_run(subject.scenario, subject.seed, end);
            return report_unseen(subject, command,
                                 outcome_of(unseen_request(subject), subject.scenario, run));
        };
        return supervise([&] { return replay_subject(subject, command, log); }, on_hang);
    });
    bool const is_skipped = code == ExitCode::scenario || code == ExitCode::unsupported ||
                            code == ExitCode::environment;
    return command.bisect && is_skipped ? ExitCode::cannot_judge : code;
}

/// Replays in a new process, and again whenever this executable has been built anew.
ExitCode replay_after_each_build(const CommandLine& line) {
    Program replay{own_executable(), line.arguments};
    replay.words.insert(std::next(std::ranges::find(replay.words, "replay")), "--watched");
    replay.words.insert(replay.words.begin(), line.get_name());
    auto const built_at = [&] {
        std::error_code ignored;
        return std::filesystem::last_write_time(replay.path, ignored);
    };
    for (;;) {
        auto const since = built_at();
        if (isatty(STDERR_FILENO) != 0) {
            std::fputs("\x1b[H\x1b[2J", stderr);  // clear the screen for each build
        }
        ExitStatus const status = Subprocess{replay, {.inherits_descriptors = true}}.wait();
        if (status.exited_with(static_cast<int>(ExitCode::usage))) {
            return ExitCode::usage;  // a new build cannot fix a wrong command line
        }
        say("\nwaiting for the next build; Ctrl-C stops\n");
        // The linker has finished once the file stays unchanged for a while.
        for (auto last = since;
             last == since || last != built_at() || access(replay.path.c_str(), X_OK) != 0;) {
            last = built_at();
            std::this_thread::sleep_for(std::chrono::milliseconds{200});
        }
    }
}

void add_event(CLI::App& command, const char* option, std::string& event, const char* help) {
    add_text(command, option, help, [option, &event](const std::string& text) {
        if (!parse_event(text, 0)) {
            throw CLI::ValidationError(
                option, "\"" + text + "\" is not the number of an event, nor FAIL-20 or the like");
        }
        event = text;
    });
}

}  // namespace

void add_replay_command(CommandLine& line) {
    static ReplayCommand replay;

    static bool watched = false;  // the parent process runs `replay --watch`
    CLI::App& command =
        line.add("replay", "repeat a run and compare it with the recorded one", [&] {
            return replay.watch && !watched ? replay_after_each_build(line)
                                            : replay_once(replay, line.arguments);
        });
    add_subject(command, replay.subject);
    command.add_flag("--json", replay.subject.json, "one JSON object on stdout, after any --log");
    command.add_flag("-v,--verbose", replay.verbose, "the full report, with every counter");
    command
        .add_option("--log", replay.log.log,
                    "none; short: a line per state change; full: every event of the window; state: "
                    "also each value that it changes")
        ->check(CLI::IsMember({"none", "short", "full", "state"}));
    command.add_option("--window", replay.log.window,
                       "events A..B that the log shows; FAIL-200..FAIL+20: those around the "
                       "failure");
    command.add_option("--filter", replay.log.filter,
                       "node=nN,partition=TOPIC/N,member=GROUP/N,msg=PRODUCER/NUMBER,field=TEXT");
    command.add_option("--state-at", replay.log.state_at,
                       "what each process believes after this event, what its disk holds, and what "
                       "is in flight; A..B: what has changed");
    add_event(command, "--debug", replay.debug,
              "stop in gdb at this event, with a broker that has its variables");
    add_event(command, "--until", replay.log.until, "stop the run after this event");
    add_event(command, "--break-at", replay.log.break_at,
              "raise SIGTRAP before this event, for a debugger; FAIL-20: 20 "
              "events before the failure");
    add_event(command, "--branch-at", replay.what_if.branch_at,
              "count how often the run fails if the order of events and the latencies of messages "
              "differ after this event");
    command.add_flag("--inevitable", replay.inevitable,
                     "find the event after which the run fails, whatever follows");
    command
        .add_option("--seeds", replay.branches,
                    "futures of --branch-at (default 100), of a what-if (default none), or of "
                    "--inevitable for each event "
                    "(default 40)")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000}));
    command
        .add_flag("--bisect", replay.bisect,
                  "for git bisect: exit 0 if the failure is gone, 1 if its signature is "
                  "the same, else 125")
        ->excludes("--branch-at", "--inevitable");
    replay.what_if.add_options(command);
    command.add_flag("--watch", replay.watch, "replay after every build, until Ctrl-C");
    command.add_flag("--watched", watched)->group("");
    command.footer(
        "Exit codes: 0 the run passes, 1 it fails, 4 it differs although the sources are the same, "
        "6 it is void.");
}

}  // namespace brokersim
