// Renders a summary as GitHub annotations, and as the closing console output.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/installation.h"
#include "reports/pages/campaign_words.h"
#include "reports/pages/coverage_sections.h"
#include "reports/results/summary.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace brokersim::reports {
namespace {

constexpr std::size_t annotations_max = 10;  // GitHub shows no more of a kind per step
constexpr std::size_t blocks_max = 10;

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

std::string as_lines(const std::vector<std::string>& lines) {
    return lines.empty() ? "" : fmt::format("{}\n", fmt::join(lines, "\n"));
}

std::string bug_commands(const Summary& summary, const SummaryBug& bug, std::string_view folder) {
    const SeedResult& seed = bug.example();
    std::string const bundle = shell_quoted(fmt::format("{}/{}", folder, bundle_path(seed)));
    if (is_unseen(seed)) {
        return fmt::format("to reproduce it:\n    {} replay {}\n", program_call(), bundle);
    }
    std::string text;
    if (const std::string& shrunk = bug.findings.front().shrunk; !shrunk.empty()) {
        text = fmt::format("{} scenario that fails this way:\n    {} run {}\n",
                           bug.is_fully_shrunk() ? "the smallest" : "a partly shrunk",
                           program_call(), shell_quoted(fmt::format("{}/{}", folder, shrunk)));
    }
    return text + fmt::format(
                      "to explain it:\n    {0} explain {1}\nto shrink it:\n    {0} shrink {1}\n"
                      "to reproduce it:\n    {2}\n",
                      program_call(), bundle, repro_command(summary.manifest, seed));
}

std::string bug_block(const Summary& summary, const SummaryBug& bug, std::string_view folder) {
    const SummaryFinding& first = bug.findings.front();
    std::string text = fmt::format("\n{} {}: {}\n{}  ({}, {} seeds share it)\n", label_of(bug),
                                   bug.name(), count_of(bug.runs, "failing run"),
                                   failure_lines(first), name_of(first.state), first.row.seeds);
    for (const SummaryFinding& other : std::span{bug.findings}.subspan(1)) {
        broker::append_text(text, "probably the same bug: {}  ({}, {} seeds)\n",
                            title_of(other.row), name_of(other.state), other.row.seeds);
    }
    return fmt::format("{}to tolerate it, add to scenarios/known-findings.json:\n    {}\n{}", text,
                       known_entry(summary, bug), bug_commands(summary, bug, folder));
}

std::string bug_blocks(const Summary& summary, std::string_view folder) {
    std::string text;
    std::size_t shown = 0;
    for (const SummaryBug& bug : summary.bugs) {
        if (!bug.is_tolerated()) {
            text += ++shown <= blocks_max ? bug_block(summary, bug, folder) : "";
            continue;
        }
        for (const SummaryFinding& finding : bug.findings) {
            broker::append_text(text, "known  {}  {} seeds  {}\n", title_of(finding.row),
                                finding.row.seeds, finding.note);
        }
    }
    if (shown > blocks_max) {
        broker::append_text(text, "\n{} more bugs are in summary.md\n", shown - blocks_max);
    }
    return text;
}

std::string comparison_lines(const Comparison& comparison) {
    std::string text = fmt::format("compared with {}", stamp_words(comparison.previous));
    text += comparison.commits.empty()
                ? "\n"
                : fmt::format(", {} earlier\n", count_of(comparison.commits.size(), "commit"));
    for (const BugRecord& absent : comparison.absent) {
        broker::append_text(text, "no longer seen: {}. {}\n", absent.marks.name,
                            absence_sentence(absent));
    }
    for (const LessReached& less : comparison.less_reached) {
        broker::append_text(text, "reached less: {}, in {} instead of about {:.0f}\n", less.probe,
                            count_of(less.runs, "run"), less.expected);
    }
    return text;
}

}  // namespace

std::string pin_text(const PinResult& pin) {
    return fmt::format("pinned failure {}: {}", pin.path, pin.text);
}

std::string annotations(const Summary& summary) {
    std::vector<std::string> errors;
    for (const SummaryBug& bug : summary.bugs) {
        if (bug.is_tolerated()) {
            continue;
        }
        const SeedResult& seed = bug.example();
        auto const file = summary.scenario_files.find(seed.scenario_hash);
        errors.push_back(annotation(
            file == summary.scenario_files.end() ? "" : file->second, seed.signature,
            fmt::format("{} {}, in {} seeds. {}\n{}\nto tolerate it: {}", label_of(bug), bug.name(),
                        bug.runs, seed.summary, repro_command(summary.manifest, seed),
                        known_entry(summary, bug))));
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

std::string closing_text(const Summary& summary, std::string_view folder) {
    std::string text =
        summary.seeds == 0 && !summary.canaries.empty()
            ? "only canaries ran"
            : fmt::format("{} seeds in {} chunks: {} pass, {} fail, {} void, {} inconclusive",
                          summary.seeds, summary.chunks, summary.passed, summary.failed,
                          summary.voided, summary.inconclusive);
    broker::append_text(text, "; {} chunks ran twice, {} differences\n", summary.rechecked,
                        summary.differences.size());
    text += untested_lines(summary.untested);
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
    text += as_lines(caveats_of(summary)) + bug_blocks(summary, folder) +
            as_lines(unseen_known_of(summary));
    text += summary.comparison ? comparison_lines(*summary.comparison) : "";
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
    return fmt::format("{}{}: {}\n", text, summary.is_red() ? "red" : "green",
                       verdict_sentence(summary));
}

}  // namespace brokersim::reports
