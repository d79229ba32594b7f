// Puts the counts of probes, lines, rules, faults and planted bugs into words.
#include "reports/pages/coverage_sections.h"

#include "broker_core/base/probes.h"
#include "reports/pages/campaign_words.h"
#include "reports/terms/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace brokersim::reports {
namespace {

using Style = Piece::Style;

double as_seconds(std::int64_t ns) {
    return static_cast<double>(ns) / 1e9;
}

Curve curve_of(const Discovery& discovery, std::uint64_t runs, std::string name) {
    constexpr int steps = 40;
    constexpr double steps_per_halving = 4;
    Curve curve{"runs", std::move(name), {{0, static_cast<double>(discovery.certain)}}};
    for (int step = steps; step >= 0; --step) {
        double const share = std::exp2(-step / steps_per_halving);
        curve.points.push_back({share * static_cast<double>(runs), discovery.seen_with(share)});
    }
    return curve;
}

/// Whether a guided search still reached new lines in the second half of its time.
bool finds_lines_late(const Summary& summary) {
    const std::vector<DiscoveryPoint>& curve = summary.untested.curve;
    return !curve.empty() && curve.back().elapsed_ns > summary.manifest.budget_ns / 2;
}

Pieces outlook_of(const Summary& summary) {
    const Discovery& bugs = summary.bug_discovery;
    const Discovery& probes = summary.probe_discovery;
    if (!summary.sampled_all()) {
        return {{Style::bold, "Yes:"}, " this one ended before every scenario had a run."};
    }
    if (bugs.seen_once() == 0 && !summary.manifest.plays_broker()) {
        return {{Style::bold, "Unknown:"},
                " nothing measures how much of this system the runs reached."};
    }
    if (bugs.seen_once() + probes.seen_once() == 0 && !finds_lines_late(summary)) {
        return {{Style::bold, "Probably not:"},
                " the curve is flat, and nothing was seen only once."};
    }
    double const more = bugs.more_if_doubled() + probes.more_if_doubled();
    std::string text;
    for (const auto& [discovery, thing] : {std::pair{&bugs, "bug"}, {&probes, "situation"}}) {
        if (discovery->seen_once() > 0) {
            text += fmt::format(
                " {} showed in only one run, so twice the runs would find about {:.1f} more.",
                count_of(discovery->seen_once(), thing), discovery->more_if_doubled());
        }
    }
    if (finds_lines_late(summary)) {
        text += " The search still reached new lines of the broker in its second half.";
    }
    return {{Style::bold, more >= 1 ? "Probably:" : "Perhaps:"}, text};
}

/// A bound for the bugs that the campaign has missed; empty if its runs are no fair sample.
std::string bound_sentence(const Summary& summary) {
    std::uint64_t const sampled = summary.sampled.passed;
    if (summary.total.failed * 10 > summary.total.seeds) {
        return " Fix the bugs above first: a run that one bug fails rarely shows another.";
    }
    constexpr std::uint64_t rule_of_three = 3;
    if (!summary.sampled_all() || sampled < 2 * rule_of_three || !problems_of(summary).empty()) {
        return "";
    }
    return fmt::format(
        " With 95 % confidence, a bug that it missed fails fewer than 1 in {} of these scenarios.",
        count_of(sampled / rule_of_three, "run"));
}

void write_probes(Document& document, const Summary& summary) {
    std::size_t const missed = summary.probes_missed.size();
    document.paragraph(
        {fmt::format("The broker's code marks {} situations, its probes. The runs reached {}.{}",
                     broker::probe_count, broker::probe_count - missed,
                     missed > 0 ? " They never reached:" : "")});
    std::vector<Pieces> items;
    for (const std::string& probe : summary.probes_missed) {
        items.push_back(probe_pieces(summary, probe));
    }
    document.short_list(items);
}

void write_lines(Document& document, const Untested& untested) {
    std::size_t missed = 0;
    std::vector<Pieces> changed;
    for (const UntestedFunction& function : untested.changed_functions) {
        missed += function.lines.size();
        changed.push_back({{Style::code, text_of(function)}});
    }
    if (untested.changed > 0) {
        document.fact(
            "Changed code:",
            {missed == 0 ? fmt::format("runs reached all {} changed lines.", untested.changed)
                         : fmt::format("no run reached {} of {} changed lines.", missed,
                                       untested.changed)});
        document.short_list(changed);
    }
    document.paragraph({fmt::format(
        "The runs reached {} of {} lines at which the broker branches{}; {} functions were never "
        "entered.",
        untested.reached, untested.lines,
        untested.curve.empty() ? ""
                               : fmt::format(", the last new one after {:.1f} s",
                                             as_seconds(untested.curve.back().elapsed_ns)),
        std::ranges::count(untested.functions, false, &UntestedFunction::is_entered))});
    std::string unreached;
    for (const UntestedFunction& function : untested.functions) {
        unreached += text_of(function) + "\n";
    }
    document.begin_fold("Lines that no run reached");
    document.code("", unreached);
    document.end_fold();
}

void write_rules(Document& document, const Summary& summary) {
    std::vector<Pieces> never;
    Document::Rows rows;
    for (const CheckCount& check : summary.total.checks) {
        std::string const sentence = sentence_of_rule(check.id);
        rows.push_back({check.id, std::to_string(check.times),
                        sentence.empty() ? "A stage of the produce path ran." : sentence});
        if (check.times == 0) {
            never.push_back({{Style::code, check.id}, " " + rows.back().back()});
        }
    }
    document.paragraph({fmt::format("The runs made {} of {} kinds of check.",
                                    rows.size() - never.size(), rows.size())});
    if (!never.empty()) {
        document.begin_fold("Checks never made");
        document.list(never);
        document.end_fold();
    }
    document.begin_fold("How often each check was made");
    document.table({"check", "times", "meaning"}, rows);
    document.end_fold();
}

void write_faults(Document& document, const Summary& summary) {
    Document::Rows rows;
    std::uint64_t effective = 0;
    for (const auto& [kind, sums] : summary.sampled.faults) {
        effective += sums.elements.effective;
        rows.push_back({kind, std::to_string(sums.elements.scheduled),
                        std::to_string(sums.elements.effective), std::to_string(sums.seeds),
                        std::to_string(sums.seeds_effective)});
    }
    document.paragraph({fmt::format("{} of {} took effect.", count_of(effective, "fault"),
                                    count_of(rows.size(), "kind"))});
    document.begin_fold("Faults by kind");
    document.table({"fault", "planned", "took effect", "runs with it", "runs with an effect"},
                   rows);
    document.paragraph({"Not simulated: " + summary.not_simulated});
    document.end_fold();
}

void write_canaries(Document& document, const Summary& summary) {
    Document::Rows rows;
    std::size_t found = 0;
    for (const ChunkResult& canary : summary.canaries) {
        found += canary.expected > 0 ? 1U : 0U;
        rows.push_back(
            {canary.scenario, canary.mutant.empty() ? "must not pass" : canary.mutant,
             std::to_string(canary.seeds),
             canary.expected > 0 ? fmt::format("found in {}", canary.expected) : "NOT FOUND",
             fmt::to_string(fmt::join(summary.signatures_of(canary), " "))});
    }
    document.paragraph({fmt::format(
        "As a test of the checks, {} had to fail, most because a bug was planted; {} did.",
        count_of(rows.size(), "scenario"), found)});
    document.short_table({"scenario", "planted bug", "runs", "result", "signatures"}, rows);
}

}  // namespace

Pieces probe_pieces(const Summary& summary, const std::string& probe) {
    std::optional<broker::Probe> const known = broker::probe_named(probe);
    Pieces pieces{std::string{known ? broker::probe_meanings[static_cast<std::size_t>(*known)]
                                    : "a former probe"} +
                      " (",
                  {Style::code, probe}};
    if (auto const place = summary.probe_places.find(probe); place != summary.probe_places.end()) {
        pieces.insert(pieces.end(), {", ", {Style::code, place->second}});
    }
    pieces.emplace_back(")");
    return pieces;
}

void write_discovery(Document& document, const Summary& summary) {
    if (summary.total.seeds == 0) {
        return;
    }
    document.heading("Would a longer campaign find more?");
    Pieces outlook = outlook_of(summary);
    outlook.emplace_back(bound_sentence(summary));
    document.paragraph(outlook);
    if (summary.manifest.plays_broker()) {
        document.curve(curve_of(summary.probe_discovery, summary.total.seeds,
                                "situations of the broker reached"));
    }
    if (!summary.bugs.empty()) {
        document.curve(curve_of(summary.bug_discovery, summary.total.seeds, "bugs found"));
    }
    if (!summary.untested.curve.empty()) {
        Curve lines{"seconds", "lines of the broker reached", {{0, 0}}};
        for (const DiscoveryPoint& point : summary.untested.curve) {
            lines.points.push_back(
                {as_seconds(point.elapsed_ns), static_cast<double>(point.lines)});
        }
        if (double const end = as_seconds(summary.manifest.budget_ns);
            end > lines.points.back().x) {
            lines.points.push_back({end, lines.points.back().y});
        }
        document.curve(lines);
    }
}

void write_coverage(Document& document, const Summary& summary) {
    document.heading("What was tested, and what never was");
    if (summary.manifest.plays_broker()) {
        write_probes(document, summary);
    }
    if (!summary.total.checks.empty()) {
        write_rules(document, summary);
    }
    write_faults(document, summary);
}

void write_evidence(Document& document, const Summary& summary) {
    if (summary.untested.lines > 0) {
        write_lines(document, summary.untested);
    }
    if (!summary.canaries.empty()) {
        write_canaries(document, summary);
    }
    document.paragraph({fmt::format(
        "To check determinism, the campaign played {} of 64 runs twice, and found {}.",
        count_of(summary.rechecked, "chunk"), count_of(summary.differences.size(), "difference"))});
    std::vector<std::string> const caveats = caveats_of(summary);
    if (!caveats.empty()) {
        document.paragraph({"Limits of this campaign:"});
        document.list(caveats);
    }
}

}  // namespace brokersim::reports
