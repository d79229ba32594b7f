// Options of the commands about one finding: replay, explain, report, locate, shrink and export.
#include "sim/command/finding_cli.h"

#include "sim/command/campaign_cli.h"
#include "sim/command/explain_command.h"
#include "sim/command/locate_command.h"
#include "sim/command/replay_command.h"
#include "sim/command/report_command.h"
#include "sim/command/run_command.h"
#include "sim/command/shrink_command.h"
#include "sim/harness/scenario_files.h"
#include "sim/process/next_build.h"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstdio>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr const char* subject_help =
    "a bundle (folder or repro.json), or a scenario with --seed or with one listed seed";

/// Returns `text` if it is empty or names an event; otherwise throws CLI::ValidationError.
std::string event_or_throw(const std::string& option, const std::string& text) {
    if (!text.empty() && !parse_event(text, 0)) {
        throw CLI::ValidationError(
            option, "\"" + text + "\" is not the number of an event, nor FAIL-20 or the like");
    }
    return text;
}

LogKind log_named(const std::string& name) {
    return name == "full" ? LogKind::full : name == "short" ? LogKind::brief : LogKind::none;
}

}  // namespace

struct FindingWords {
    explicit FindingWords(CLI::App& app)
        : replay_app{
              *app.add_subcommand("replay", "repeat a run and compare it with the recorded one")},
          explain_app{*app.add_subcommand(
              "explain", "describe how a run came to fail, or the way of one message")},
          report_app{
              *app.add_subcommand("report", "write a finding or a campaign as one HTML file")},
          locate_app{*app.add_subcommand(
              "locate", "rank the functions of the broker that probably hold the bug")},
          shrink_app{
              *app.add_subcommand("shrink", "find the smallest scenario with the same failure")},
          export_app{*app.add_subcommand("export", "write a run in the format of another tool")} {
        replay_app.add_option("subject", replay.subject, subject_help)->required();
        replay_app.add_option("--seed", seed, "the seed, if the subject is a scenario");
        replay_app.add_flag("--json", replay.json, "one JSON object on stdout, after any --log");
        replay_app.add_flag("-v,--verbose", replay.verbose, "the full report, with every counter");
        replay_app
            .add_option("--log", log,
                        "none; short: a line per state change; full: every event of the window")
            ->check(CLI::IsMember({"none", "short", "full"}));
        replay_app.add_option("--window", replay.window,
                              "events A..B that the log shows; FAIL-200..FAIL+20: those around the "
                              "failure");
        replay_app.add_option("--filter", replay.filter, "node=nN,msg=PRODUCER/NUMBER");
        replay_app.add_option("--until", until, "stop the run after this event");
        replay_app.add_option("--break-at", break_at,
                              "raise SIGTRAP before this event, for a debugger; FAIL-20: 20 "
                              "events before the failure");
        replay_app.add_option(
            "--branch-at", branch_at,
            "count how often the run fails if the order of events and the latencies of messages "
            "differ after this event");
        replay_app.add_flag("--inevitable", replay.inevitable,
                            "find the event after which the run fails, whatever follows");
        replay_app
            .add_option("--seeds", replay.branches,
                        "runs of --branch-at (default 100), or of --inevitable for each event "
                        "(default 40)")
            ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000}));
        replay_app
            .add_flag("--bisect", replay.bisect,
                      "for git bisect: exit 0 if the failure is gone, 1 if its signature is "
                      "the same, else 125")
            ->excludes("--branch-at", "--inevitable");
        replay_app.add_flag("--watch", replay.watch, "replay after every build, until Ctrl-C");
        replay_app.add_flag("--watched", watched)->group("");
        locate_app
            .add_option("subject", locate.subject,
                        "a bundle (folder or repro.json), or a scenario; needs the build of "
                        "`./dev locate`")
            ->required();
        locate_app.add_option("--seed", seed, "the first seed, if the subject is a scenario");
        locate_app
            .add_option("--seeds", locate.seeds,
                        "runs in which to find more failures of the same kind (default 300)")
            ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{1'000'000}));
        locate_app.add_option("--top", locate.shown, "functions to print (default 10)");
        locate_app.add_flag("--json", locate.json, "one JSON object on stdout");
        shrink_app.add_option("subject", shrink.subject, subject_help)->required();
        shrink_app.add_option("--seed", seed, "the seed, if the subject is a scenario");
        shrink_app.add_option("--out", shrink.out,
                              "output file (default: shrunk.json in the bundle)");
        shrink_app.add_option("--budget", budget, "time limit: 90s, 10m, or seconds (default 60s)");
        shrink_app.add_flag("--json", shrink.json, "one JSON object on stdout");
        export_app
            .add_option("subject", exported.subject,
                        std::string{subject_help} + ", or a recorded history")
            ->required();
        export_app.add_option("--seed", seed, "the seed, if the subject is a scenario");
        export_app.add_option("--format", exported.format, "history, jepsen, perfetto or shiviz")
            ->required()
            ->check(CLI::IsMember({"history", "jepsen", "perfetto", "shiviz"}));
        export_app.add_option("--message", exported.message,
                              "shiviz: only this message (PRODUCER/NUMBER)");
        explain_app.add_option("subject", explain.subject, subject_help)->required();
        explain_app.add_option("--seed", seed, "the seed, if the subject is a scenario");
        explain_app.add_option("--message", explain.message, "PRODUCER/NUMBER");
        explain_app.add_flag("-v,--verbose", explain.verbose, "also the sums of sends and reads");
        report_app
            .add_option("subject", report.subject,
                        "a bundle, the folder of a campaign, or a scenario with --seed")
            ->required();
        report_app.add_option("--seed", seed, "the seed, if the subject is a scenario");
        CLI::Option* const with_curve =
            report_app.add_flag("--inevitable", report.inevitable,
                                "add the event after which the run fails, whatever follows");
        report_app
            .add_option("--seeds", report.futures,
                        "runs of --inevitable for each event (default 40)")
            ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000}))
            ->needs(with_curve);
        report_app.add_option("--out", report.out,
                              "output file (default: report.html in the folder)");
    }

    CLI::App& replay_app;
    CLI::App& explain_app;
    CLI::App& report_app;
    CLI::App& locate_app;
    CLI::App& shrink_app;
    CLI::App& export_app;
    ReplayCommand replay;
    ExplainCommand explain;
    ReportCommand report;
    LocateCommand locate;
    ShrinkCommand shrink;
    ExportCommand exported;
    std::string seed;
    std::string budget = "60s";
    std::string log = "none";
    std::string until;
    bool watched = false;  // the parent process runs `replay --watch`
    std::string break_at;
    std::string branch_at;
};

FindingCli::FindingCli(CLI::App& app) : words_{std::make_unique<FindingWords>(app)} {}
FindingCli::~FindingCli() = default;

bool FindingCli::asked() const {
    return words_->replay_app.parsed() || words_->explain_app.parsed() ||
           words_->shrink_app.parsed() || words_->export_app.parsed() ||
           words_->report_app.parsed() || words_->locate_app.parsed();
}

ExitCode FindingCli::run(const std::vector<std::string>& arguments) const {
    std::optional<std::uint64_t> seed;
    if (!words_->seed.empty()) {
        seed = seed_or_throw(words_->seed);
    }
    if (words_->explain_app.parsed()) {
        words_->explain.seed = seed;
        return explain_command(words_->explain, arguments);
    }
    if (words_->report_app.parsed()) {
        words_->report.seed = seed;
        return report_command(words_->report, arguments);
    }
    if (words_->locate_app.parsed()) {
        words_->locate.seed = seed;
        return locate_command(words_->locate, arguments);
    }
    if (words_->export_app.parsed()) {
        words_->exported.seed = seed;
        return export_command(words_->exported, arguments);
    }
    if (words_->shrink_app.parsed()) {
        words_->shrink.seed = seed;
        bool const has_unit = words_->budget.find_first_not_of("0123456789") != std::string::npos;
        words_->shrink.budget_ns =
            budget_or_throw("--budget", words_->budget + (has_unit ? "" : "s"));
        return shrink_command(words_->shrink, arguments);
    }
    ReplayCommand& replay = words_->replay;
    replay.seed = seed;
    replay.log = log_named(words_->log);
    replay.words.until = event_or_throw("--until", words_->until);
    replay.words.break_at = event_or_throw("--break-at", words_->break_at);
    replay.words.branch_at = event_or_throw("--branch-at", words_->branch_at);
    if (!replay.watch) {
        replay.watch = words_->watched;
        return replay_command(replay, arguments);
    }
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

}  // namespace brokersim
