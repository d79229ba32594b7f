// Options of the commands about one finding: replay, explain, report, locate, shrink and export.
#include "sim/command/command_line.h"
#include "sim/command/explain_command.h"
#include "sim/command/locate_command.h"
#include "sim/command/replay_command.h"
#include "sim/command/report_command.h"
#include "sim/command/shrink_command.h"
#include "sim/harness/scenario_files.h"
#include "sim/process/next_build.h"

#include <algorithm>
#include <cstdio>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr const char* subject_help =
    "a bundle (folder or repro.json), or a scenario with --seed or with one listed seed";

void add_event(CLI::App& command, const char* option, std::string& event, const char* help) {
    add_text(command, option, help, [option, &event](const std::string& text) {
        if (!parse_event(text, 0)) {
            throw CLI::ValidationError(
                option, "\"" + text + "\" is not the number of an event, nor FAIL-20 or the like");
        }
        event = text;
    });
}

ExitCode replay_after_each_build(const ReplayCommand& replay,
                                 const std::vector<std::string>& arguments) {
    NextBuild const next;
    if (isatty(STDERR_FILENO) != 0) {
        std::fputs("\x1b[H\x1b[2J", stderr);  // clear the screen for each build
    }
    // If the replay is handed to an executable with a planted bug, --watched makes that executable
    // replay only once. This process waits for the next build, and rebuilds it.
    std::vector<std::string> once = arguments;
    std::ranges::replace(once, std::string{"--watch"}, std::string{"--watched"});
    ExitCode const code = replay_command(replay, once);
    if (code == ExitCode::usage) {
        return code;  // a new build cannot fix a wrong command line
    }
    std::fputs("\nwaiting for the next build; Ctrl-C stops\n", stderr);
    next.become(arguments);
    return code;
}

void add_replay_command(CommandLine& line) {
    static ReplayCommand replay;
    static std::string log = "none";
    static bool watched = false;  // the parent process runs `replay --watch`
    CLI::App& command =
        line.add("replay", "repeat a run and compare it with the recorded one", [&] {
            replay.log = log == "full"    ? LogKind::full
                         : log == "short" ? LogKind::brief
                                          : LogKind::none;
            if (replay.watch) {
                return replay_after_each_build(replay, line.arguments);
            }
            replay.watch = watched;
            return replay_command(replay, line.arguments);
        });
    command.add_option("subject", replay.subject, subject_help)->required();
    add_seed(command, replay.seed, "the seed, if the subject is a scenario");
    command.add_flag("--json", replay.json, "one JSON object on stdout, after any --log");
    command.add_flag("-v,--verbose", replay.verbose, "the full report, with every counter");
    command
        .add_option("--log", log,
                    "none; short: a line per state change; full: every event of the window")
        ->check(CLI::IsMember({"none", "short", "full"}));
    command.add_option("--window", replay.window,
                       "events A..B that the log shows; FAIL-200..FAIL+20: those around the "
                       "failure");
    command.add_option("--filter", replay.filter, "node=nN,msg=PRODUCER/NUMBER");
    add_event(command, "--until", replay.words.until, "stop the run after this event");
    add_event(command, "--break-at", replay.words.break_at,
              "raise SIGTRAP before this event, for a debugger; FAIL-20: 20 "
              "events before the failure");
    add_event(command, "--branch-at", replay.words.branch_at,
              "count how often the run fails if the order of events and the latencies of messages "
              "differ after this event");
    command.add_flag("--inevitable", replay.inevitable,
                     "find the event after which the run fails, whatever follows");
    command
        .add_option("--seeds", replay.branches,
                    "runs of --branch-at (default 100), or of --inevitable for each event "
                    "(default 40)")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000}));
    command
        .add_flag("--bisect", replay.bisect,
                  "for git bisect: exit 0 if the failure is gone, 1 if its signature is "
                  "the same, else 125")
        ->excludes("--branch-at", "--inevitable");
    command.add_flag("--watch", replay.watch, "replay after every build, until Ctrl-C");
    command.add_flag("--watched", watched)->group("");
    command.footer(
        "Exit codes: 0 the run passes, 1 it fails, 4 it differs although the sources are the same, "
        "6 it is void.");
}

void add_explain_command(CommandLine& line) {
    static ExplainCommand explain;
    CLI::App& command =
        line.add("explain", "describe how a run came to fail, or the way of one message",
                 [&] { return explain_command(explain, line.arguments); });
    command.add_option("subject", explain.subject, subject_help)->required();
    add_seed(command, explain.seed, "the seed, if the subject is a scenario");
    command.add_option("--message", explain.message, "PRODUCER/NUMBER");
    command.add_flag("-v,--verbose", explain.verbose, "also the sums of sends and reads");
}

void add_report_command(CommandLine& line) {
    static ReportCommand report;
    CLI::App& command = line.add("report", "write a finding or a campaign as one HTML file",
                                 [&] { return report_command(report, line.arguments); });
    command
        .add_option("subject", report.subject,
                    "a bundle, the folder of a campaign, or a scenario with --seed")
        ->required();
    add_seed(command, report.seed, "the seed, if the subject is a scenario");
    CLI::Option* const with_curve =
        command.add_flag("--inevitable", report.inevitable,
                         "add the event after which the run fails, whatever follows");
    command
        .add_option("--seeds", report.futures, "runs of --inevitable for each event (default 40)")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000}))
        ->needs(with_curve);
    command.add_option("--out", report.out, "output file (default: report.html in the folder)");
}

void add_locate_command(CommandLine& line) {
    static LocateCommand locate;
    CLI::App& command =
        line.add("locate", "rank the functions of the broker that probably hold the bug",
                 [&] { return locate_command(locate, line.arguments); });
    command
        .add_option("subject", locate.subject,
                    "a bundle (folder or repro.json), or a scenario; needs the build of "
                    "`./dev locate`")
        ->required();
    add_seed(command, locate.seed, "the first seed, if the subject is a scenario");
    command
        .add_option("--seeds", locate.seeds,
                    "runs in which to find more failures of the same kind (default 300)")
        ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{1'000'000}));
    command.add_option("--top", locate.shown, "functions to print (default 10)");
    command.add_flag("--json", locate.json, "one JSON object on stdout");
}

void add_shrink_command(CommandLine& line) {
    static ShrinkCommand shrink;
    CLI::App& command = line.add("shrink", "find the smallest scenario with the same failure",
                                 [&] { return shrink_command(shrink, line.arguments); });
    command.add_option("subject", shrink.subject, subject_help)->required();
    add_seed(command, shrink.seed, "the seed, if the subject is a scenario");
    command.add_option("--out", shrink.out, "output file (default: shrunk.json in the bundle)");
    shrink.budget_ns = time_or_throw("--budget", "60s");
    add_text(command, "--budget", "time limit: 90s, 10m, or seconds (default 60s)",
             [](const std::string& time) {
                 bool const has_unit = time.find_first_not_of("0123456789") != std::string::npos;
                 shrink.budget_ns = time_or_throw("--budget", time + (has_unit ? "" : "s"));
             });
    command.add_flag("--json", shrink.json, "one JSON object on stdout");
}

void add_export_command(CommandLine& line) {
    static ExportCommand exported;
    CLI::App& command = line.add("export", "write a run in the format of another tool",
                                 [&] { return export_command(exported, line.arguments); });
    command
        .add_option("subject", exported.subject,
                    std::string{subject_help} + ", or a recorded history")
        ->required();
    add_seed(command, exported.seed, "the seed, if the subject is a scenario");
    command.add_option("--format", exported.format, "history, jepsen, perfetto or shiviz")
        ->required()
        ->check(CLI::IsMember({"history", "jepsen", "perfetto", "shiviz"}));
    command.add_option("--message", exported.message,
                       "shiviz: only this message (PRODUCER/NUMBER)");
}

}  // namespace

void add_finding_commands(CommandLine& line) {
    add_replay_command(line);
    add_explain_command(line);
    add_report_command(line);
    add_locate_command(line);
    add_shrink_command(line);
    add_export_command(line);
}

}  // namespace brokersim
