// The first pass finds the event of the failure, the second one prints the events around it.
#include "sim/command/replay_log.h"

#include "files/escape.h"
#include "files/output.h"
#include "reports/diagnosis/lanes.h"
#include "scenarios/src/format/scenario.h"
#include "sim/command/command_line.h"
#include "sim/findings/run_text.h"
#include "sim/process/exit_code.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <string_view>

namespace brokersim {
namespace {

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

std::optional<EventRange> parse_window(const std::string& text, std::uint64_t fail) {
    std::size_t const dots = text.find("..");
    if (dots == std::string::npos) {
        return std::nullopt;
    }
    std::optional<std::uint64_t> const from = parse_event(text.substr(0, dots), fail);
    std::optional<std::uint64_t> const to = parse_event(text.substr(dots + 2), fail);
    if (!from || !to || *from > *to) {
        return std::nullopt;
    }
    return EventRange{*from, *to};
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

ReplayLog::ReplayLog(const LogOptions& options) : options_{options} {
    std::istringstream words{options.filter};
    for (std::string word; std::getline(words, word, ',');) {
        bool const is_node = word.starts_with("node=");
        if (is_node ? node_ != 0 : !message_.empty()) {
            warn("a filter has one node and one msg: {} replaces the one before", word);
        }
        std::uint64_t const node =
            is_node ? parse_seed(word.substr(word[5] == 'n' ? 6 : 5)).value_or(0) : 0;
        if (node > 0 && node <= 64) {
            node_ = static_cast<std::uint32_t>(node);
        } else if (word.starts_with("msg=")) {
            message_ = word.substr(4);
        } else {
            fail_with(
                ExitCode::usage,
                "--filter \"{}\" is not node=nN, msg=PRODUCER/NUMBER or both, separated by a comma",
                options.filter);
        }
    }
    // It must be valid for at least one value of FAIL.
    if (const std::string& window = options.window;
        !window.empty() && !parse_window(window, 0) && !parse_window(window, UINT64_MAX / 2)) {
        fail_with(
            ExitCode::usage,
            "--window \"{}\" is not A..B: two event numbers (FAIL, FAIL-200 and FAIL+20 are event "
            "numbers), the smaller first",
            window);
    }
}

EventRange ReplayLog::window_of(std::uint64_t fail, std::uint64_t last) const {
    std::optional<EventRange> window = EventRange{};
    if (!options_.window.empty()) {
        window = parse_window(options_.window, fail);
    } else if (options_.log == "full" && message_.empty()) {
        window = EventRange::around(until_ ? std::min(*until_, last) : fail);
    }
    if (!window) {
        fail_with(ExitCode::usage, "--window \"{}\" ends before it begins: FAIL is event {}",
                  options_.window, fail);
    }
    return {window->from, std::min(window->to, until_.value_or(UINT64_MAX))};
}

ReplayLog::Events ReplayLog::filtered_events(const Subject& subject) const {
    Events left;
    if (node_ != 0) {
        EventLog events;
        events.watch(node_);
        run_subject(subject, {.observer = &events, .diagnose = false});
        left = events.watched();
    }
    if (message_.empty()) {
        return left;
    }
    reports::Timeline timeline;
    run_subject(subject,
                {.diagnose = false, .timeline = &timeline, .excerpt = ExcerptOptions{message_}});
    std::uint32_t const message = find_message(timeline, message_);
    std::vector<std::uint64_t> its;
    for (const reports::Moment& rung : timeline.moments) {
        if (rung.has(message) && is_listed(left, rung.event)) {
            its.push_back(rung.event);
        }
    }
    return its;
}

void ReplayLog::print_lanes(const Subject& subject, const EventRange& window) const {
    reports::Timeline timeline;
    RunResult const result =
        run_subject(subject, {.timeline = &timeline, .excerpt = ExcerptOptions{message_}});
    reports::LaneFilter lanes;
    lanes.from = window.from;
    lanes.to = window.to;
    lanes.node = node_;
    if (!message_.empty()) {
        lanes.messages = {find_message(timeline, message_)};
        lanes.only_messages = true;
    } else if (!result.diagnosis.messages.empty()) {
        lanes.messages = {result.diagnosis.messages.front()};
    }
    print_text(reports::lanes_text(timeline, lanes));
}

bool ReplayLog::play(const Subject& subject, const EventRange& window, const Events& only,
                     std::span<const Violation> violations) const {
    EventLog events;

    bool const prints = options_.log == "full";
    if (prints) {
        events.print(window, only);
        for (const Violation& violation : violations) {
            events.remark(violation.event,
                          fmt::format("VIOLATED {}: {}", violation.id, violation.text));
        }
    }
    if (break_at_) {
        say(debugger_text(subject, *break_at_));
        events.break_at(*break_at_);
    }
    events.until(until_.value_or(UINT64_MAX));
    try {
        run_subject(subject,
                    {.sink = prints ? &events : nullptr, .observer = &events, .diagnose = false});
    } catch (const RunLeft& left) {
        flush_text();
        say("stopped after event {}{}\n", left.event,
            options_.log == "none" ? "; --log full prints the events up to it" : "");
        if (subject.json) {
            print_json_line(fmt::format(R"({{"v":1,"type":"stopped","event":{}}})", left.event));
        }
        return false;
    }
    events.end_event();
    flush_text();  // keeps the log before the report if both go to one file
    return true;
}

bool ReplayLog::print_start(const Subject& subject, std::uint64_t fail) {
    if (std::uint32_t const brokers = drawn_run(subject.scenario, subject.seed).brokers;
        node_ > brokers) {
        warn("--filter: this run has no broker behind n{}", brokers);
    }
    until_ = parse_event(options_.until, fail);
    // Events count from 1, and FAIL-200 may resolve to 0.
    break_at_ = parse_event(options_.break_at, fail).transform([](std::uint64_t event) {
        return std::max<std::uint64_t>(event, 1);
    });
    bool const needs_all = node_ != 0 || !message_.empty() || options_.log == "short" ||
                           (options_.window + options_.until).contains("FAIL");
    has_played_ = !needs_all && (until_ || (break_at_ && options_.log != "full"));
    if (has_played_ && !play(subject, window_of(0, UINT64_MAX), std::nullopt, {})) {
        say("a part of a run has no verdict and marks no violations; --window A..B without --until "
            "does\n");
        return false;
    }
    return true;
}

bool ReplayLog::print_rest(const Subject& subject, const RunResult& result) {
    if (break_at_ > result.events || until_ > result.events) {
        warn("{}: the run ends with event {}", break_at_ > result.events ? "--break-at" : "--until",
             result.events);
    }
    EventRange const window = window_of(failed_at(result), result.events);
    if (options_.log == "short") {
        print_lanes(subject, window);
    }
    return has_played_ || !(options_.log == "full" || break_at_ || until_) ||
           play(subject, window, filtered_events(subject), result.violations);
}

}  // namespace brokersim
