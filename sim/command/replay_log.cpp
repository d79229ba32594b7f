// The first pass finds the event of the failure, the second one prints the events around it.
#include "sim/command/replay_log.h"

#include "files/escape.h"
#include "files/output.h"
#include "reports/diagnosis/lanes.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/format/scenario.h"
#include "sim/command/command_line.h"
#include "sim/findings/run_text.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <sstream>
#include <string_view>

namespace brokersim {
namespace {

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

/// The events in which a message passed a station.
std::vector<std::uint64_t> events_of(const Subject& subject, const std::string& name) {
    reports::Timeline timeline;
    run_subject(subject,
                {.diagnose = false, .timeline = &timeline, .excerpt = ExcerptOptions{name}});
    std::uint32_t const message = find_message(timeline, name);
    std::vector<std::uint64_t> events;
    for (const reports::Moment& rung : timeline.moments) {
        if (rung.has(message)) {
            events.push_back(rung.event);
        }
    }
    return events;
}

/// A value that differs between two events.
struct Difference {
    StateTree::Change change;
    std::uint64_t event = 0;  // of its last change
    std::int64_t time_ns = 0;
};

void print_differences(const Subject& subject, const EventRange& range,
                       std::vector<Difference> differences) {
    std::ranges::stable_sort(differences, {}, &Difference::event);
    std::vector<std::string> items;
    for (auto& [change, event, time_ns] : differences) {
        using enum StateTree::Change::Kind;
        change.kind = change.before.empty() ? added : change.after.empty() ? removed : changed;
        items.push_back(
            subject.json ? fmt::format(R"({{"path":{},"before":{},"after":{},"event":{}}})",
                                       json_quoted(change.field->path), value_json(change.before),
                                       value_json(change.after), event)
                         : event_line(event, time_ns, change_text(change)));
    }
    if (subject.json) {
        return print_json_line(
            fmt::format(R"({{"v":1,"type":"state_changes","from":{},"to":{},"changes":[{}]}})",
                        range.from, range.to, fmt::join(items, ",")));
    }
    print_text(fmt::format(
        "after event {}, {} values differ from those after event {}; each with its last change\n{}",
        range.to, items.size(), range.from, fmt::join(items, "")));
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
    std::set<std::string> keys;
    std::istringstream words{options.filter};
    for (std::string word; std::getline(words, word, ',');) {
        std::size_t const equals = word.find('=');
        std::string const key = word.substr(0, equals);
        std::string const value = equals == std::string::npos ? "" : word.substr(equals + 1);
        std::map<std::string, std::string*> const texts = {{"msg", &message_},
                                                           {"partition", &filter_.partition},
                                                           {"member", &filter_.member},
                                                           {"field", &filter_.field}};
        std::uint64_t const node =
            key == "node" ? parse_seed(value.substr(value.starts_with('n') ? 1 : 0)).value_or(0)
                          : 0;
        if (node > 0 && node <= 64) {
            filter_.node = static_cast<std::uint32_t>(node);
        } else if (texts.contains(key) && !value.empty()) {
            *texts.at(key) = value;
        } else {
            fail_with(ExitCode::usage,
                      "--filter \"{}\" is not node=nN, partition=TOPIC/N, member=GROUP/N, "
                      "msg=PRODUCER/NUMBER or field=TEXT, or several with commas between them",
                      options.filter);
        }
        if (!keys.insert(key).second) {
            warn("a filter has one {}: {} replaces the one before", key, word);
        }
    }
    if (const std::string& at = options.state_at; !at.empty() && !parse_event(at, 0) &&
                                                  !parse_window(at, 0) &&
                                                  !parse_window(at, UINT64_MAX / 2)) {
        fail_with(ExitCode::usage,
                  "--state-at \"{}\" is neither an event nor A..B, the smaller first", at);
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
    } else if (prints_steps() && message_.empty() && filter_.member.empty() &&
               filter_.field.empty()) {
        window = EventRange::around(until_ ? std::min(*until_, last) : fail);
    }
    if (!window) {
        fail_with(ExitCode::usage, "--window \"{}\" ends before it begins: FAIL is event {}",
                  options_.window, fail);
    }
    return {window->from, std::min(window->to, until_.value_or(UINT64_MAX))};
}

void ReplayLog::check_filter(const Subject& subject) const {
    RunConfig const run = draw_run(subject.scenario, subject.seed);
    if (filter_.node > run.brokers) {
        warn("--filter: this run has no broker behind n{}", run.brokers);
    }
    std::vector<std::string> topics;
    for (const broker::TopicConfig& topic : run.topics) {
        for (std::uint32_t index = 0; index < topic.partitions; ++index) {
            topics.push_back(fmt::format("{}/{}", topic.name, index));
        }
    }
    if (!filter_.partition.empty() && !filter_.partition.contains('#') &&
        !std::ranges::contains(topics, filter_.partition)) {
        warn("--filter: the partitions of this run are {}", fmt::join(topics, ", "));
    }
}

void ReplayLog::print_state(const Subject& subject, std::uint64_t fail, bool verbose) const {
    check_filter(subject);
    std::optional<std::uint64_t> const event = parse_event(options_.state_at, fail);
    std::optional<EventRange> const range =
        event ? EventRange{*event, *event} : parse_window(options_.state_at, fail);
    if (!range) {
        fail_with(ExitCode::usage, "--state-at \"{}\" ends before it begins: FAIL is event {}",
                  options_.state_at, fail);
    }
    bool const has_zeros = verbose || !filter_.field.empty();
    std::map<std::uint32_t, Difference> differences;  // by field
    auto const on_step = [&](Inspector& inspector, const Step& step) {
        for (const StateTree::Change& change : step.changes) {
            if (step.event > range->from && filter_.passes(*change.field)) {
                Difference& known = differences.try_emplace(change.field->id, change).first->second;
                known = {{.field = change.field,
                          .before = std::move(known.change.before),
                          .after = change.after},
                         step.event,
                         step.time_ns};
            }
        }
        if (step.event < range->to) {
            return;
        }
        if (!event) {
            std::erase_if(differences, [](const auto& one) {
                return one.second.change.before == one.second.change.after;
            });
            print_differences(subject, *range, {std::from_range, differences | std::views::values});
        } else if (inspector.add_in_flight(); subject.json) {
            print_json_line(
                fmt::format(R"({{"v":1,"type":"state","event":{},"time_ns":{},"values":{}}})",
                            step.event, step.time_ns, state_json(inspector.state(), filter_)));
        } else {
            print_text(
                (step.event == 0 ? "the state before the first event"
                                 : step_text({.event = step.event,
                                              .time_ns = step.time_ns,
                                              .work = step.work,
                                              .lines = step.lines},
                                             {}) +
                                       "the state after it") +
                (has_zeros ? "\n" : "; -v adds the values that are 0, false, none or never\n") +
                state_text(inspector.state(), filter_, has_zeros));
        }
        throw RunLeft{step.event};
    };
    Inspector inspector{{.lines = {range->to, range->to},
                         .state = *range,
                         .on_step = [&](const Step& step) { on_step(inspector, step); }}};
    try {
        fail_with(ExitCode::usage, "--state-at {}: the run has {} events", options_.state_at,
                  run_subject(subject, inspector.attached()).events);
    } catch (const RunLeft&) {
        return;  // it is printed
    }
}

void ReplayLog::print_lanes(const Subject& subject, const EventRange& window) const {
    reports::Timeline timeline;
    RunResult const result =
        run_subject(subject, {.timeline = &timeline, .excerpt = ExcerptOptions{message_}});
    reports::LaneFilter lanes;
    lanes.from = window.from;
    lanes.to = window.to;
    lanes.node = filter_.node;
    if (!filter_.partition.empty() || !filter_.member.empty() || !filter_.field.empty()) {
        warn("--log short takes only node= and msg= from --filter; --log full takes all");
    }
    if (!message_.empty()) {
        lanes.messages = {find_message(timeline, message_)};
        lanes.only_messages = true;
    } else if (!result.diagnosis.messages.empty()) {
        lanes.messages = {result.diagnosis.messages.front()};
    }
    print_text(reports::lanes_text(timeline, lanes));
}

bool ReplayLog::play(const Subject& subject, const EventRange& window,
                     std::span<const Violation> violations) const {
    StepFilter filter = filter_;
    if (prints_steps() && !message_.empty()) {
        filter.events = events_of(subject, message_);
    }
    std::uint64_t const first = std::max<std::uint64_t>(window.from, 1);
    bool const has_changes = options_.log == "state" || (prints_steps() && !filter.field.empty());
    bool has_printed = false;
    Inspector inspector{{.lines = prints_steps() ? EventRange{first, window.to} : no_events,
                         .state = has_changes ? EventRange{first - 1, window.to} : no_events,
                         .until = until_,
                         .break_at = break_at_,
                         .on_step = [&](const Step& step) {
                             std::string const text =
                                 step.event < first ? "" : step_text(step, filter);
                             has_printed = has_printed || !text.empty();
                             add_text(text);
                         }}};
    for (const Violation& violation : violations) {
        inspector.remark(violation.event,
                         fmt::format("VIOLATED {}: {}", violation.id, violation.text));
    }
    try {
        run_subject(subject, inspector.attached());
    } catch (const RunLeft& left) {
        flush_text();
        say("stopped after event {}{}\n", left.event,
            options_.log == "none" ? "; --log full prints the events up to it" : "");
        if (subject.json) {
            print_json_line(fmt::format(R"({{"v":1,"type":"stopped","event":{}}})", left.event));
        }
        return false;
    }
    if (prints_steps() && !has_printed && !options_.filter.empty()) {
        warn("--filter: no event of the window passes it");
    }
    flush_text();  // keeps the log before the report if both go to one file
    return true;
}

bool ReplayLog::print_start(const Subject& subject, std::uint64_t fail) {
    check_filter(subject);
    until_ = parse_event(options_.until, fail);
    // Events count from 1, and FAIL-200 may resolve to 0.
    break_at_ = parse_event(options_.break_at, fail).transform([](std::uint64_t event) {
        return std::max<std::uint64_t>(event, 1);
    });
    bool const needs_all = !message_.empty() || options_.log == "short" ||
                           (options_.window + options_.until).contains("FAIL");
    has_played_ = !needs_all && (until_ || (break_at_ && !prints_steps()));
    if (has_played_ && !play(subject, window_of(0, UINT64_MAX), {})) {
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
    return has_played_ || !(prints_steps() || break_at_ || until_) ||
           play(subject, window, result.violations);
}

}  // namespace brokersim
