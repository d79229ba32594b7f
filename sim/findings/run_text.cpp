// Renders run results as text and JSON.
#include "sim/findings/run_text.h"

#include "broker_core/base/append_text.h"
#include "faults/fault_type.h"
#include "files/escape.h"
#include "files/installation.h"
#include "reports/check.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/headline.h"
#include "reports/judge/group_report.h"
#include "reports/results/groups.h"
#include "reports/terms/rules.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

std::string quoted_list(const std::vector<std::string>& items) {
    std::string text = "[";
    for (const std::string& item : items) {
        text += text.size() > 1 ? "," : "";
        text += json_quoted(item);
    }
    return text + "]";
}

std::string checks_json(const reports::CheckCounts& checks) {
    std::string rows;
    for (const reports::CheckCount& one : checks) {
        broker::append_text(rows, "{}\"{}\":{}", rows.empty() ? "" : ",", one.id, one.times);
    }
    return "{" + rows + "}";
}

/// A table of the probes of every incarnation. Probes that no broker reached are listed too,
/// because the absence of a line is no evidence.
void append_probes(std::string& text, const std::vector<NodeLife>& lives) {
    constexpr std::size_t columns_max = 10;
    std::vector<std::size_t> reached;
    std::vector<std::string> silent;
    for (std::size_t probe = 0; probe < broker::probe_count; ++probe) {
        bool const was = std::any_of(lives.begin(), lives.end(), [=](const NodeLife& life) {
            return life.probes.count(static_cast<broker::Probe>(probe)) > 0;
        });
        if (was) {
            reached.push_back(probe);
        } else {
            silent.emplace_back(broker::probe_names[probe]);
        }
    }
    for (std::size_t first = 0; first < lives.size(); first += columns_max) {
        const std::size_t last = std::min(first + columns_max, lives.size());
        broker::append_text(text, "{:<28}", "probes of node/incarnation");
        for (std::size_t i = first; i < last; ++i) {
            broker::append_text(text, " {:>7}",
                                fmt::format("n{}/{}", lives[i].node, lives[i].incarnation));
        }
        text += "\n";
        for (std::size_t const probe : reached) {
            broker::append_text(text, "  {:<26}", broker::probe_names[probe]);
            for (std::size_t i = first; i < last; ++i) {
                broker::append_text(text, " {:>7}",
                                    lives[i].probes.count(static_cast<broker::Probe>(probe)));
            }
            text += "\n";
        }
    }
    if (!silent.empty()) {
        text += reports::word_list("not reached", silent);
    }
}

std::string seconds(std::int64_t nanoseconds) {
    return fmt::format("{}.{:03} s", nanoseconds / 1'000'000'000, nanoseconds / 1'000'000 % 1'000);
}

std::string exhibit_text(const reports::Exhibit& exhibit, std::string indent) {
    reports::Document document{reports::Document::Text{std::move(indent)}};
    document.exhibit(exhibit);
    return document.finish();
}

std::string excuse_text(const std::vector<std::string>& excuses) {
    std::string text;
    for (const std::string& excuse : excuses) {
        broker::append_text(text, "  {}\n", excuse);
    }
    return text;
}

/// A line with the sentence of each rule, once.
std::string legend_text(const std::vector<std::string_view>& ids) {
    std::string text;
    for (auto id = ids.begin(); id != ids.end(); ++id) {
        std::string const sentence = reports::sentence_of_rule(*id);
        if (!sentence.empty() && std::find(ids.begin(), id, *id) == id) {
            broker::append_text(text, "  {} means: {}\n", *id, sentence);
        }
    }
    return text;
}

}  // namespace

std::string ack_gap_line(const RunResult& result, std::string_view indent) {
    const reports::AckGap& gap = result.ack_gap;
    return gap.partition.empty()
               ? ""
               : fmt::format("{}longest time without an acknowledgement: {}, in {} from {} on\n",
                             indent, seconds(gap.length_ns()), gap.partition, seconds(gap.from_ns));
}

std::vector<std::string> excuses_of(const RunResult& result, std::size_t outages_max) {
    std::vector<std::string> lines;
    for (const BudgetExcess& excess : result.excesses) {
        lines.push_back(fmt::format("BUDGET_EXCEEDED at {}: {}", seconds(excess.at.nanoseconds()),
                                    excess.text));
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
        broker::append_text(text, "  {:<16} {:<11} {:<12} {}{}{}\n", fault.id, name_of(fault.kind),
                            fault.target, fate_text(fault.fate),
                            fired ? " at " + seconds(since.nanoseconds()) : "",
                            since != fault.fired_at && effective
                                ? ", fired at " + seconds(fault.fired_at.nanoseconds())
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
    std::string faults;
    for (const FaultCount& count : result.fault_counts) {
        faults += fmt::format("{}\"{}\":[{},{}]", faults.empty() ? "" : ",", name_of(count.kind),
                              count.scheduled, count.effective);
    }
    std::vector<std::string> excesses;
    for (const BudgetExcess& excess : result.excesses) {
        excesses.push_back(excess.text);
    }
    std::string probes;
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        if (result.probe(static_cast<broker::Probe>(i)) > 0) {
            probes += fmt::format("{}{}", probes.empty() ? "" : ",", i);
        }
    }
    return fmt::format(
        "{{\"v\":1,\"type\":\"seed\",\"scenario\":{},\"scenario_hash\":\"{:016x}\","
        "\"source\":\"{}\",\"mutant\":{},\"seed\":\"{}\",\"verdict\":\"{}\",\"violated\":{},"
        "\"signature\":{},\"group\":{},\"trace_hash\":\"{:016x}\",\"events\":{},\"virtual_ns\":{},"
        "\"wall_ns\":{},\"attempts\":{},\"acked\":{},\"failed\":{},\"unknown\":{},\"unique\":{},"
        "\"lost\":{},\"lost_legally\":{},\"duplicated\":{},\"phantom\":{},\"asked\":{},"
        "\"never_sent\":{},\"budget_exceeded\":{},\"faults\":{{{}}},"
        "\"probes\":[{}],\"checks\":{},\"metrics\":{},\"symptoms\":{},\"resembles\":{},"
        "\"ack_gap_ns\":{}{}}}",
        json_quoted(result.scenario), scenario_hash, source_id().source,
        json_quoted(bug.empty() ? planted_mutant() : bug), seed_text(result.seed),
        name_of(result.verdict), quoted_list(result.violated), json_quoted(result.signature),
        json_quoted(reports::group_of(result.signature)), result.trace_hash, result.events,
        result.virtual_ns, result.wall_ns, sums.attempts, sums.acked, sums.failed,
        sums.indeterminate + sums.handed, sums.unique, sums.lost,
        result.judgement.count(reports::Code::lost_excused), sums.extra_illegal, sums.phantom,
        result.asked, result.never_sent, quoted_list(excesses), faults, probes,
        checks_json(result.check_counts()), metrics_json(result.metrics),
        quoted_list(result.symptom_names()), quoted_list(result.resemblances()),
        result.ack_gap.length_ns(),
        groups.empty() ? "" : ",\"consumer_groups\":" + reports::groups_json(groups));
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
    for (const std::string& reason : result.void_reasons) {
        broker::append_text(text, "  void: {}\n", reason);
    }
    for (const std::string& reason : result.inconclusive_reasons) {
        broker::append_text(text, "  inconclusive: {}\n", reason);
    }
    for (const Violation& violation : result.violations) {
        broker::append_text(text, "  {} at event {}, {}, n{}/{}: {}{}\n", violation.id,
                            violation.event, seconds(violation.time.nanoseconds()), violation.node,
                            violation.incarnation, violation.text,
                            violation.times > 1 ? fmt::format(" ({} times)", violation.times) : "");
        text += exhibit_text(violation.exhibit, "    ");
    }
    text += excuse_text(excuses_of(result, SIZE_MAX));
    if (result.stuck) {
        broker::append_text(text, "  STUCK {}: {}\n", result.stuck->id, result.stuck->text);
        text += exhibit_text(result.stuck->exhibit, "    ");
    }
    text += ack_gap_line(result, "  ");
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
    text += metrics_text(result.metrics);
    append_probes(text, result.lives);
    broker::append_text(text, "not simulated: {}\n", what_is_missing([&](FaultKind kind) {
                            return std::any_of(
                                result.fault_counts.begin(), result.fault_counts.end(),
                                [=](const FaultCount& one) { return one.kind == kind; });
                        }));
    return text;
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
    std::string rows;
    for (const auto& [kind, sums] : faults) {
        broker::append_text(rows, "{}\"{}\":[{},{},{},{},{}]", rows.empty() ? "" : ",", kind,
                            sums.elements.scheduled, sums.elements.fired, sums.elements.effective,
                            sums.seeds, sums.seeds_effective);
    }
    return fmt::format(
        "{{\"v\":1,\"type\":\"faults\",\"scenario\":{},\"seeds\":{},\"faults\":{{{}}}}}",
        json_quoted(scenario), seeds, rows);
}

std::string check_line(const std::string& scenario, std::uint64_t seeds,
                       const reports::CheckCounts& checks) {
    return fmt::format("{{\"v\":1,\"type\":\"checks\",\"scenario\":{},\"seeds\":{},\"checks\":{}}}",
                       json_quoted(scenario), seeds, checks_json(checks));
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
    return fmt::format("{{\"v\":1,\"type\":\"probes\",\"scenario\":{},\"seeds\":{},\"probes\":{}}}",
                       json_quoted(scenario), seeds, checks_json(probes));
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

namespace {

/// Lists the rarest probes that were reached only by the broker process that broke the first
/// rule: a bug often shows in code that no other broker ran.
std::string probes_alone(const RunResult& result) {
    if (result.violations.empty()) {
        return "";
    }
    const Violation& first = result.violations.front();
    auto const is_its_own = [&](const NodeLife& life) {
        return life.node == first.node && life.incarnation == first.incarnation;
    };
    std::vector<std::pair<std::uint64_t, std::size_t>> alone;  // count and probe
    for (std::size_t i = 0; i < broker::probe_count; ++i) {
        auto const probe = static_cast<broker::Probe>(i);
        std::uint64_t own = 0;
        std::uint64_t others = 0;
        for (const NodeLife& life : result.lives) {
            (is_its_own(life) ? own : others) += life.probes.count(probe);
        }
        if (own > 0 && others == 0) {
            alone.emplace_back(own, i);
        }
    }
    constexpr std::size_t listed_max = 8;
    std::ranges::sort(alone);
    std::string text;
    for (const auto& [count, i] : std::span{alone}.first(std::min(alone.size(), listed_max))) {
        broker::append_text(text, "  {} ({}): {}\n", broker::probe_names[i], count,
                            broker::probe_meanings[i]);
    }
    return text.empty()
               ? ""
               : fmt::format("only n{}/{} reached these probes{}:\n{}", first.node,
                             first.incarnation,
                             alone.size() > listed_max ? ", and more frequent ones" : "", text);
}

}  // namespace

std::string failure_story(const RunResult& result, const reports::Timeline& timeline) {
    return reports::explain_text(timeline, result.diagnosis) + probes_alone(result);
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
    std::string verdict{name_of(result.verdict)};
    std::transform(verdict.begin(), verdict.end(), verdict.begin(),
                   [](char c) { return static_cast<char>(c >= 'a' && c <= 'z' ? c - 32 : c); });
    std::string const took =
        result.wall_ns > 0 ? fmt::format("after {} ms ", result.wall_ns / 1'000'000) : "";
    broker::append_text(text, "{}  {}  seed {}   {}   {}(virtual {}, {} events)\n", verdict,
                        result.scenario, seed_text(result.seed),
                        result.violated.empty() ? "" : result.violated.front(), took,
                        seconds(result.virtual_ns), result.events);
    for (const std::string& reason : result.void_reasons) {
        broker::append_text(text, "  {}\n", reason);
    }
    for (const std::string& reason : result.inconclusive_reasons) {
        broker::append_text(text, "  {}\n", reason);
    }
    if (result.judged && result.verdict != RunVerdict::void_run) {
        broker::append_text(text, "  {}\n", headline_of(result));
        bool const is_about_brokers = result.verdict == RunVerdict::fail &&
                                      !result.diagnosis.group && result.judgement.anomalies.empty();
        for (const reports::GroupAccount& group : result.judgement.groups) {
            text += is_about_brokers ? "" : "  group " + reports::account_text(group) + "\n";
        }
    }
    if (result.verdict == RunVerdict::pass) {
        text += ack_gap_line(result, "  ");
    }
    text += excuse_text(excuses_of(result));
    constexpr std::size_t shown_max = 3;
    std::vector<std::string_view> rules;  // whose ids this text prints
    if (!result.violated.empty()) {
        rules.push_back(result.violated.front());
    }
    for (std::size_t i = 0; i < std::min(result.violations.size(), shown_max); ++i) {
        const Violation& violation = result.violations[i];
        broker::append_text(text, "  {} at event {}, {}: {}\n", violation.id, violation.event,
                            seconds(violation.time.nanoseconds()), violation.text);
        text += i == 0 ? exhibit_text(violation.exhibit, "    ") : "";
        rules.push_back(violation.id);
    }
    if (result.stuck) {
        broker::append_text(text, "  STUCK {}: {}\n", result.stuck->id, result.stuck->text);
        text += result.violations.empty() ? exhibit_text(result.stuck->exhibit, "    ") : "";
        rules.push_back(result.stuck->id);
    }
    if (!result.judgement.anomalies.empty()) {
        const reports::Finding& first = result.judgement.anomalies.front();
        std::size_t const same = result.judgement.count(first.code);
        broker::append_text(text, "  {} {}: {}{}\n", reports::code_name(first.code), same,
                            reports::in_words(first),
                            same > 1 ? fmt::format(" (and {} more)", same - 1) : "");
        rules.push_back(reports::code_name(first.code));
    }
    reports::Document cause{reports::Document::Text{"  "}};
    reports::write_cause(cause, result.diagnosis);
    text += cause.finish();
    text += legend_text(rules);
    if (!result.signature.empty()) {
        broker::append_text(text, "  signature {}\n", result.signature);
    }
    return text;
}

std::string failure_text(const RunResult& result) {
    return result.diagnosis.last_changes + verdict_text(result);
}

std::string closing_block(const RunResult& result, const std::string& path,
                          const std::string& bundle) {
    std::string const run = path.empty() ? shell_quoted(bundle) : typed_run(path, result.seed);
    std::string const what = bundle.empty() ? run : shell_quoted(bundle);
    std::string text = failure_text(result);
    auto const offer = [&](bool applies, std::string_view purpose, const std::string& words) {
        text += applies ? fmt::format("to {}:\n    {} {}\n", purpose, program_call(), words) : "";
    };
    // A run that hangs or crashes can be replayed only up to its last event.
    bool const is_lost = result.verdict == RunVerdict::fail && result.ended_by_watch;
    bool const has_story = result.verdict == RunVerdict::fail && !is_lost;
    offer(is_lost, "see what came before",
          fmt::format("replay {} --log full --until {}", run,
                      std::max<std::uint64_t>(result.events, 1) - 1));
    offer(is_lost, "stop there in a debugger",
          fmt::format("replay {} --break-at {}", run, result.events));
    offer(!is_lost, "see what happened", "replay " + what + " --log short");
    offer(has_story, "explain it", "explain " + what);
    offer(!is_lost, "see it in a browser", "report " + what);
    if (has_story && program_call() == call_in_checkout && result.system.empty()) {
        text += "to rank the functions that may cause it, after another build:\n    ./dev locate " +
                what + "\n";
    }
    offer(has_story, "shrink it", "shrink " + what);
    offer(true, "reproduce it", "replay " + run);
    return text;
}

}  // namespace brokersim
