// The verdict of a campaign, and its caveats.
#include "reports/pages/campaign_words.h"

#include "files/installation.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace brokersim::reports {
namespace {

std::string processor_time(std::int64_t cpu_ns) {
    double const seconds = static_cast<double>(cpu_ns) / 1e9;
    return seconds < 100    ? fmt::format("{:.0f} processor seconds", seconds)
           : seconds < 6000 ? fmt::format("{:.0f} processor minutes", seconds / 60)
                            : fmt::format("{:.1f} processor hours", seconds / 3600);
}

/// "1 new bug and 2 ongoing bugs", of those that are tolerated or those that are not.
std::string bug_counts(const Summary& summary, bool are_tolerated) {
    std::vector<std::pair<std::string, std::uint64_t>> counts;
    for (const SummaryBug& bug : summary.bugs) {
        if (bug.is_tolerated() != are_tolerated) {
            continue;
        }
        std::string const label = label_of(bug);
        auto count = std::ranges::find(counts, label, [](const auto& one) { return one.first; });
        count = count == counts.end() ? counts.insert(count, {label, 0}) : count;
        ++count->second;
    }
    std::vector<std::string> parts;
    for (const auto& [label, count] : counts) {
        parts.push_back(count_of(count, label));
    }
    return fmt::to_string(fmt::join(parts, " and "));
}

void add_unplayed(const Summary& summary, std::vector<std::string>& lines) {
    const Manifest& manifest = summary.manifest;
    bool const has_planted_bug = std::ranges::any_of(
        summary.canaries, [](const ChunkResult& canary) { return !canary.mutant.empty(); });
    if (!has_planted_bug && summary.red_bugs() == 0 && manifest.plays_broker()) {
        lines.emplace_back("no planted bug ran, so a pass proves little");
    }
    if (manifest.not_built > 0) {
        lines.push_back(fmt::format(
            "{} scenarios did not run: their planted bugs were not built{}", manifest.not_built,
            installed_files().empty() ? "; --all-canaries builds them" : ""));
    }
    if (std::vector<std::string> const names = summary.without_seeds(); !names.empty()) {
        lines.push_back(
            fmt::format("these results hold no seed of {} of the {} scenarios, such as {}",
                        names.size(), manifest.scenarios.size(), names.front()));
    }
    for (const CampaignScenario& scenario : manifest.scenarios) {
        auto const played = summary.scenarios.find(scenario.name);
        if (played != summary.scenarios.end() &&
            played->second.listed < scenario.listed_seeds.size()) {
            lines.push_back(fmt::format("these results hold {} of the {} seeds that {} lists",
                                        played->second.listed, scenario.listed_seeds.size(),
                                        scenario.name));
        }
    }
}

}  // namespace

std::string count_of(std::uint64_t count, std::string_view thing) {
    std::string digits = std::to_string(count);
    for (auto comma = std::ssize(digits) - 3; comma > 0; comma -= 3) {
        digits.insert(digits.begin() + comma, ',');
    }
    return fmt::format("{} {}{}", digits, thing, count == 1 ? "" : "s");
}

std::string stamp_words(const CampaignStamp& stamp) {
    return fmt::format(
        "{}{}{}",
        stamp.commit.empty() ? "an unknown commit" : "commit " + stamp.commit.substr(0, 8),
        stamp.began.empty() ? "" : " on ", stamp.began.substr(0, stamp.began.find('T')));
}

std::string verdict_sentence(const Summary& summary) {
    std::string const red = bug_counts(summary, false);
    std::string const tolerated = bug_counts(summary, true);
    std::string text = fmt::format(
        "{} in {} of {}{} ({})",
        !red.empty()        ? red
        : tolerated.empty() ? "no bug"
                            : "no new bug",
        count_of(summary.total.seeds, "run"), stamp_words(summary.stamp()),
        summary.manifest.dirty ? ", with local changes" : "", processor_time(summary.cpu_ns));
    text += tolerated.empty() ? "" : ", besides " + tolerated;
    if (std::vector<Problem> const problems = problems_of(summary);
        red.empty() && !problems.empty()) {
        text += std::ranges::contains(problems, Problem::Kind::incomplete, &Problem::kind)
                    ? ", but the campaign is incomplete"
                    : ", but the campaign has a problem";
    }
    return text + ".";
}

std::string label_of(const SummaryBug& bug) {
    switch (bug.state()) {
        case SummaryFinding::State::known:
            return "known bug";
        case SummaryFinding::State::expired:
            return "overdue bug";
        case SummaryFinding::State::fresh:
            break;
    }
    return bug.age == SummaryBug::Age::unknown ? "bug" : fmt::format("{} bug", name_of(bug.age));
}

std::string absence_sentence(const BugRecord& absent) {
    double const expected = failures_expected(absent.rates);
    return chance_of_coincidence(absent.rates) < coincidence_max
               ? fmt::format(
                     "It is probably fixed: at its former rate, about {:.0f} runs would have "
                     "failed since.",
                     expected)
               : fmt::format(
                     "That proves little: at its former rate, only about {:.1f} runs would have "
                     "failed since.",
                     expected);
}

std::string known_entry(const Summary& summary, const SummaryBug& bug) {
    return known_entry(bug.record.marks, bug.usual_scenario(), summary.today);
}

std::vector<std::string> caveats_of(const Summary& summary) {
    std::vector<std::string> lines;
    if (!summary.manifest.note.empty()) {
        lines.push_back(summary.manifest.note);
    }
    if (summary.sampled.never_sent > 0) {
        lines.push_back(fmt::format(
            "runs ended before their producers got to {} of {} planned messages, which is no loss",
            summary.sampled.never_sent, summary.sampled.asked));
    }
    if (summary.total.lost_legally > 0) {
        lines.push_back(count_of(summary.total.lost_legally, "message") +
                        " lost legally: acks below all, or damage beyond the budget, excuse that");
    }
    add_unplayed(summary, lines);
    if (summary.torn > 0) {
        lines.push_back(fmt::format("{} torn lines were ignored", summary.torn));
    }
    for (const Trouble& trouble : summary.troubles) {
        lines.push_back(fmt::format("trouble of the machine: {} at seed {:#x} of {}", trouble.what,
                                    trouble.seed, trouble.scenario));
    }
    return lines;
}

std::vector<std::string> unseen_known_of(const Summary& summary) {
    std::vector<std::string> lines;
    for (const std::string& fixed : summary.looks_fixed) {
        lines.push_back("looks fixed, please close: " + fixed);
    }
    if (summary.fixed_in_any) {
        lines.emplace_back(
            "without a \"scenario\" in its entry, seeds that could not show a finding count, too");
    }
    for (const std::string& absent : summary.not_seen) {
        lines.push_back(fmt::format(
            "known, not seen in {} seeds: {} (only {} seeds would tell that it is fixed)",
            summary.total.seeds, absent, seeds_for_fixed));
    }
    return lines;
}

}  // namespace brokersim::reports
