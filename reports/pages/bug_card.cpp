// The lines of a card, in the order of a reader's questions: what broke, since when, what to type.
#include "reports/pages/bug_card.h"

#include "files/escape.h"
#include "files/installation.h"
#include "reports/pages/campaign_words.h"
#include "reports/terms/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <functional>

namespace brokersim::reports {
namespace {

using Style = Piece::Style;

std::string capitalised(std::string text) {
    if (text.size() > 1 && std::isdigit(static_cast<unsigned char>(text[1])) == 0) {  // not "n2"
        text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
    }
    return text;
}

void write_harm(Document& document, const SummaryBug& bug) {
    const SeedResult& example = bug.example();
    std::string const rule = example.violated.empty() ? "" : example.violated.front();
    std::string const runs = count_of(bug.runs, "failing run");
    if (!bug.worst) {
        document.fact("Clients:", {"no message was lost or duplicated."});
    } else {
        const SeedResult& worst = *bug.worst;
        bool const has_loss = worst.lost + worst.duplicated > 0;
        document.fact(
            "Clients:",
            {has_loss ? fmt::format("harmed in {} of {}; in ", bug.harmful_runs, runs)
                      : fmt::format("no message was lost or duplicated, but {} of {} broke "
                                    "another guarantee; in ",
                                    bug.harmful_runs, runs),
             {Style::link, has_loss ? "the worst" : "one", bundle_path(worst) + "/report.html"},
             fmt::format(", {}.", worst.damage)});
    }
    if (std::string const sentence = sentence_of_rule(rule); !sentence.empty()) {
        // The sentence of a numbered rule is a promise; that of a code is its breach.
        bool const is_promise = rule.size() > 1 && std::isdigit(rule[1]) != 0;
        document.fact(is_promise ? "Broken promise:" : "Failure:",
                      {fmt::format("{} (rule {})", sentence, rule)});
    }
    if (!example.mechanism.empty()) {  // else the title is this text
        std::string_view text = example.summary;
        text.remove_prefix(text.starts_with(rule + ": ") ? rule.size() + 2 : 0);
        document.fact("In one run:", {fmt::format("{}.", text)});
    }
}

void write_frequency(Document& document, const Summary& summary, const SummaryBug& bug) {
    std::string const scenario = bug.example().scenario;
    const BugRate& rate = bug.record.rates.at(scenario);
    document.fact("How often:",
                  {fmt::format("{} of {} failed; {} of the {} of the scenario ", bug.runs,
                               count_of(summary.total.seeds, "run"), rate.failed, rate.runs),
                   {Style::code, scenario},
                   "."});
}

std::string since_sentence(const Summary& summary, const SummaryBug& bug) {
    const BugRecord& record = bug.record;
    if (bug.age == SummaryBug::Age::unknown) {
        return "unknown, as no previous campaign was given (--previous).";
    }
    if (bug.age == SummaryBug::Age::ongoing) {
        return fmt::format("first seen with {}{}.", stamp_words(record.first_seen),
                           record.not_seen_in
                               ? "; not seen with " + stamp_words(*record.not_seen_in)
                               : ", the first campaign that was compared");
    }
    std::size_t const commits = summary.comparison->commits.size();
    std::string const before = fmt::format("The previous campaign ({}) did not see it",
                                           stamp_words(summary.comparison->previous));
    if (chance_of_coincidence(record.rates) >= coincidence_max) {
        return fmt::format("this campaign. {}, but the bug is so rare that it may be older.",
                           before);
    }
    std::string const suspects =
        commits == 0 ? ""
        : commits == 1
            ? " Suspect the one commit since then: " + summary.comparison->commits.front() + "."
            : fmt::format(" Suspect the {} commits since then.", commits);
    return fmt::format(
        "this campaign. {}; at today's rate, about {:.0f} of its runs would have failed.{}{}",
        before, failures_expected(record.rates), suspects,
        summary.manifest.dirty ? " The local changes may be the cause, too." : "");
}

/// A more frequent bug that also shows in runs of this one; nullptr if there is none.
const SummaryBug* related_bug(const Summary& summary, const SummaryBug& bug) {
    auto const found = std::ranges::find_if(summary.bugs, [&](const SummaryBug& other) {
        return other.runs > bug.runs && std::ranges::count(bug.shown_beside, other.name()) > 0;
    });
    return found == summary.bugs.end() ? nullptr : &*found;
}

/// The command that lets git find the commit; empty without two commits to search between.
std::string bisect_command(const Summary& summary, const SummaryBug& bug) {
    const BugRecord& record = bug.record;
    if (!record.not_seen_in || record.not_seen_in->commit.empty() ||
        record.first_seen.commit.empty() ||
        record.not_seen_in->commit == record.first_seen.commit ||
        program_call() != call_in_checkout) {
        return "";
    }
    return fmt::format("git bisect start {} {} && git bisect run {} --bisect",
                       shell_quoted(summary.manifest.commit),
                       shell_quoted(record.not_seen_in->commit),
                       replay_command(summary.manifest, bug.example()));
}

void write_smallest(Document& document, const SummaryBug& bug) {
    constexpr std::ptrdiff_t open_lines_max = 25;
    if (bug.smallest.empty()) {
        return;
    }
    auto const finding = std::ranges::find_if(
        bug.findings, [](const SummaryFinding& one) { return !one.shrunk.empty(); });
    document.fact(bug.is_fully_shrunk() ? "Smallest scenario" : "Smaller scenario",
                  {bug.is_fully_shrunk()
                       ? "that the shrinker found to fail this way: "
                       : "that fails this way. Shrinking did not finish, so it may need less: ",
                   {Style::link, "shrunk.json", finding->shrunk}});
    std::ptrdiff_t const lines = std::ranges::count(bug.smallest, '\n');
    if (lines > open_lines_max) {
        document.begin_fold(fmt::format("Its {} lines", lines));
    }
    document.code("json", bug.smallest);
    if (lines > open_lines_max) {
        document.end_fold();
    }
}

void write_signatures(Document& document, const SummaryBug& bug) {
    document.begin_fold(
        fmt::format("The {} in which it failed", count_of(bug.findings.size(), "way")));
    document.paragraph(
        {"Each has a signature: the broken rule, its cause, and the kind of fault that it needs."});
    std::vector<Pieces> items;
    for (const SummaryFinding& finding : bug.findings) {
        Pieces& item = items.emplace_back(Pieces{{Style::code, finding.title()},
                                                 ": " + count_of(finding.failures.size(), "run")});
        const SeedResult& seed = finding.example();
        item.emplace_back(", such as ");
        item.emplace_back(Style::link, fmt::format("{} {:#x}", seed.scenario, seed.seed),
                          bundle_path(seed) + (is_unseen(seed) ? "/repro.json" : "/report.html"));
    }
    document.list(items);
    document.end_fold();
}

void write_body(Document& document, const Summary& summary, const SummaryBug& bug) {
    write_harm(document, bug);
    write_frequency(document, summary, bug);
    document.fact("Since:", {since_sentence(summary, bug)});
    if (const SummaryBug* const related = related_bug(summary, bug)) {
        document.fact("Perhaps the same bug as:",
                      {capitalised(related->record.title) + ". Some runs show both."});
    }
    if (const std::string& note = bug.findings.front().note; !note.empty()) {
        document.fact(bug.is_tolerated() ? "Tolerated:" : "Was tolerated:", {note});
    }
    const SeedResult& example = bug.example();
    document.fact("To reproduce it", {"and get its explanation:"});
    document.code("sh", repro_command(summary.manifest, example));
    if (!is_unseen(example)) {
        document.paragraph(
            {{Style::link, "See the picture of this run", bundle_path(example) + "/report.html"}});
    }
    write_smallest(document, bug);
    if (std::string const bisect = bisect_command(summary, bug); !bisect.empty()) {
        document.begin_fold("Find the commit");
        document.code("sh", bisect);
        document.end_fold();
    }
    if (!bug.is_tolerated()) {
        document.begin_fold("Keep campaigns green until it is fixed");
        document.paragraph(
            {"Add this to the list in ", {Style::code, "scenarios/known-findings.json"}, ":"});
        document.code("json", known_entry(summary, bug));
        document.end_fold();
    }
    write_signatures(document, bug);
}

/// The lanes, verdict and cause of a finding, ending with its signature and without a newline.
std::string failure_lines(const SummaryFinding& finding) {
    std::string const signature = "  signature " + finding.signature;
    if (finding.failure.ends_with(signature + "\n")) {
        return finding.failure.substr(0, finding.failure.size() - 1);
    }
    const SeedResult& seed = finding.example();
    return fmt::format("FAIL  {}  seed {:#x}   {}   ({} events)\n  {}\n{}", seed.scenario,
                       seed.seed, seed.violated.empty() ? "" : seed.violated.front(), seed.events,
                       seed.summary, signature);
}

std::string ticket_key(std::string name) {
    std::ranges::replace_if(
        name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_' && c != '.'; }, '_');
    constexpr std::size_t length_max = 100;
    return name.substr(0, length_max);
}

Ticket ticket_of(const BugRecord& record, const char* state,
                 const std::function<void(Document&)>& write) {
    constexpr std::size_t bytes_max = 60'000;  // GitHub takes 65,536 characters
    Document document{Document::Markdown{bytes_max}};
    document.title(Document::Tone::bad, "brokersim", capitalised(record.title));
    write(document);
    std::string const key = ticket_key(record.marks.name);
    return {key + ".md",
            fmt::format("{}{}: {} -->\n{}", ticket_mark, key, state, document.finish())};
}

}  // namespace

void write_card(Document& document, const Summary& summary, const SummaryBug& bug) {
    document.begin_card(bug.is_tolerated() ? Document::Tone::neutral : Document::Tone::bad,
                        capitalised(label_of(bug)), capitalised(bug.record.title));
    write_body(document, summary, bug);
    document.end_card();
}

void write_block(Document& document, const Summary& summary, const SummaryBug& bug,
                 std::string_view folder) {
    const SummaryFinding& first = bug.findings.front();
    document.paragraph(
        {fmt::format("\n{} {}: {}\n{}  ({}, {} seeds share it)", label_of(bug), bug.name(),
                     count_of(bug.runs, "failing run"), failure_lines(first), name_of(first.state),
                     first.failures.size())});
    for (const SummaryFinding& other : std::span{bug.findings}.subspan(1)) {
        document.paragraph({fmt::format("probably the same bug: {}  ({}, {} seeds)", other.title(),
                                        name_of(other.state), other.failures.size())});
    }
    document.command("to tolerate it, add to scenarios/known-findings.json",
                     known_entry(summary, bug));
    auto const call = [&](std::string_view verb, std::string_view path) {
        return fmt::format("{} {} {}", program_call(), verb,
                           shell_quoted(fmt::format("{}/{}", folder, path)));
    };
    const SeedResult& seed = first.example();
    if (is_unseen(seed)) {
        return document.command("to reproduce it", call("replay", bundle_path(seed)));
    }
    if (!first.shrunk.empty()) {
        document.command(bug.is_fully_shrunk() ? "the smallest scenario that fails this way"
                                               : "a partly shrunk scenario that fails this way",
                         call("run", first.shrunk));
    }
    document.command("to explain it", call("explain", bundle_path(seed)));
    document.command("to shrink it", call("shrink", bundle_path(seed)));
    document.command("to reproduce it", repro_command(summary.manifest, seed));
}

std::vector<Ticket> tickets_of(const Summary& summary) {
    std::string const stamp = stamp_words(summary.stamp());
    std::vector<Ticket> tickets;
    for (const SummaryBug& bug : summary.bugs) {
        if (!bug.is_tolerated()) {
            tickets.push_back(ticket_of(bug.record, "seen", [&](Document& document) {
                document.paragraph({fmt::format("Last seen with {}.", stamp)});
                write_body(document, summary, bug);
            }));
        }
    }
    for (const BugRecord& absent :
         summary.comparison ? summary.comparison->absent : std::vector<BugRecord>{}) {
        if (chance_of_coincidence(absent.rates) < coincidence_max) {
            tickets.push_back(ticket_of(absent, "gone", [&](Document& document) {
                document.paragraph(
                    {fmt::format("Not seen with {}. {}", stamp, absence_sentence(absent))});
            }));
        }
    }
    return tickets;
}

}  // namespace brokersim::reports
