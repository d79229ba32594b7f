// Renders run results as text and JSON.
#include "sim/findings/run_text.h"

#include "broker_core/base/append_text.h"
#include "faults/fault_type.h"
#include "files/escape.h"
#include "files/installation.h"
#include "files/suggest.h"
#include "reports/check.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/headline.h"
#include "reports/judge/group_report.h"
#include "reports/results/groups.h"
#include "reports/results/stored_members.h"
#include "reports/terms/rules.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace brokersim {
namespace {

using reports::Document;

std::string seconds(std::int64_t nanoseconds) {
    std::int64_t const ms = std::abs(nanoseconds / 1'000'000);
    return fmt::format("{}{}.{:03} s", nanoseconds < 0 ? "-" : "", ms / 1'000, ms % 1'000);
}

std::string time_in(const RunResult& result, Time time) {
    return seconds(time.nanoseconds() - result.origin_ns);
}

/// The value of each expectation that has no violation to tell it.
std::string expectation_lines(const RunResult& result) {
    std::string text;
    for (const Measured& one : result.measured) {
        bool const has_held = one.outcome == Measured::Outcome::held;
        if (!one.expectation.only_measures && !one.expectation.is_for_whole_run &&
            (has_held || !one.is_binding())) {
            broker::append_text(
                text, "  {} {}: {}{}\n",
                has_held ? "held:" : "tolerated in some seeds:", one.expectation.text(),
                has_held && one.expectation.when == Expectation::When::once ? "after " : "",
                has_held ? value_text(one.unit, *one.value) : one.text);
        }
    }
    return text;
}

/// A table of the probes of every incarnation. Probes that no broker reached are listed too,
/// because the absence of a line is no evidence.
std::string probe_table(const std::vector<NodeLife>& lives) {
    std::vector<broker::Probe> reached;
    std::vector<std::string> silent;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        auto const probe = static_cast<broker::Probe>(i);
        if (std::ranges::any_of(lives, [=](auto& life) { return life.probes.count(probe) > 0; })) {
            reached.push_back(probe);
        } else {
            silent.emplace_back(broker::probe_names[i]);
        }
    }
    constexpr std::ptrdiff_t columns_max = 10;
    Document document{Document::Text{}};
    for (auto const columns : lives | std::views::chunk(columns_max)) {
        std::vector<std::string> head{"probes of node/incarnation"};
        for (const NodeLife& life : columns) {
            head.push_back(fmt::format("n{}/{}", life.node, life.incarnation));
        }
        Document::Rows rows;
        for (broker::Probe const probe : reached) {
            rows.push_back({std::string{broker::probe_names[static_cast<std::size_t>(probe)]}});
            for (const NodeLife& life : columns) {
                rows.back().push_back(std::to_string(life.probes.count(probe)));
            }
        }
        document.table(head, rows);
    }
    return document.finish() + (silent.empty() ? "" : reports::word_list("not reached", silent));
}

/// brief: for the verdict of a run. full: for its report.
enum class Detail : std::uint8_t { brief, full };
constexpr std::size_t brief_violations_max = 3;

/// Why the run is void or inconclusive.
std::string reason_lines(const RunResult& result, Detail detail) {
    std::string text;
    for (const auto& [label, reasons] : {std::pair{"void: ", &result.void_reasons},
                                         {"inconclusive: ", &result.inconclusive_reasons}}) {
        for (const std::string& reason : *reasons) {
            broker::append_text(text, "  {}{}\n", detail == Detail::full ? label : "", reason);
        }
    }
    return text;
}

/// What is excused, and which rules broke. In brief, only the first rule has its exhibit.
std::string violation_lines(const RunResult& result, Detail detail) {
    bool const is_full = detail == Detail::full;
    std::string text;
    for (const std::string& excuse : is_full ? excuses_of(result, SIZE_MAX) : excuses_of(result)) {
        broker::append_text(text, "  {}\n", excuse);
    }
    std::size_t count = 0;
    auto const add = [&](const std::string& line, const reports::Exhibit& exhibit) {
        Document below{Document::Text{"    "}};
        below.exhibit(exhibit);
        broker::append_text(text, "  {}\n{}", line, ++count == 1 || is_full ? below.finish() : "");
    };
    for (const Violation& one : result.violations) {
        if (is_full || count < brief_violations_max) {
            add(fmt::format(
                    "{} at event {}, {}{}: {}{}", one.id, one.event, time_in(result, one.time),
                    is_full ? fmt::format(", n{}/{}", one.node, one.incarnation) : "", one.text,
                    is_full && one.times > 1 ? fmt::format(" ({} times)", one.times) : ""),
                one.exhibit);
        }
    }
    if (result.violations.size() > count) {
        broker::append_text(text, "  and {} more, which --verbose lists\n",
                            result.violations.size() - count);
    }
    if (result.stuck) {
        add(fmt::format("STUCK {}: {}", result.stuck->id, result.stuck->text),
            result.stuck->exhibit);
    }
    return text;
}

/// The sentence of each rule whose id verdict_text() prints, once.
void write_legend(Document& document, const RunResult& result) {
    std::vector<std::string_view> ids{std::from_range, result.violated | std::views::take(1)};
    for (const Violation& violation : result.violations | std::views::take(brief_violations_max)) {
        ids.push_back(violation.id);
    }
    if (result.stuck) {
        ids.push_back(result.stuck->id);
    }
    if (!result.judgement.anomalies.empty()) {
        ids.push_back(reports::code_name(result.judgement.anomalies.front().code));
    }
    for (auto id = ids.begin(); id != ids.end(); ++id) {
        std::string const sentence = reports::sentence_of_rule(*id);
        if (!sentence.empty() && std::find(ids.begin(), id, *id) == id) {
            document.fact(fmt::format("{} means:", *id), {sentence});
        }
    }
}

/// A JSON line with sums over the seeds of a scenario, in a member that is named like its type.
std::string sums_line(const char* type, const std::string& scenario, std::uint64_t seeds,
                      const nlohmann::ordered_json& sums) {
    return reports::typed_line(type, {{"scenario", scenario}, {"seeds", seeds}, {type, sums}});
}

}  // namespace

std::string ack_gap_line(const RunResult& result, std::string_view indent) {
    const reports::AckGap& gap = result.ack_gap;
    return gap.partition.empty()
               ? ""
               : fmt::format("{}longest time without an acknowledgement: {}, in {} from {} on\n",
                             indent, seconds(gap.length_ns()), gap.partition,
                             time_in(result, Time{gap.from_ns}));
}

std::vector<std::string> excuses_of(const RunResult& result, std::size_t outages_max) {
    std::vector<std::string> lines;
    for (const BudgetExcess& excess : result.excesses) {
        lines.push_back(
            fmt::format("BUDGET_EXCEEDED at {}: {}", time_in(result, excess.at), excess.text));
    }
    std::size_t const shown = std::min(result.excuses.size(), outages_max);
    for (std::size_t i = 0; i < shown; ++i) {
        lines.push_back("unavailable, excused: " + result.excuses[i]);
    }
    if (shown < result.excuses.size()) {
        lines.push_back(
            fmt::format("unavailable, excused: {} more", result.excuses.size() - shown));
    }
    return lines;
}

std::string fate_text(ElementFate fate) {
    switch (fate) {
        case ElementFate::scheduled:
            return "scheduled";
        case ElementFate::fired:
            return "fired, no effect seen";
        case ElementFate::effective:
            return "effective";
        case ElementFate::no_target:
            return "no target";
        case ElementFate::refused:
            return "refused by the limits";
        case ElementFate::not_reached:
            return "not reached";
    }
    return "";
}

std::string fate_table(const RunResult& result) {
    std::string text = result.faults.empty() ? "" : "faults\n";
    for (const FaultLine& fault : result.faults) {
        bool const fired = fault.fate == ElementFate::fired || fault.fate == ElementFate::effective;
        bool const effective = fault.fate == ElementFate::effective;
        Time const since = effective ? fault.effective_at : fault.fired_at;
        broker::append_text(
            text, "  {:<16} {:<11} {:<12} {}{}{}\n", fault.id, name_of(fault.kind), fault.target,
            fate_text(fault.fate), fired ? " at " + time_in(result, since) : "",
            since != fault.fired_at && effective ? ", fired at " + time_in(result, fault.fired_at)
                                                 : "");
    }
    return text;
}

std::string seed_text(std::uint64_t seed) {
    return fmt::format("{:#x}", seed);
}

std::string typed_run(const std::string& path, std::uint64_t seed) {
    return shell_quoted(path) + " --seed " + seed_text(seed);
}

std::string seed_line(const RunResult& result, std::uint64_t scenario_hash, std::string_view bug) {
    const reports::Sums& sums = result.judgement.sums;
    const std::vector<reports::GroupAccount>& groups = result.judgement.groups;
    using Json = nlohmann::ordered_json;
    Json faults = Json::object();
    for (const FaultCount& count : result.fault_counts) {
        faults[std::string{name_of(count.kind)}] = {count.scheduled, count.effective};
    }
    std::vector<std::string> const excesses{
        std::from_range, result.excesses | std::views::transform(&BudgetExcess::text)};
    std::vector<std::size_t> probes;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        if (result.probe(static_cast<broker::Probe>(i)) > 0) {
            probes.push_back(i);
        }
    }
    Json line = {{"scenario", result.scenario},
                 {"scenario_hash", reports::hash_text(scenario_hash)},
                 {"source", source_id().source},
                 {"mutant", bug.empty() ? planted_mutant() : bug},
                 {"seed", seed_text(result.seed)},
                 {"verdict", name_of(result.verdict)},
                 {"violated", result.violated},
                 {"signature", result.signature},
                 {"group", reports::group_of(result.signature)},
                 {"trace_hash", reports::hash_text(result.trace_hash)},
                 {"events", result.events},
                 {"virtual_ns", result.virtual_ns},
                 {"wall_ns", result.wall_ns},
                 {"attempts", sums.attempts},
                 {"acked", sums.acked},
                 {"failed", sums.failed},
                 {"unknown", sums.indeterminate + sums.handed},
                 {"unique", sums.unique},
                 {"lost", sums.lost},
                 {"lost_legally", result.judgement.count(reports::Code::lost_excused)},
                 {"duplicated", sums.extra_illegal},
                 {"phantom", sums.phantom},
                 {"asked", result.asked},
                 {"never_sent", result.never_sent},
                 {"budget_exceeded", excesses},
                 {"faults", faults},
                 {"probes", probes},
                 {"checks", reports::counts_json(result.check_counts())},
                 {"metrics", Json::parse(metrics_json(result.metrics))},
                 {"symptoms", result.symptom_names()},
                 {"resembles", result.resemblances()},
                 {"warm_up_ns", result.origin_ns},
                 {"ack_gap_ns", result.ack_gap.length_ns()}};
    constexpr std::array outcomes = {"held", "not_evaluated", "broken"};
    for (const Measured& one : result.measured) {
        line["expectations"].push_back(
            {{"that", one.expectation.text()},
             {"outcome", outcomes.at(std::to_underlying(one.outcome))},
             {"value", one.value ? Json(value_text(one.unit, *one.value)) : Json{}}});
    }
    if (!groups.empty()) {
        line["consumer_groups"] = Json::parse(reports::groups_json(groups));
    }
    return reports::typed_line("seed", line);
}

std::string report_text(const RunResult& result) {
    std::string text;
    broker::append_text(text, "{}  seed {}  {}  hash {:016x}\n", result.scenario,
                        seed_text(result.seed), name_of(result.verdict), result.trace_hash);
    broker::append_text(
        text,
        "  {} events, {} of virtual time, {} comparisons by the invariants, {} windows "
        "of progress\n",
        result.events, seconds(result.virtual_ns), result.checks.sum(), result.progress_windows);
    text += reason_lines(result, Detail::full) + violation_lines(result, Detail::full);
    text += ack_gap_line(result, "  ") + expectation_lines(result);
    if (result.judged) {
        text += "the judge, by the history of the clients alone:\n" +
                reports::report_text(result.judgement, result.trust);
    }
    if (result.never_sent > 0) {
        broker::append_text(
            text, "never sent  {} of {} messages ran out of time before their first request\n",
            result.never_sent, result.asked);
    }
    text += fate_table(result);
    if (!result.recoveries.empty()) {
        text += "recoveries that found anything\n";
    }
    for (const Recovery& recovery : result.recoveries) {
        const broker::wal::RecoveryReport& found = recovery.report;
        if (found.frames_kept + found.frames_copied + found.bytes_cut + found.files_refused > 0) {
            broker::append_text(text, "  {}\n", recovery_text(recovery));
        }
    }
    for (const std::string& failed : result.failed_starts) {
        broker::append_text(text, "  {}\n", failed);
    }
    text += reports::check_table(result.check_counts());
    if (!result.system.empty()) {
        return text + reports::check_table(result.system_probes, "probes", "not reached");
    }
    text += metrics_text(result.metrics) + probe_table(result.lives);
    return fmt::format("{}not simulated: {}\n", text, what_is_missing([&](FaultKind kind) {
                           return std::ranges::contains(result.fault_counts, kind,
                                                        &FaultCount::kind);
                       }));
}

std::string fault_table(const FaultTotals& faults, std::uint64_t seeds) {
    std::string text = fmt::format("{:<18} {:>8} {:>8} {:>9} {:>14} {:>15}\n", "fault", "drawn",
                                   "fired", "effective", "drawn in seeds", "effective in");
    for (const auto& [kind, sums] : faults) {
        std::uint64_t const tenths =
            sums.seeds_effective * 1'000 / std::max<std::uint64_t>(seeds, 1);
        broker::append_text(text, "{:<18} {:>8} {:>8} {:>9} {:>14} {:>6}, {:>3}.{} %{}\n", kind,
                            sums.elements.scheduled, sums.elements.fired, sums.elements.effective,
                            sums.seeds, sums.seeds_effective, tenths / 10, tenths % 10,
                            reports::weakness_of(kind, sums).empty() ? "" : "  WEAK");
    }
    return text;
}

std::string fault_line(const std::string& scenario, std::uint64_t seeds,
                       const FaultTotals& faults) {
    return sums_line("faults", scenario, seeds, reports::fault_sums_json(faults));
}

std::string check_line(const std::string& scenario, std::uint64_t seeds,
                       const reports::CheckCounts& checks) {
    return sums_line("checks", scenario, seeds, reports::counts_json(checks));
}

reports::CheckCounts probe_counts(const broker::Probes& probes) {
    reports::CheckCounts counts;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        counts.push_back(
            {std::string{broker::probe_names[i]}, probes.count(static_cast<broker::Probe>(i))});
    }
    return counts;
}

std::string probe_line(const std::string& scenario, std::uint64_t seeds,
                       const reports::CheckCounts& probes) {
    return sums_line("probes", scenario, seeds, reports::counts_json(probes));
}

std::string failure_sentence(const RunResult& result) {
    if (!result.violations.empty()) {
        return fmt::format("{}: {}", result.violations.front().id, result.violations.front().text);
    }
    if (!result.judgement.anomalies.empty()) {
        const reports::Finding& first = result.judgement.anomalies.front();
        return fmt::format("{}: {}", reports::code_name(first.code), reports::in_words(first));
    }
    if (result.stuck) {
        return fmt::format("{}: {}", result.stuck->id, result.stuck->text);
    }
    return result.violated.empty() ? "" : result.violated.front();
}

std::string headline_of(const RunResult& result) {
    using reports::RunIs;
    RunIs const run = result.stuck              ? RunIs::stuck
                      : result.violated.empty() ? RunIs::sound
                                                : RunIs::broken;
    return reports::client_headline(result.judgement, run);
}

std::string verdict_text(const RunResult& result) {
    std::string text;
    std::string const took =
        result.wall_ns > 0 ? fmt::format("after {} ms ", result.wall_ns / 1'000'000) : "";
    broker::append_text(text, "{}  {}  seed {}   {}   {}(virtual {}, {} events)\n",
                        upper_case(name_of(result.verdict)), result.scenario,
                        seed_text(result.seed),
                        result.violated.empty() ? "" : result.violated.front(), took,
                        seconds(result.virtual_ns), result.events);
    text += reason_lines(result, Detail::brief);
    if (result.judged && result.verdict != RunVerdict::void_run) {
        broker::append_text(text, "  {}\n", headline_of(result));
        bool const is_about_brokers = result.verdict == RunVerdict::fail &&
                                      !result.diagnosis.group && result.judgement.anomalies.empty();
        for (const reports::GroupAccount& group : result.judgement.groups) {
            text += is_about_brokers ? "" : "  group " + reports::account_text(group) + "\n";
        }
    }
    if (result.verdict == RunVerdict::pass) {
        text += ack_gap_line(result, "  ") + expectation_lines(result);
    }
    text += violation_lines(result, Detail::brief);
    if (!result.judgement.anomalies.empty()) {
        const reports::Finding& first = result.judgement.anomalies.front();
        std::size_t const same = result.judgement.count(first.code);
        broker::append_text(text, "  {} {}: {}{}\n", reports::code_name(first.code), same,
                            reports::in_words(first),
                            same > 1 ? fmt::format(" (and {} more)", same - 1) : "");
    }
    Document cause{Document::Text{"  "}};
    reports::write_cause(cause, result.diagnosis);
    write_legend(cause, result);
    if (!result.diagnosis.rule_source.empty()) {
        cause.fact(result.violated.front() + " is checked in", {result.diagnosis.rule_source});
    }
    if (!result.signature.empty()) {
        cause.fact("signature", {result.signature});
    }
    return text + cause.finish();
}

std::string failure_text(const RunResult& result) {
    return result.diagnosis.last_changes + verdict_text(result);
}

std::string closing_block(const RunResult& result, const std::string& path,
                          const std::string& bundle) {
    std::string const run = path.empty() ? shell_quoted(bundle) : typed_run(path, result.seed);
    std::string const what = bundle.empty() ? run : shell_quoted(bundle);
    Document offers{Document::Text{}};
    auto const offer = [&](bool applies, std::string_view purpose, const std::string& words) {
        if (applies) {
            offers.command(fmt::format("to {}", purpose),
                           fmt::format("{} {}", program_call(), words));
        }
    };
    // A run that hangs or crashes can be replayed only up to its last event.
    bool const is_lost = result.verdict == RunVerdict::fail && result.ended_by_watch;
    bool const has_story = result.verdict == RunVerdict::fail && !is_lost;
    offer(is_lost, "see what came before",
          fmt::format("replay {} --log full --until {}", run,
                      std::max<std::uint64_t>(result.events, 1) - 1));
    offer(is_lost, "stop there in a debugger",
          fmt::format("replay {} --debug {}", run, result.events));
    offer(!is_lost, "see what happened", "replay " + what + " --log short");
    offer(has_story, "explain it", "explain " + what);
    offer(has_story, "see what each process believed",
          fmt::format("replay {} --state-at FAIL", what));
    offer(!is_lost, "see it in a browser", "report " + what);
    if (has_story && program_call() == call_in_checkout && result.system.empty()) {
        offers.command("to rank the functions that may cause it, after another build",
                       "./dev locate " + what);
    }
    offer(has_story, "shrink it", "shrink " + what);
    offer(true, "reproduce it", "replay " + run);
    return failure_text(result) + offers.finish();
}

}  // namespace brokersim
