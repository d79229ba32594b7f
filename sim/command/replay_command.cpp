// The first pass finds the event of the failure, the second one prints the events around it.
#include "sim/command/replay_command.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "sim/command/branches.h"
#include "sim/command/inevitable.h"
#include "sim/command/replay_comparison.h"
#include "sim/command/replay_unseen.h"
#include "sim/command/run_command.h"
#include "sim/harness/event_log.h"
#include "sim/harness/run_text.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"
#include "sim/process/run_program.h"
#include "sim/run.h"

#include <fmt/core.h>

#include <algorithm>
#include <span>
#include <sstream>

namespace brokersim {
namespace {

struct Filter {
    std::uint32_t node = 0;
    std::string message;
};

std::optional<Filter> parse_filter(const std::string& text) {
    Filter filter;
    std::istringstream words{text};
    for (std::string word; std::getline(words, word, ',');) {
        if (word.starts_with("node=") ? filter.node != 0 : !filter.message.empty()) {
            say(fmt::format(
                "brokersim: a filter has one node and one msg: {} replaces the one before\n",
                word));
        }
        if (word.starts_with("node=")) {
            std::string const number = word.substr(word[5] == 'n' ? 6 : 5);
            std::optional<std::uint64_t> const node = parse_seed(number);
            if (!node || *node == 0 || *node > 64) {
                return std::nullopt;
            }
            filter.node = static_cast<std::uint32_t>(*node);
        } else if (word.starts_with("msg=")) {
            filter.message = word.substr(4);
        } else {
            return std::nullopt;
        }
    }
    return filter;
}

/// Finds the message that a filter names; prints an error if the run has no such message.
std::expected<std::uint32_t, ExitCode> find_message(const reports::Timeline& timeline,
                                                    const std::string& name) {
    std::optional<std::uint32_t> const message = timeline.find(name);
    if (!message) {
        say(
            fmt::format("brokersim: there is no message {} in this run: PRODUCER/NUMBER, as "
                        "explain prints it\n",
                        name));
        return std::unexpected(ExitCode::usage);
    }
    return *message;
}

/// The numbers of the events that pass the filter, ascending; nothing if there is no filter.
std::expected<std::optional<std::vector<std::uint64_t>>, ExitCode> events_left(
    const Subject& subject, const Filter& filter) {
    std::optional<std::vector<std::uint64_t>> left;
    RunOptions options;
    options.diagnose = false;
    options.plan = subject.recorded_plan();
    if (filter.node != 0) {
        EventLog events;
        events.watch(filter.node);
        options.observer = &events;
        run_subject(subject, options);
        left = events.watched();
    }
    if (!filter.message.empty()) {
        reports::Timeline timeline;
        options.timeline = &timeline;
        options.excerpt = ExcerptOptions{filter.message};
        run_subject(subject, options);
        auto const message = find_message(timeline, filter.message);
        if (!message) {
            return std::unexpected(message.error());
        }
        std::vector<std::uint64_t> its;
        for (const reports::Rung& rung : timeline.rungs) {
            bool const counts = rung.message == *message && is_listed(left, rung.event);
            if (counts && (its.empty() || its.back() != rung.event)) {
                its.push_back(rung.event);
            }
        }
        left = std::move(its);
    }
    return left;
}

/// Prints the short log to stdout: the state changes, in one lane per broker.
ExitCode print_lanes(const Subject& subject, const EventWindow& window, const Filter& filter) {
    reports::Timeline timeline;
    RunOptions options;
    options.timeline = &timeline;
    options.excerpt = ExcerptOptions{filter.message};
    options.plan = subject.recorded_plan();
    RunResult const result = run_subject(subject, options);
    reports::LaneFilter lanes;
    lanes.from = window.from;
    lanes.to = window.to;
    lanes.node = filter.node;
    if (!filter.message.empty()) {
        auto const message = find_message(timeline, filter.message);
        if (!message) {
            return message.error();
        }
        lanes.messages = {*message};
        lanes.only_messages = true;
    } else if (!result.diagnosis.messages.empty()) {
        lanes.messages = {result.diagnosis.messages.front()};
    }
    print_text(reports::lanes_text(timeline, lanes));
    return ExitCode::ok;
}

class PrintingSink final : public TraceSink {
public:
    PrintingSink(const EventWindow& window, const std::optional<std::vector<std::uint64_t>>& only)
        : window_{window}, only_{only} {}

    void line(std::uint64_t event, broker::Time time, std::string_view text) override {
        if (event >= window_.from && event <= window_.to && is_listed(only_, event)) {
            add_text(event_line(event, time.nanoseconds(), "    " + std::string{text}));
        }
    }

private:
    EventWindow window_;
    const std::optional<std::vector<std::uint64_t>>& only_;
};

/// Returns two gdb command lines. The second defines `back`, which replays to the previous event.
std::string debugger_text(const Subject& subject, std::uint64_t event) {
    std::string const replay = fmt::format("replay {} --seed {} --break-at ",
                                           shell_quoted(subject.name), seed_text(subject.seed));
    std::string format;  // the replay command, escaped as a format string for gdb's `eval`
    for (char const c : replay) {
        format += c == '%' ? "%" : c == '"' || c == '\\' ? "\\" : "";
        format += c;
    }
    std::string const alias = fmt::format(R"(alias back = eval "run {}%d", --$event)", format);
    return fmt::format(
        "to look around: gdb --args {0} {1}{2}, then run\n"
        "to step back (`back` replays to the previous event):\n"
        "    gdb -ex 'set confirm off' -ex 'set $event = {2}' -ex {3} -ex run --args {0} {1}{2}\n",
        shell_quoted(own_executable()), replay, event, shell_quoted(alias));
}

/// Runs with --log full, --break-at or --until. Returns false if --until stopped the run early.
/// violations: found by an earlier pass; the log marks them.
bool run_loudly(const Subject& subject, const ReplayCommand& command, const EventWindow& window,
                const std::optional<std::vector<std::uint64_t>>& only,
                std::span<const Violation> violations = {}) {
    EventLog events;
    PrintingSink sink{window, only};
    RunOptions options;
    options.observer = &events;
    options.diagnose = false;
    options.plan = subject.recorded_plan();
    if (command.log == LogKind::full) {
        options.sink = &sink;
        events.print(window.from, window.to);
        if (only) {
            events.print_only(*only);
        }
        for (const Violation& violation : violations) {
            events.remark(violation.event,
                          fmt::format("VIOLATED {}: {}", violation.id, violation.text));
        }
    }
    if (command.break_at) {
        say(debugger_text(subject, *command.break_at));
        events.break_at(*command.break_at);
    }
    if (command.until) {
        events.until(*command.until);
    }
    try {
        run_subject(subject, options);
    } catch (const RunLeft& left) {
        flush_text();
        say(fmt::format(
            "stopped after event {}{}\n", left.event,
            command.log == LogKind::none ? "; --log full prints the events up to it" : ""));
        if (command.json) {
            print_json_line(fmt::format(R"({{"v":1,"type":"stopped","event":{}}})", left.event));
        }
        return false;
    }
    events.end_event();
    flush_text();
    return true;
}

ExitCode bisect_code(ExitCode code, const Subject& subject, const RunResult& result) {
    if (code == ExitCode::ok && result.verdict == RunVerdict::pass) {
        return ExitCode::ok;
    }
    bool const same = result.verdict == RunVerdict::fail &&
                      (!subject.repro || result.signature == subject.repro->signature);
    return same && code != ExitCode::nondeterminism ? ExitCode::finding : ExitCode::cannot_judge;
}

/// The event of the failure, or the last one of a run that does not fail.
std::uint64_t failed_at(const RunResult& result) {
    return result.diagnosis.event > 0 ? result.diagnosis.event : result.events;
}

std::uint64_t failed_at(const Subject& subject) {
    if (subject.repro && subject.repro->failed_at > 0) {
        return subject.repro->failed_at;
    }
    RunOptions options;
    options.plan = subject.recorded_plan();
    return failed_at(run_subject(subject, options));
}

bool counts_from_failure(const ReplayCommand::EventWords& words) {
    return (words.until + words.break_at + words.branch_at).find("FAIL") != std::string::npos;
}

/// Resolves --until, --break-at and --branch-at, which may be relative to FAIL, to event numbers.
void number_events(const Subject& subject, ReplayCommand& command) {
    const ReplayCommand::EventWords& words = command.words;
    std::uint64_t const fail = counts_from_failure(words) ? failed_at(subject) : 0;
    command.until = parse_event(words.until, fail);
    command.break_at = parse_event(words.break_at, fail);
    if (command.break_at == 0U) {
        command.break_at = 1;  // events count from 1, and FAIL-200 may resolve to 0
    }
    command.branch_at = parse_event(words.branch_at, fail);
}

EventWindow events_up_to(std::uint64_t last) {
    constexpr std::uint64_t usual = 200;
    return {last - std::min(last, usual), last};
}

/// The events to print if the command needs only the start of the run; nothing if it needs the
/// whole run. The replay then skips the later events, because the run may hang in them.
std::optional<EventWindow> part_asked(const ReplayCommand& command, const Filter& filter) {
    bool const needs_all = filter.node != 0 || !filter.message.empty() ||
                           command.log == LogKind::brief ||
                           (command.window + command.words.until).find("FAIL") != std::string::npos;
    if (needs_all || (!command.until && (!command.break_at || command.log == LogKind::full))) {
        return std::nullopt;
    }
    std::uint64_t const last = command.until.value_or(0);
    EventWindow window =
        command.window.empty() ? events_up_to(last) : *parse_window(command.window, 0);
    window.to = std::min(window.to, last);
    return window;
}

/// The events to print, given the run's result. Nothing if the window ends before it begins once
/// FAIL is resolved.
std::optional<EventWindow> window_asked(const ReplayCommand& command, const Filter& filter,
                                        const RunResult& result) {
    std::uint64_t const fail = failed_at(result);
    std::optional<EventWindow> window = EventWindow{};
    if (!command.window.empty()) {
        window = parse_window(command.window, fail);
    } else if (command.log == LogKind::full && filter.message.empty()) {
        window = command.until ? events_up_to(std::min(*command.until, result.events))
                               : parse_window("FAIL-200..FAIL+20", fail);
    }
    if (!window) {
        say(fmt::format("brokersim: --window \"{}\" ends before it begins: FAIL is event {}\n",
                        command.window, fail));
    } else if (command.until) {
        window->to = std::min(window->to, *command.until);
    }
    return window;
}

void warn_of_ignored_options(const ReplayCommand& command) {
    auto const warn_if = [](bool is_ignored, std::string_view option, std::string_view why) {
        if (is_ignored) {
            say(fmt::format("brokersim: {} has no effect {}\n", option, why));
        }
    };
    const ReplayCommand::EventWords& words = command.words;
    bool const branches = command.inevitable || !words.branch_at.empty();
    bool const logs = command.log != LogKind::none;
    std::string_view const beside = command.inevitable ? "with --inevitable" : "with --branch-at";
    warn_if(command.inevitable && !words.branch_at.empty(), "--branch-at", beside);
    warn_if(branches && !words.until.empty(), "--until", beside);
    warn_if(branches && !words.break_at.empty(), "--break-at", beside);
    warn_if(branches && logs, "--log", beside);
    warn_if(!branches && command.branches, "--seeds", "without --branch-at or --inevitable");
    warn_if(!logs && !command.window.empty(), "--window", "without --log");
    warn_if(!logs && !command.filter.empty(), "--filter", "without --log");
}

/// Whether the text is a valid window for at least one value of FAIL.
bool is_window(const std::string& text) {
    return parse_window(text, 0) || parse_window(text, UINT64_MAX / 2);
}

ExitCode replay_subject(const Subject& subject, ReplayCommand command, const Filter& filter) {
    warn_of_ignored_options(command);
    if (subject.has_crashed() ||
        (subject.is_unseen() && (command.inevitable || counts_from_failure(command.words)))) {
        return replay_unseen(subject, command);
    }
    if (command.inevitable) {
        return replay_inevitable(subject, command.branches.value_or(usual_futures));
    }
    if (std::uint32_t const brokers = drawn_run(subject.scenario, subject.seed).brokers;
        filter.node > brokers) {
        say(fmt::format("brokersim: --filter: this run has no broker behind n{}\n", brokers));
    }
    number_events(subject, command);
    if (command.branch_at) {
        return replay_branches(subject, *command.branch_at, command.branches.value_or(100));
    }
    std::optional<EventWindow> const part = part_asked(command, filter);
    ExitCode const stopped_early = command.bisect ? ExitCode::cannot_judge : ExitCode::ok;
    if (part && !run_loudly(subject, command, *part, std::nullopt)) {
        say("a part of a run has no verdict and marks no violations; --window A..B without --until "
            "does\n");
        return stopped_early;
    }
    if (subject.is_unseen()) {
        return replay_unseen(subject, command);
    }
    Marked const now = run_marked(subject);
    const RunResult& result = now.result;
    if (command.break_at > result.events || command.until > result.events) {
        say(fmt::format("brokersim: {}: the run ends with event {}\n",
                        command.break_at > result.events ? "--break-at" : "--until",
                        result.events));
    }
    std::optional<EventWindow> const window = window_asked(command, filter, result);
    if (!window) {
        return ExitCode::usage;
    }
    if (command.log == LogKind::brief) {
        if (ExitCode const printed = print_lanes(subject, *window, filter);
            printed != ExitCode::ok) {
            return printed;
        }
    }
    if (!part && (command.log == LogKind::full || command.break_at || command.until)) {
        auto const only = events_left(subject, filter);
        if (!only) {
            return only.error();
        }
        if (!run_loudly(subject, command, *window, *only, result.violations)) {
            return stopped_early;
        }
    }
    flush_text();  // keeps the log before the report if both go to one file
    Comparison const compared =
        subject.repro ? compare_with_record(subject, now) : compare_with_itself(subject, now);
    if (command.json) {
        print_json_line(seed_line(result, subject.scenario.hash));
    } else if (command.verbose && !command.bisect) {
        say(report_text(result));
    }
    say(compared.text);
    if (command.bisect) {
        return bisect_code(compared.code, subject, result);
    }
    if (command.watch && result.verdict == RunVerdict::fail) {
        say(fmt::format("{}to explain it:\n    {} explain {}\n", failure_text(result),
                        program_call(), subject.as_typed()));
    } else if (compared.code != ExitCode::ok) {
        say(closing_block(result, subject.reproducing_path(), subject.repro ? subject.name : ""));
    } else if (!command.json) {
        say(verdict_text(result));
    }
    return compared.code;
}

}  // namespace

std::optional<std::uint64_t> parse_event(const std::string& text, std::uint64_t fail) {
    if (!text.starts_with("FAIL")) {
        return parse_seed(text);
    }
    if (text.size() == 4) {
        return fail;
    }
    std::optional<std::uint64_t> const by = parse_seed(text.substr(5));
    if (!by || (text[4] != '-' && text[4] != '+')) {
        return std::nullopt;
    }
    return text[4] == '+' ? fail + *by : fail > *by ? fail - *by : 0;
}

std::optional<EventWindow> parse_window(const std::string& text, std::uint64_t fail) {
    std::size_t const dots = text.find("..");
    if (dots == std::string::npos) {
        return std::nullopt;
    }
    std::optional<std::uint64_t> const from = parse_event(text.substr(0, dots), fail);
    std::optional<std::uint64_t> const to = parse_event(text.substr(dots + 2), fail);
    if (!from || !to || *from > *to) {
        return std::nullopt;
    }
    return EventWindow{*from, *to};
}

ExitCode replay_command(const ReplayCommand& command, const std::vector<std::string>& arguments) {
    std::optional<Filter> const filter = parse_filter(command.filter);
    if (!filter) {
        say(
            fmt::format("brokersim: --filter \"{}\" is not node=nN, msg=PRODUCER/NUMBER or both, "
                        "separated by a comma\n",
                        command.filter));
        return ExitCode::usage;
    }
    if (!command.window.empty() && !is_window(command.window)) {
        say(
            fmt::format("brokersim: --window \"{}\" is not A..B: two event numbers (FAIL, FAIL-200 "
                        "and FAIL+20 are event numbers), the smaller first\n",
                        command.window));
        return ExitCode::usage;
    }
    std::expected<Subject, ExitCode> const subject =
        find_subject(command.subject, command.seed, command.json);
    if (!subject) {
        return command.bisect && subject.error() != ExitCode::usage ? ExitCode::cannot_judge
                                                                    : subject.error();
    }
    if (!command.words.break_at.empty() && !subject->scenario.plant.empty() &&
        planted_mutant().empty()) {
        become_executable(mutant_for_debugger(mutant_name(subject->scenario.plant)), arguments);
    }
    if (std::optional<ExitCode> const handed = hand_over(subject->scenario, arguments)) {
        return command.bisect && *handed == ExitCode::unsupported ? ExitCode::cannot_judge
                                                                  : *handed;
    }
    return supervise([&] { return replay_subject(*subject, command, *filter); },
                     [&](const Hang& hang) { return replay_hung(*subject, command, hang); });
}

}  // namespace brokersim
