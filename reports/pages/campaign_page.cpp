// The page from top to bottom: verdict, bugs, changes, discovery, coverage, scenarios.
#include "reports/pages/campaign_page.h"

#include "reports/document/document.h"
#include "reports/pages/bug_card.h"
#include "reports/pages/campaign_words.h"
#include "reports/pages/coverage_sections.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace brokersim::reports {
namespace {

using Style = Piece::Style;

/// The first items, and one that counts the others.
std::vector<Pieces> first_of(std::vector<Pieces> items) {
    constexpr std::size_t shown_max = 50;
    if (std::size_t const count = items.size(); count > shown_max) {
        items.resize(shown_max);
        items.push_back({fmt::format("{} more are in summary.json", count - shown_max)});
    }
    return items;
}

std::vector<Pieces> problem_items(const Summary& summary) {
    std::vector<Pieces> items;
    for (const Problem& problem : problems_of(summary)) {
        items.push_back({{Style::bold, problem.name}, ": " + problem.text});
    }
    return items;
}

void write_bugs(Document& document, const Summary& summary) {
    constexpr std::size_t cards_max = 50;
    for (const SummaryBug& bug :
         std::span{summary.bugs}.first(std::min(summary.bugs.size(), cards_max))) {
        write_card(document, summary, bug);
    }
    if (summary.bugs.size() > cards_max) {
        document.paragraph(
            {fmt::format("{} more bugs are in summary.json.", summary.bugs.size() - cards_max)});
    }
}

/// For a console, a tolerated bug gets a line for each of its findings.
void write_blocks(Document& document, const Summary& summary, std::string_view folder) {
    constexpr std::size_t blocks_max = 10;
    std::size_t red = 0;
    for (const SummaryBug& bug : summary.bugs) {
        if (bug.is_tolerated()) {
            for (const SummaryFinding& finding : bug.findings) {
                document.paragraph({fmt::format("known  {}  {} seeds  {}", finding.title(),
                                                finding.failures.size(), finding.note)});
            }
        } else if (++red <= blocks_max) {
            write_block(document, summary, bug, folder);
        }
    }
    if (red > blocks_max) {
        document.paragraph({fmt::format("\n{} more bugs are in summary.md", red - blocks_max)});
    }
}

void write_commits(Document& document, const Summary& summary) {
    const Comparison& comparison = *summary.comparison;
    std::string const previous =
        fmt::format("The previous campaign ran {}", stamp_words(comparison.previous));
    if (comparison.commits.empty()) {
        bool const is_same = !summary.manifest.commit.empty() &&
                             summary.manifest.commit == comparison.previous.commit;
        document.paragraph({previous + (is_same ? ", the same commit." : ".")});
        return;
    }
    document.paragraph(
        {fmt::format("{}. {} since:", previous, count_of(comparison.commits.size(), "commit"))});
    std::vector<Pieces> items;
    for (const std::string& commit : comparison.commits) {
        std::size_t const blank = std::min(commit.find(' '), commit.size());
        items.push_back({{Style::code, commit.substr(0, blank)}, commit.substr(blank)});
    }
    document.list(first_of(std::move(items)));
}

/// The known findings that did not occur, and the comparison with the previous campaign.
void write_changes(Document& document, const Summary& summary) {
    for (const std::string& line : unseen_known_of(summary)) {
        document.paragraph({line});
    }
    if (!summary.comparison) {
        return;
    }
    const Comparison& comparison = *summary.comparison;
    document.heading("Since the previous campaign");
    write_commits(document, summary);
    for (const BugRecord& absent : comparison.absent) {
        document.paragraph({{Style::bold, "No longer seen:"},
                            fmt::format(" {}. {}", absent.title, absence_sentence(absent))});
    }
    std::vector<Pieces> less;
    for (const LessReached& probe : comparison.less_reached) {
        less.push_back(probe_pieces(summary, probe.probe));
        less.back().emplace_back(fmt::format(": {} instead of about {:.0f}",
                                             count_of(probe.runs, "run"), probe.expected));
    }
    for (const std::string& function : comparison.no_longer_entered) {
        less.push_back({{Style::code, function}});
    }
    document.paragraph({less.empty() ? "The runs reach nothing markedly less often than before."
                                     : "The runs reach this less than half as often as before:"});
    document.list(first_of(std::move(less)));
}

void write_scenarios(Document& document, const Summary& summary) {
    constexpr double nanoseconds_per_hour = 3.6e12;
    const ChunkResult& total = summary.total;
    document.heading("Scenarios");
    document.paragraph({fmt::format(
        "A run is one scenario with one seed. Of {}, {} passed and {} failed; {} proved nothing "
        "({} void, {} inconclusive). They simulated {:.1f} hours, with {}.",
        count_of(total.seeds, "run"), total.passed, total.failed, total.voided + total.inconclusive,
        total.voided, total.inconclusive,
        static_cast<double>(total.virtual_ns) / nanoseconds_per_hour,
        count_of(static_cast<std::uint64_t>(total.acked), "acknowledged message"))});
    std::vector<std::pair<std::string, ChunkResult>> sorted{std::from_range, summary.scenarios};
    std::ranges::stable_sort(sorted, std::greater{}, [](const auto& one) {
        return std::pair{one.second.failed, one.second.seeds};
    });
    Document::Rows rows;
    for (const auto& [name, sums] : sorted) {
        rows.push_back({name, std::to_string(sums.seeds), std::to_string(sums.failed)});
    }
    document.short_table({"scenario", "runs", "failed"}, rows);
    document.paragraph({"Campaign seed ",
                        {Style::code, fmt::format("{:#x}", summary.manifest.campaign_seed)},
                        ", hash of the sources ",
                        {Style::code, summary.manifest.source},
                        "."});
}

std::string written(Document document, const Summary& summary) {
    bool const is_red = summary.is_red();
    document.title(is_red ? Document::Tone::bad : Document::Tone::good, is_red ? "Red" : "Green",
                   verdict_sentence(summary));
    document.list(first_of(problem_items(summary)));
    write_bugs(document, summary);
    write_changes(document, summary);
    write_discovery(document, summary);
    write_coverage(document, summary);
    write_evidence(document, summary);
    write_scenarios(document, summary);
    return document.finish();
}

}  // namespace

std::string campaign_page(const Summary& summary, const std::string& link_base) {
    return written(Document{Document::Html{link_base}}, summary);
}

std::string summary_markdown(const Summary& summary) {
    constexpr std::size_t bytes_max = 900'000;  // GitHub rejects a step summary above 1024 KiB
    return written(Document{Document::Markdown{bytes_max}}, summary);
}

std::string closing_text(const Summary& summary, std::string_view folder) {
    Document document{Document::Text{.shows_folds = false}};
    const ChunkResult& total = summary.total;
    document.paragraph(
        {total.seeds == 0 && !summary.canaries.empty()
             ? "only canaries ran"
             : fmt::format("{} seeds in {} chunks: {} pass, {} fail, {} void, {} inconclusive",
                           total.seeds, summary.chunks, total.passed, total.failed, total.voided,
                           total.inconclusive)});
    // Report unused checks only from this many seeds on, since fewer seeds may miss some by chance.
    constexpr std::uint64_t seeds_for_checks = 50;
    std::vector<std::string> const never = never_made(total.checks);
    if (total.seeds >= seeds_for_checks && !never.empty()) {
        document.paragraph({fmt::format("checks never made: {}", fmt::join(never, " "))});
    }
    write_evidence(document, summary);
    write_blocks(document, summary, folder);
    write_changes(document, summary);
    if (std::vector<Pieces> const problems = problem_items(summary); !problems.empty()) {
        document.paragraph({"Problems:"});
        document.list(problems);
    }
    document.fact(summary.is_red() ? "red:" : "green:", {verdict_sentence(summary)});
    return document.finish();
}

}  // namespace brokersim::reports
