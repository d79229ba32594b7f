// Renders a summary as Markdown, GitHub annotations, and closing console output.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/installation.h"
#include "reports/pages/untested_text.h"
#include "reports/results/summary.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>

namespace brokersim::reports {
namespace {

// GitHub rejects a step summary above 1024 KiB as a whole, and shows at most 10 annotations of a
// kind per step.
constexpr std::size_t markdown_max = 900'000;
constexpr std::size_t annotations_max = 10;
constexpr std::size_t blocks_max = 10;

std::string seeds_per_second(const Summary& summary) {
    if (summary.wall_ns <= 0) {
        return "-";
    }
    return fmt::format(
        "{:.0f}", static_cast<double>(summary.seeds) * 1e9 / static_cast<double>(summary.wall_ns));
}

std::string not_seen_text(const Summary& summary, const std::string& known) {
    return fmt::format(
        "known, not seen in {} seeds: {} (only {} seeds would tell that it is fixed)",
        summary.seeds, known, seeds_for_fixed);
}

/// Warns that a known finding may wrongly look fixed if its entry names no scenario; empty if all
/// entries in Summary::looks_fixed name one.
std::string fixed_in_any_text(const Summary& summary) {
    return summary.fixed_in_any
               ? "without a \"scenario\" in its entry, seeds that could not show a finding count, "
                 "too\n"
               : "";
}

/// A line that counts the scenarios whose planted bugs were not built; empty if there are none.
std::string not_built_text(const Manifest& manifest) {
    return manifest.not_built == 0
               ? ""
               : fmt::format("{} scenarios did not run: their planted bugs were not built{}\n",
                             manifest.not_built,
                             installed_files().empty() ? "; --all-canaries builds them" : "");
}

/// A line that counts the scenarios without any seed; empty if there are none.
std::string without_seeds_text(const Summary& summary) {
    std::vector<std::string> const names = summary.without_seeds();
    return names.empty()
               ? ""
               : fmt::format("these results hold no seed of {} of the {} scenarios, such as {}\n",
                             names.size(), summary.manifest.scenarios.size(), names.front());
}

/// A line for each scenario whose list of seeds was played only in part.
std::string unplayed_lists_text(const Summary& summary) {
    std::string text;
    for (const CampaignScenario& scenario : summary.manifest.scenarios) {
        auto const played = summary.scenarios.find(scenario.name);
        if (played != summary.scenarios.end() &&
            played->second.listed < scenario.listed_seeds.size()) {
            broker::append_text(text, "these results hold {} of the {} seeds that {} lists\n",
                                played->second.listed, scenario.listed_seeds.size(), scenario.name);
        }
    }
    return text;
}

/// A line that counts the messages that were never sent; empty if there are none.
std::string never_sent_text(const Summary& summary) {
    return summary.never_sent == 0
               ? ""
               : fmt::format("{} of {} messages were never sent: the runs ended first\n",
                             summary.never_sent, summary.asked);
}

/// A table of seeds per scenario. The counts vary widely in a time-limited campaign, since some
/// seeds cost a hundred times as much as others.
std::string scenario_table(const Summary& summary) {
    std::string table = "## Scenarios\n\n| scenario | seeds | failed |\n|---|--:|--:|\n";
    for (const auto& [name, counts] : summary.scenarios) {
        broker::append_text(table, "| {} | {} | {} |\n", escape_markdown(name), counts.seeds,
                            counts.failed);
    }
    return table + "\n";
}

std::string problems_markdown(std::span<const Problem> problems) {
    constexpr std::size_t shown_max = 50;
    std::string text;
    for (const Problem& problem : problems.first(std::min(problems.size(), shown_max))) {
        broker::append_text(text, "**{}**: {}\n\n", escape_markdown(problem.name),
                            escape_markdown(problem.text));
    }
    if (problems.size() > shown_max) {
        broker::append_text(text, "{} more problems are in summary.json\n\n",
                            problems.size() - shown_max);
    }
    return text;
}

/// Estimates how likely further seeds are to find something; empty if a scenario had no seed.
std::string estimate_markdown(const Summary& summary, std::span<const Problem> problems) {
    if (!summary.sampled_all()) {
        return "";
    }
    std::uint64_t const sampled = summary.passed - summary.searched.passed;
    if (summary.failed == 0 && summary.findings.empty() && sampled > 0 && problems.empty()) {
        return fmt::format(
            "Nothing failed: at 95 % the chance per seed is below {:.2g}, for this mix of "
            "scenarios.\n\n",
            1 - std::pow(0.05, 1 / static_cast<double>(sampled)));
    }
    if (summary.seeds == 0 || summary.findings.empty()) {
        return "";
    }
    // Good-Turing estimate: the share of unseen signatures is about the share of those seen once.
    auto const once = std::ranges::count_if(summary.findings, [](const SummaryFinding& one) {
        return one.row.seeds == 1 && !one.row.shares_signature;
    });
    return fmt::format(
        "Signatures seen once: {}; estimated share of seeds that would show an unseen one: "
        "{:.2g}\n\n",
        once, static_cast<double>(once) / static_cast<double>(summary.seeds));
}

/// One GitHub error annotation. file: empty if the error concerns no file.
std::string annotation(std::string_view file, std::string_view title, std::string_view text) {
    return fmt::format(
        "::error {}title={}::{}\n",
        file.empty() ? "" : fmt::format("file={},line=1,col=1,", escape_annotation(file, true)),
        escape_annotation(title, true), escape_annotation(text, false));
}

/// The lanes, verdict and cause of a finding, ending with its signature and without a newline.
std::string failure_lines(const SummaryFinding& finding) {
    std::string const signature = "  signature " + finding.row.signature;
    if (finding.failure.ends_with(signature + "\n")) {
        return finding.failure.substr(0, finding.failure.size() - 1);
    }
    const SeedResult& seed = finding.row.shortest.front();
    return fmt::format("FAIL  {}  seed {:#x}   {}   ({} events)\n  {}\n{}", seed.scenario,
                       seed.seed, seed.violated.empty() ? "" : seed.violated.front(), seed.events,
                       seed.summary, signature);
}

/// Caveats about planted bugs, scenarios and listed seeds that did not run.
std::string unplayed_text(const Summary& summary) {
    return (summary.has_planted_bugs() ? "" : "no planted bug ran, so a pass proves little\n") +
           not_built_text(summary.manifest) + without_seeds_text(summary) +
           unplayed_lists_text(summary);
}

/// Caveats about known findings, fault effects and probes that were expected but did not occur.
std::string unobserved_text(const Summary& summary) {
    std::string text;
    for (const std::string& fixed : summary.looks_fixed) {
        text += "looks fixed, please close: " + fixed + "\n";
    }
    text += fixed_in_any_text(summary);
    for (const std::string& absent : summary.not_seen) {
        text += not_seen_text(summary, absent) + "\n";
    }
    for (const std::string& weak : summary.weak_faults) {
        text += "proves little: " + weak + "\n";
    }
    for (const std::string& never : summary.never_reached) {
        text += "proves little: never reached " + never + "\n";
    }
    if (summary.never_searched) {
        broker::append_text(text, "proves little: {}\n", never_searched_text);
    }
    return text;
}

}  // namespace

std::string pin_text(const PinResult& pin) {
    return fmt::format("pinned failure {}: {}", pin.path, pin.text);
}

std::string summary_markdown(const Summary& summary) {
    std::vector<std::string> sections;
    std::string head = "# brokersim campaign\n\n";
    broker::append_text(head,
                        "{} seeds, {} passed, {} failed, {} void, {} inconclusive; {} new or "
                        "overdue signatures\n\n",
                        summary.seeds, summary.passed, summary.failed, summary.voided,
                        summary.inconclusive, summary.red());
    std::vector<Problem> const problems = problems_of(summary);
    head += problems_markdown(problems);
    broker::append_text(
        head, "{} seeds/s per worker; {:.1f} virtual hours; {} messages acknowledged\n\n",
        seeds_per_second(summary), static_cast<double>(summary.virtual_ns) / 3.6e12, summary.acked);
    if (summary.never_sent > 0) {
        head += never_sent_text(summary) + "\n";
    }
    if (!summary.manifest.note.empty()) {
        head += escape_markdown(summary.manifest.note) + "\n\n";
    }
    if (std::string const missing = without_seeds_text(summary); !missing.empty()) {
        head += escape_markdown(missing) + "\n\n";
    }
    head += estimate_markdown(summary, problems);
    broker::append_text(head, "campaign seed `{:#x}`, source `{}`, commit `{}`{}\n\n",
                        summary.manifest.campaign_seed, summary.manifest.source,
                        summary.manifest.commit,
                        summary.manifest.dirty ? " with local changes" : "");
    sections.push_back(std::move(head));
    for (const SummaryFinding& finding : summary.findings) {
        const SeedResult& shortest = finding.row.shortest.front();
        sections.push_back(fmt::format(
            "{} {}\n\n{}{}{}; {} seeds; scenario {}; {} events\n\n{}\n\n{}"
            "```sh\n{}\n```\n\n",
            finding.is_repeated ? "###" : "##", escape_markdown(title_of(finding.row)),
            name_of(finding.state),
            finding.note.empty() ? "" : ": " + escape_markdown(finding.note),
            finding.is_repeated ? ", probably the same bug as above" : "", finding.row.seeds,
            escape_markdown(shortest.scenario), shortest.events, escape_markdown(shortest.summary),
            finding.shrunk.empty()
                ? ""
                : fmt::format("smallest scenario: {}\n\n", escape_markdown(finding.shrunk)),
            clean_utf8(repro_command(summary.manifest, shortest))));
    }
    std::string tail = untested_markdown(summary.untested) + scenario_table(summary);
    tail += "## Canaries\n\n";
    if (!summary.has_planted_bugs()) {
        tail += "none ran, so a pass proves little\n\n";
    }
    for (const Canary& canary : summary.canaries) {
        broker::append_text(
            tail, "- {} ({}): found in {} of {} seeds{}\n", escape_markdown(canary.scenario),
            canary.mutant.empty() ? "must not pass" : escape_markdown(canary.mutant), canary.found,
            canary.seeds, canary.is_found() ? "" : " - **NOT FOUND**");
    }
    tail += summary.manifest.not_built > 0 ? "\n" + not_built_text(summary.manifest) : "";
    tail +=
        "\n## Faults\n\n| kind | planned | fired | effective | seeds | seeds effective |\n"
        "|---|--:|--:|--:|--:|--:|\n";
    for (const auto& [kind, sums] : summary.faults) {
        broker::append_text(tail, "| {} | {} | {} | {} | {} | {} |\n", escape_markdown(kind),
                            sums.elements.scheduled, sums.elements.fired, sums.elements.effective,
                            sums.seeds, sums.seeds_effective);
    }
    if (!summary.checks.empty()) {
        tail += "\n## Checks\n\n```\n" + check_table(summary.checks) + "```\n";
    }
    broker::append_text(tail, "\nchecked twice: {} chunks, {} differences; not simulated: {}\n",
                        summary.rechecked, summary.differences.size(), summary.not_simulated);
    for (const std::string& fixed : summary.looks_fixed) {
        tail += "\nlooks fixed, please close: " + escape_markdown(fixed) + "\n";
    }
    tail += fixed_in_any_text(summary);
    for (const std::string& absent : summary.not_seen) {
        tail += "\n" + escape_markdown(not_seen_text(summary, absent)) + "\n";
    }
    std::string text;
    std::size_t left_out = 0;
    for (const std::string& section : sections) {
        if (left_out > 0 || text.size() + section.size() + tail.size() + 200 > markdown_max) {
            ++left_out;
        } else {
            text += section;
        }
    }
    if (left_out > 0) {
        broker::append_text(text, "{} more signatures are in summary.json\n\n", left_out);
    }
    return text + (text.size() + tail.size() > markdown_max ? "" : tail);
}

std::string annotations(const Summary& summary) {
    std::vector<std::string> errors;
    for (const SummaryFinding& finding : summary.findings) {
        if (finding.state == SummaryFinding::State::known) {
            continue;
        }
        const SeedResult& seed = finding.row.shortest.front();
        auto const file = summary.scenario_files.find(seed.scenario_hash);
        errors.push_back(annotation(file == summary.scenario_files.end() ? "" : file->second,
                                    finding.row.signature,
                                    fmt::format("{} seeds. {}\n{}", finding.row.seeds, seed.summary,
                                                repro_command(summary.manifest, seed))));
    }
    for (const Problem& problem : problems_of(summary)) {
        // Pinned failures go first. Other problems go last, since many gaps could crowd out the
        // findings.
        errors.insert(problem.file.empty() ? errors.end() : errors.begin(),
                      annotation(problem.file, problem.name, problem.text));
    }
    std::size_t const shown = std::min(errors.size(), annotations_max);
    std::string text = fmt::to_string(fmt::join(std::span{errors}.first(shown), ""));
    if (errors.size() > shown) {
        broker::append_text(text, "{} more in the summary\n", errors.size() - shown);
    }
    return text;
}

std::string caveats_text(const Summary& summary) {
    return never_sent_text(summary) + unplayed_text(summary) + unobserved_text(summary);
}

std::string closing_text(const Summary& summary, std::string_view folder) {
    std::string text =
        summary.seeds == 0 && !summary.canaries.empty()
            ? "only canaries ran"
            : fmt::format("{} seeds in {} chunks: {} pass, {} fail, {} void, {} inconclusive",
                          summary.seeds, summary.chunks, summary.passed, summary.failed,
                          summary.voided, summary.inconclusive);
    broker::append_text(text, "; {} chunks ran twice, {} differences\n", summary.rechecked,
                        summary.differences.size());
    text += never_sent_text(summary) + untested_lines(summary.untested);
    if (!summary.manifest.note.empty()) {
        text += summary.manifest.note + "\n";
    }
    for (const PinResult& pin : summary.bad_pins) {
        text += pin_text(pin) + "\n";
    }
    for (const std::string& difference : summary.differences) {
        text += "NOT DETERMINISTIC  " + difference + "\n";
    }
    for (const Canary& canary : summary.canaries) {
        broker::append_text(
            text, "{} {:<36} {} {} seeds\n", canary.mutant.empty() ? "control" : "canary",
            canary.scenario,
            canary.is_found() ? fmt::format("found in {} of", canary.found) : "NOT FOUND in",
            canary.seeds);
        for (const std::string& signature : canary.signatures) {
            text += "  " + signature + "\n";
        }
    }
    text += unplayed_text(summary);
    if (summary.bugs() != summary.red()) {
        broker::append_text(text, "{} {} not known, probably of {} {}\n", summary.red(),
                            summary.red() == 1 ? "signature that is" : "signatures that are",
                            summary.bugs(), summary.bugs() == 1 ? "bug" : "bugs");
    }
    std::size_t shown = 0;
    for (const SummaryFinding& finding : summary.findings) {
        if (finding.state == SummaryFinding::State::known) {
            broker::append_text(text, "known  {}  {} seeds  {}\n", title_of(finding.row),
                                finding.row.seeds, finding.note);
            continue;
        }
        if (finding.is_repeated) {
            if (shown <= blocks_max) {
                broker::append_text(text, "probably the same bug: {}  ({}, {} seeds)\n",
                                    title_of(finding.row), name_of(finding.state),
                                    finding.row.seeds);
            }
            continue;
        }
        if (++shown > blocks_max) {
            continue;
        }
        const SeedResult& seed = finding.row.shortest.front();
        std::string const bundle = shell_quoted(fmt::format("{}/{}", folder, bundle_path(seed)));
        broker::append_text(text, "\n{}  ({}, {} seeds share it)\n", failure_lines(finding),
                            name_of(finding.state), finding.row.seeds);
        if (is_unseen(seed)) {
            broker::append_text(text, "to reproduce it:\n    {} replay {}\n", program_call(),
                                bundle);
            continue;
        }
        if (!finding.shrunk.empty()) {
            broker::append_text(text, "the smallest scenario that fails this way:\n    {} run {}\n",
                                program_call(),
                                shell_quoted(fmt::format("{}/{}", folder, finding.shrunk)));
        }
        broker::append_text(text,
                            "to explain it:\n    {0} explain {1}\nto shrink it:\n    {0} "
                            "shrink {1}\nto reproduce it:\n    {2}\n",
                            program_call(), bundle, repro_command(summary.manifest, seed));
    }
    if (shown > blocks_max) {
        broker::append_text(text, "\n{} more findings are in summary.md\n", shown - blocks_max);
    }
    text += unobserved_text(summary);
    // Report unused checks only from this many seeds on, since fewer seeds may miss some by chance.
    constexpr std::uint64_t seeds_for_checks = 50;
    std::vector<std::string> const never = never_made(summary.checks);
    if (summary.seeds >= seeds_for_checks && !never.empty()) {
        broker::append_text(text, "checks never made: {}\n", fmt::join(never, " "));
    }
    for (const Hole& hole : summary.holes) {
        broker::append_text(text, "missing: {}\n", hole_text(summary.manifest, hole));
    }
    for (const std::string& stopped : summary.stopped) {
        text += stopped + "\n";
    }
    for (const Trouble& trouble : summary.troubles) {
        broker::append_text(text, "trouble of the machine: {} at seed {:#x} of {}\n", trouble.what,
                            trouble.seed, trouble.scenario);
    }
    for (const std::string& refused : summary.refused) {
        text += "refused: " + refused + "\n";
    }
    if (summary.torn > 0) {
        broker::append_text(text, "{} torn lines were ignored\n", summary.torn);
    }
    return text;
}

}  // namespace brokersim::reports
