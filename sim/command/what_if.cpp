// Turns events into faults, plays the changed plan once or in many futures, and compares the runs.
#include "sim/command/what_if.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/write_file.h"
#include "reports/results/stored_members.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/writer.h"
#include "sim/command/replay_log.h"
#include "sim/engine/work_text.h"
#include "sim/findings/run_text.h"
#include "sim/process/print.h"
#include "sim/process/stop_signal.h"
#include "sim/process/workers.h"
#include "sim/run/scripted_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>

namespace brokersim {
namespace {

using Json = nlohmann::ordered_json;

/// One option that names an event: "--delay 120:5ms".
struct Asked {
    std::string option;
    std::uint64_t event = 0;
    std::string rest;  // behind the colon
};

std::vector<Asked> events_in(const WhatIf& words, std::uint64_t fail) {
    std::vector<Asked> all;
    for (const auto& [option, texts, form] :
         {std::tuple{"--drop", &words.drops, "EVENT"},
          {"--delay", &words.delays, "EVENT:TIME"},
          {"--fail", &words.fails, "EVENT"},
          {"--add", &words.adds, "EVENT:KIND[:TARGET[:TIME]] or EVENT:{JSON}"}}) {
        for (const std::string& text : *texts) {
            std::size_t const colon = text.find(':');
            std::optional<std::uint64_t> const event = parse_event(text.substr(0, colon), fail);
            if (event.value_or(0) == 0 ||
                text.contains(':') != std::string_view{form}.contains(':')) {
                fail_with(ExitCode::usage, "{} \"{}\" is not {}", option, text, form);
            }
            all.push_back(
                {option, *event, colon == std::string::npos ? "" : text.substr(colon + 1)});
        }
    }
    return all;
}

Json fault_for(const Asked& asked, const Step& step, std::uint32_t ties) {
    if (asked.option == "--add" && asked.rest.starts_with('{')) {
        Json fault = Json::parse(asked.rest, nullptr, false);
        if (!fault.is_object()) {
            fail_with(ExitCode::usage, "--add: {} is not a JSON object", asked.rest);
        }
        return fault;
    }
    if (asked.option == "--add") {
        Json fault = Json::object();
        for (const auto& [key, word] : std::views::zip(std::array{"do", "target", "for"},
                                                       std::views::split(asked.rest, ':'))) {
            if (!word.empty()) {
                fault[key] = std::string_view{word};
            }
        }
        return fault;
    }
    std::map<WorkKind, const char*> const words = {{WorkKind::datagram, "datagram"},
                                                   {WorkKind::request, "request"},
                                                   {WorkKind::response, "response"},
                                                   {WorkKind::disk_done, "disk_operation"}};
    bool const is_disk = step.work.kind == WorkKind::disk_done;
    if (!words.contains(step.work.kind) ||
        (asked.option != "--delay" && is_disk != (asked.option == "--fail"))) {
        fail_with(ExitCode::usage, "{} needs the arrival of {}, but event {} is: {}", asked.option,
                  asked.option == "--fail"   ? "a disk operation"
                  : asked.option == "--drop" ? "a message"
                                             : "a message or a disk operation",
                  step.event, step.title());
    }
    if (is_disk && step.lines.empty()) {
        fail_with(ExitCode::usage, "{}: the disk operation of event {} ended with its process",
                  asked.option, step.event);
    }
    Json fault = {{"do", "intercept"}, {"target", fmt::format("n{}", step.host + 1)}};
    if (asked.option == "--fail") {
        // By DiskOperation::Kind. The end of the fault starts the broker again.
        constexpr std::array places = {
            "create", "", "", "resize", "resize", "rename", "remove", "directory_sync", ""};
        using enum DiskOperation::Kind;
        fault.update({{"do", step.operation == write  ? "write_error"
                             : step.operation == sync ? "sync_error"
                             : step.operation == read ? "read_error"
                                                      : "file_error"},
                      {"for", "100ms"}});
        if (fault["do"] == "file_error") {
            fault["args"] = {{"error_at", places.at(std::to_underlying(step.operation))}};
        }
        return fault;
    }
    fault["args"] = {{"next", words.at(step.work.kind)}, {"skips", ties}};
    if (asked.option == "--delay") {
        fault["for"] = asked.rest;
    }
    return fault;
}

/// The plan with the changes. It plays no event behind the last one that they name, because the run
/// may hang there.
std::vector<Element> changed_plan(const Subject& subject, const WhatIf& words,
                                  const std::vector<Asked>& asked, std::uint64_t last) {
    std::multimap<std::uint64_t, const Asked*> by_event;
    for (const Asked& one : asked) {
        by_event.emplace(one.event, &one);
    }
    RunConfig const config = draw_run(subject.scenario, subject.seed);
    std::vector<std::string> added;
    std::vector<Step> instant;  // the events so far at the time of the last one
    Inspector inspector{
        {.lines = {1, last}, .until = last, .on_step = [&](Step&& step) {
             std::erase_if(instant, [&](const Step& one) { return one.time_ns != step.time_ns; });
             auto const ties = std::ranges::count_if(instant, [&](const Step& one) {
                 return one.work.kind == step.work.kind && one.host == step.host;
             });
             for (auto [at, end] = by_event.equal_range(step.event); at != end; ++at) {
                 // A fault strikes a nanosecond before its event.
                 Duration const time = Duration{step.time_ns - 1};
                 if (time < Duration{} || time >= config.virtual_time) {
                     fail_with(ExitCode::usage,
                               "{}: faults strike only from 0 s to {}, and event {} is at {}",
                               at->second->option,
                               reports::seconds_text(config.virtual_time.nanoseconds()), step.event,
                               reports::seconds_text(step.time_ns));
                 }
                 Json fault = fault_for(*at->second, step, static_cast<std::uint32_t>(ties));
                 fault.update({{"id", fmt::format("what-if-{}", added.size() + 1)},
                               {"at", fmt::format("{}ns", time.nanoseconds())},
                               {"may_miss", true}});
                 added.push_back(fault.dump());
             }
             instant.push_back({.time_ns = step.time_ns, .work = step.work, .host = step.host});
         }}};
    try {
        fail_with(ExitCode::usage, "there is no event behind {}: the run has {} events", last,
                  run_subject(subject, inspector.attached()).events);
    } catch (const RunLeft&) {
        // the run goes on after it
    }
    std::vector<Element> plan = subject.plan.value_or(config.plan);
    for (const std::string& id : words.without) {
        if (std::erase_if(plan, [&](const Element& one) { return one.id == id; }) == 0) {
            fail_with(ExitCode::usage,
                      "--without: the run has no fault {}; `replay -v` lists its faults", id);
        }
    }
    if (!added.empty()) {
        // The faults must fit the cluster of this seed, not the smallest of a swarm.
        Scenario around = with_script(subject.scenario, {}, subject.seed);
        around.path = std::filesystem::path{around.path}.replace_filename("(added)");
        plan.append_range(value_or_fail(parse_faults(around, added), ExitCode::usage,
                                        "the added faults are not valid"));
    }
    return plan;
}

/// Prints how often the plan fails if the order of events and the latencies differ after `event`.
ExitCode count_futures(const Subject& subject, const std::vector<Element>& plan,
                       std::uint64_t event, std::uint64_t futures) {
    StopSignal const stop;
    auto const first_broken = [&](std::uint64_t number, RunWatch& watch) {
        RunResult const result = run_once(
            subject.scenario, subject.seed,
            {.diagnose = false, .plan = &plan, .branch = {event, number + 1}, .watch = &watch});
        return result.verdict == RunVerdict::fail ? result.violated.front() : "";
    };
    std::vector<std::string> rules =
        run_isolated(futures, first_broken, subject.scenario.run.wall_limit.nanoseconds(), stop);
    std::size_t const runs = rules.size();
    std::erase(rules, "");
    std::map<std::string, std::uint64_t> by_rule;
    for (const std::string& rule : rules) {
        ++by_rule[rule];
    }
    if (subject.json) {
        print_json_line(reports::json_text({{"v", 1},
                                            {"type", "branches"},
                                            {"event", event},
                                            {"runs", runs},
                                            {"failed", rules.size()},
                                            {"first_broken", by_rule}}));
    } else {
        print_line(
            fmt::format("fails in {} of {} suffixes after event {}", rules.size(), runs, event));
        for (const auto& [rule, failed] : by_rule) {
            print_line(fmt::format("  {} first in {}", rule, failed));
        }
    }
    if (!rules.empty() && !subject.is_unseen()) {
        say("to find the event that decides it:\n    {} replay {} --inevitable\n", program_call(),
            subject.as_typed());
    }
    return stop.asked() ? stop.exit_code() : ExitCode::ok;
}

/// A run, and its events with their numbers. Those of faults are left out, since the plans differ.
struct Played {
    RunResult result;
    std::vector<std::pair<std::uint64_t, reports::EventMark>> events = {};
};
Played play_plan(Subject subject, std::optional<std::vector<Element>> plan) {
    subject.plan = std::move(plan);
    Inspector inspector{{}};
    Played played{run_subject(subject, inspector.attached({}))};
    for (std::uint64_t event = 0; const reports::EventMark& mark : inspector.marks(played.result)) {
        if (++event; WorkKind{mark.kind} != WorkKind::fault_fire &&
                     WorkKind{mark.kind} != WorkKind::fault_end) {
            played.events.emplace_back(event, mark);
        }
    }
    return played;
}

ExitCode compare_runs(const Subject& subject, const Played& then, const Played& now) {
    auto const what = [](const auto& one) {
        return std::tuple{one.second.time_ns, one.second.kind, one.second.target};
    };
    auto const [was, is] = std::ranges::mismatch(then.events, now.events, {}, what, what);
    const RunResult& result = now.result;
    bool const failed = then.result.verdict == RunVerdict::fail;
    std::string_view const failure = result.verdict == RunVerdict::pass ? (failed ? "gone" : "none")
                                     : result.verdict != RunVerdict::fail ? "unknown"
                                     : !failed                            ? "new"
                                     : result.violated.front() == then.result.violated.front()
                                         ? "still there"
                                         : "another";
    std::vector<std::string> idle;
    for (const FaultLine& fault : result.faults) {
        if (fault.id.starts_with("what-if-") && fault.fate != ElementFate::effective) {
            idle.push_back(fault.id);
            warn("{} ({}) has changed nothing: {}", fault.id, name_of(fault.kind),
                 fate_text(fault.fate));
        }
    }
    bool const parts = was != then.events.end() || is != now.events.end();
    if (subject.json) {
        print_json_line(
            reports::json_text({{"v", 1},
                                {"type", "what_if"},
                                {"failure", failure},
                                {"verdict", name_of(result.verdict)},
                                {"signature", result.signature},
                                {"parts_at", was == then.events.end() ? Json{} : Json(was->first)},
                                {"without_effect", idle}}));
    } else {
        auto const side = [&](const char* who, auto at, auto end) {
            return at == end
                       ? fmt::format("  {:<8} no further event\n", who)
                       : fmt::format("  {:<8}{}", who,
                                     event_line(at->first, at->second.time_ns - result.origin_ns,
                                                work_text(at->second.kind, at->second.target)));
        };
        print_text(fmt::format(
            "with the change, the failure is: {}\n{}", failure,
            parts ? "the runs part here:\n" + side("before", was, then.events.end()) +
                        side("now", is, now.events.end())
                  : fmt::format("the runs have the same {} events\n", now.events.size())));
        say(verdict_text(result));
    }
    return result.verdict == RunVerdict::pass   ? ExitCode::ok
           : result.verdict == RunVerdict::fail ? ExitCode::finding
                                                : ExitCode::inconclusive;
}

void save(const Subject& subject, const RunResult& changed, const std::string& out) {
    Scenario scenario = with_script(subject.scenario, changed.plan, subject.seed);
    scenario.name = name_for_file("--out", out);
    scenario.path = out;
    std::string const text = write_scenario(scenario);
    ParseOutcome const read = parse_scenario_text(out, text);
    if (!read.scenario) {
        fail_with(ExitCode::scenario, "the changed run is no valid scenario:\n{}",
                  render_text(read.diagnostics, 1));
    }
    require_written(write_file(out, text), out);
    if (run_once(*read.scenario, subject.seed, {.diagnose = false}).violated != changed.violated) {
        warn("with its random faults as a script, {} does not end as this run does", out);
    }
    say("to run it:\n    {} run {}{}\n", program_call(), shell_quoted(out), subject.patch_option());
}

}  // namespace

void WhatIf::add_options(CLI::App& command) {
    for (const auto& [name, texts, help] :
         {std::tuple{"--drop", &drops, "what if the message of this event is lost"},
          {"--delay", &delays, "EVENT:TIME: what if that message or disk operation comes later"},
          {"--fail", &fails, "what if the disk operation of this event fails"},
          {"--add", &adds,
           "EVENT:KIND[:TARGET[:TIME]] or EVENT:{JSON}: what if that fault strikes before the "
           "event"},
          {"--without", &without, "what if the fault with this id is left out"}}) {
        command.add_option(name, *texts, help)
            ->allow_extra_args(false)
            ->excludes("--bisect", "--inevitable");
    }
    command.add_option("--out", out, "save the changed run as a scenario");
}

std::string WhatIf::words() const {
    return fmt::format(
        "{}{}", fmt::join(std::array{drops, delays, fails, adds, without} | std::views::join, " "),
        branch_at);
}

ExitCode play_what_if(const Subject& subject, const WhatIf& asked, std::uint64_t fail,
                      std::optional<std::uint64_t> futures) {
    std::vector<Asked> const changes = events_in(asked, fail);
    std::optional<std::uint64_t> const branch = parse_event(asked.branch_at, fail);
    std::uint64_t const last =
        changes.empty() ? 0 : std::ranges::max(changes, {}, &Asked::event).event;
    std::vector<Element> const plan =
        changed_plan(subject, asked, changes, std::max(last, branch.value_or(0)));
    ExitCode code = ExitCode::ok;
    if (!changes.empty() || !asked.without.empty()) {
        // A run that hangs or crashes has no result to compare with.
        Played const then =
            subject.is_unseen()
                ? Played{{.verdict = RunVerdict::fail, .violated = subject.repro->violated}}
                : play_plan(subject, subject.plan);
        Played const now = play_plan(subject, plan);
        code = compare_runs(subject, then, now);
        if (!asked.out.empty()) {
            save(subject, now.result, asked.out);
        }
    }
    // Each added fault is one more event.
    constexpr std::uint64_t usual_branches = 100;
    return branch || futures ? count_futures(subject, plan, branch.value_or(last + changes.size()),
                                             futures.value_or(usual_branches))
                             : code;
}

}  // namespace brokersim
