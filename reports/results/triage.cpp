// Gives each finding its bug and state, and then each bug its history.
#include "reports/results/triage.h"

#include "files/escape.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/groups.h"
#include "reports/results/merge.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <format>
#include <optional>
#include <ranges>
#include <sstream>
#include <tuple>

namespace brokersim::reports {
namespace {

/// date: "2027-03-31".
std::string two_weeks_after(std::string_view date) {
    std::chrono::sys_days day;
    std::istringstream{std::string{date}} >> std::chrono::parse("%F", day);
    return std::format("{:%F}", day + std::chrono::weeks{2});
}

std::string json_list(std::vector<std::string> names) {
    std::ranges::transform(names, names.begin(),
                           [](const std::string& name) { return json_quoted(name); });
    return fmt::format("[{}]", fmt::join(names, ", "));
}

using ListedBugs = std::span<const BugMarks* const>;

void put_first(SeedResult& failure, const std::string& symptom) {
    std::erase(failure.symptoms, symptom);
    failure.symptoms.insert(failure.symptoms.begin(), symptom);
}

bool begins_listed_bug(const std::string& symptom, ListedBugs listed) {
    return std::ranges::any_of(listed,
                               [&](const BugMarks* bug) { return bug->begins_with(symptom); });
}

bool is_listed_consequence(const std::string& symptom, ListedBugs listed) {
    return std::ranges::any_of(listed, [&](const BugMarks* bug) {
        return std::ranges::contains(bug->consequences, symptom);
    });
}

void give_to_listed_bug(SeedResult& failure, ListedBugs listed) {
    if (begins_listed_bug(failure.symptoms.front(), listed)) {
        return;
    }
    for (const BugMarks* const bug : listed) {
        if (std::optional<std::string> const own = bug->symptom_in(failure)) {
            put_first(failure, *own);
            return;
        }
    }
}

/// The runs that show `later` after `first`.
struct Doubt {
    std::string first;
    std::string later;
    std::vector<SeedResult*> failures;
};

/// beginning: how many failures begin with each symptom.
std::vector<Doubt> doubts_of(const std::vector<SeedResult*>& failures,
                             const std::map<std::string, std::size_t>& beginning,
                             const RunCounts& runs, ListedBugs listed) {
    std::map<std::string, std::uint64_t> failed;
    for (const SeedResult* const failure : failures) {
        ++failed[failure->scenario];
    }
    std::map<std::pair<std::string, std::string>, std::vector<SeedResult*>> showing;
    for (SeedResult* const failure : failures) {
        auto const all = runs.find(failure->scenario);
        if (all != runs.end() && 3 * failed[failure->scenario] <= all->second) {
            continue;
        }
        const std::string& first = failure->symptoms.front();
        for (const std::string& later : later_symptoms(*failure)) {
            if (!beginning.contains(later) && !is_listed_consequence(later, listed) &&
                rule_of_symptom(later) != rule_of_symptom(first)) {
                showing[{first, later}].push_back(failure);
            }
        }
    }
    std::vector<Doubt> doubts;
    for (auto& [symptoms, its] : showing) {
        if (its.size() > 1) {  // the damage of any bug now and then breaks one more rule
            doubts.push_back({symptoms.first, symptoms.second, std::move(its)});
        }
    }
    return doubts;
}

using State = SummaryFinding::State;
using Failures = std::vector<const SeedResult*>;

std::uint64_t runs_of(const RunCounts& runs, const std::string& name) {
    auto const found = runs.find(name);
    return found == runs.end() ? 0 : found->second;
}

/// A finding, and what is known of it from earlier.
struct Row : SummaryFinding {
    const KnownFinding* entry = nullptr;
    const BugRecord* earlier = nullptr;
};

/// The findings among these seeds, the most frequent first.
std::vector<Row> rows_of(std::vector<SeedResult> seeds) {
    std::map<std::pair<std::string, std::string>, std::vector<SeedResult>> by_key;
    for (SeedResult& seed : seeds) {
        if (is_finding(seed)) {
            std::vector<SeedResult>& alike = by_key[{seed.signature, first_symptom(seed)}];
            alike.push_back(std::move(seed));
        }
    }
    std::vector<Row> rows;
    for (auto& [key, failures] : by_key) {
        std::ranges::stable_sort(failures, is_shorter);
        bool const shares = !rows.empty() && rows.back().signature == key.first;
        if (shares) {
            rows.back().shares_signature = true;
        }
        rows.push_back({{key.first, key.second, std::move(failures), shares}});
    }
    std::ranges::stable_sort(rows, std::greater{},
                             [](const Row& row) { return row.failures.size(); });
    return rows;
}

void add_failures(Failures& all, const SummaryFinding& finding) {
    for (const SeedResult& failure : finding.failures) {
        all.push_back(&failure);
    }
}

/// The mechanism in words, or else the violation without the id of its rule.
std::string title_of(const SeedResult& failure) {
    const std::string& text = failure.mechanism.empty() ? failure.summary : failure.mechanism;
    std::size_t const colon = text.find(": ");
    return colon == std::string::npos || colon > text.find(' ') ? text : text.substr(colon + 2);
}

/// A loss is worse than a duplicate. Of equal runs, the shorter one is easier to read.
auto harm(const SeedResult& failure) {
    return std::tuple{failure.lost, failure.duplicated, UINT64_MAX - failure.events};
}

std::vector<const BugMarks*> marks_in(const Background& background) {
    std::vector<const BugMarks*> bugs;
    for (const KnownFinding& entry : background.known) {
        if (entry.signature.empty()) {
            bugs.push_back(&entry.bug);
        }
    }
    if (background.previous) {
        for (const BugRecord& earlier : background.previous->bugs) {
            bugs.push_back(&earlier.marks);
        }
    }
    return bugs;
}

/// Takes the symptoms of other bugs out of each bug's consequences, so that its entry does not
/// tolerate them.
void keep_apart(std::vector<SummaryBug>& bugs) {
    for (SummaryBug& bug : bugs) {
        std::erase_if(bug.record.marks.consequences, [&](const std::string& symptom) {
            auto const other = std::ranges::find_if(
                bugs, [&](const SummaryBug& one) { return one.record.marks.begins_with(symptom); });
            if (other != bugs.end()) {
                bug.shown_beside.push_back(other->name());
            }
            return other != bugs.end();
        });
    }
}

/// Gives each row the fitting entry that expires last. Returns the unused ones.
std::vector<KnownFinding> match_known(std::vector<Row>& rows,
                                      const std::vector<KnownFinding>& known) {
    std::vector<KnownFinding> unused;
    for (const KnownFinding& entry : known) {
        auto fitting = rows | std::views::filter([&](const Row& row) {
                           return entry.signature.empty() ? entry.bug.begins_with(row.symptom)
                                                          : row.signature == entry.signature;
                       });
        for (Row& row : fitting) {
            row.entry = row.entry == nullptr || entry.until > row.entry->until ? &entry : row.entry;
        }
        if (fitting.empty()) {
            unused.push_back(entry);
        }
    }
    return unused;
}

/// Returns the earlier bugs that no row shows.
std::vector<BugRecord> match_previous(std::vector<Row>& rows, const PreviousCampaign& previous,
                                      const RunCounts& runs) {
    for (const BugRecord& earlier : previous.bugs) {
        for (Row& row : rows) {
            row.earlier = earlier.marks.begins_with(row.symptom) ? &earlier : row.earlier;
        }
    }
    std::vector<BugRecord> absent;
    for (const BugRecord& earlier : previous.bugs) {
        if (!std::ranges::contains(rows, &earlier, &Row::earlier)) {
            for (auto& [scenario, rate] : absent.emplace_back(earlier).rates) {
                rate.other_runs += runs_of(runs, scenario);
            }
        }
    }
    return absent;
}

void name_bugs(std::vector<Row>& rows, const Background& background, const RunCounts& runs) {
    Failures unnamed;
    for (Row& row : rows) {
        if (const KnownFinding* const entry = row.entry) {
            row.state = entry->has_expired(background.today) ? State::expired : State::known;
            row.note = fmt::format("{} until {} {}", entry->issue, entry->until, entry->note);
            row.bug = entry->signature.empty()    ? entry->bug.name
                      : row.state == State::known ? group_of(row.signature)
                                                  : "";
        }
        if (row.earlier != nullptr && row.bug.empty()) {
            row.bug = row.earlier->marks.name;
        }
        if (row.earlier != nullptr && background.only_new && row.state != State::known) {
            row.state = State::known;
            row.note = "because the previous campaign had it, too";
        }
        if (row.bug.empty()) {
            add_failures(unnamed, row);
        }
    }
    std::map<std::string, std::string> const clusters = bugs_of(unnamed, runs);
    for (Row& row : rows) {
        if (row.bug.empty()) {
            row.bug = clusters.at(row.symptom);
        }
    }
}

SummaryBug bug_of(std::vector<SummaryFinding> findings, const RunCounts& runs,
                  const CampaignStamp& stamp) {
    SummaryBug bug{.findings = std::move(findings)};
    Failures const failures = bug.failures();
    bug.runs = failures.size();
    bug.record = {.marks = marks_of(bug.findings.front().bug, failures),
                  .title = title_of(bug.example()),
                  .first_seen = stamp};
    for (const SeedResult* const failure : failures) {
        BugRate& rate = bug.record.rates[failure->scenario];
        ++rate.failed;
        rate.runs = runs_of(runs, failure->scenario);
        bug.harmful_runs += failure->damage.empty() ? 0U : 1U;
        if (!failure->damage.empty() && (!bug.worst || harm(*failure) > harm(*bug.worst))) {
            bug.worst = *failure;
        }
    }
    return bug;
}

/// earlier: the bug's record in the previous campaign; nullptr: it has none.
void add_history(SummaryBug& bug, const BugRecord* earlier, const PreviousCampaign& previous) {
    BugRecord& record = bug.record;
    if (earlier != nullptr) {
        bug.age = SummaryBug::Age::ongoing;
        record.first_seen = earlier->first_seen;
        record.not_seen_in = earlier->not_seen_in;
        record.marks.add(earlier->marks);
        return;
    }
    bug.age = SummaryBug::Age::fresh;
    record.not_seen_in = previous.stamp;
    for (auto& [scenario, rate] : record.rates) {
        rate.other_runs = runs_of(previous.runs, scenario);
    }
}

}  // namespace

bool is_shorter(const SeedResult& a, const SeedResult& b) {
    return std::tie(a.events, a.seed) < std::tie(b.events, b.seed);
}

std::string known_entry(const BugMarks& bug, std::string_view scenario, std::string_view today) {
    std::string const consequences =
        bug.consequences.empty() ? "" : R"(, "consequences": )" + json_list(bug.consequences);
    return fmt::format(
        R"({{"bug": {}, "until": "{}", "issue": "", "scenario": {}, "symptoms": {}{}}})",
        json_quoted(bug.name), two_weeks_after(today), json_quoted(scenario),
        json_list(bug.symptoms), consequences);
}

void attribute(std::vector<SeedResult>& seeds, const RunCounts& runs, ListedBugs listed) {
    std::vector<SeedResult*> failures;
    std::map<std::string, std::size_t> beginning;
    for (SeedResult& seed : seeds) {
        if (is_finding(seed) && seed.mutant.empty() && !seed.symptoms.empty()) {
            give_to_listed_bug(seed, listed);
            failures.push_back(&seed);
            ++beginning[seed.symptoms.front()];
        }
    }
    std::vector<Doubt> doubts = doubts_of(failures, beginning, runs, listed);
    // New symptoms take their runs before listed ones do, and frequent ones before rare ones.
    std::ranges::stable_sort(doubts, {}, [&](const Doubt& doubt) {
        return std::tuple{begins_listed_bug(doubt.later, listed), SIZE_MAX - doubt.failures.size()};
    });
    // One new entry for each first symptom turns the campaign red. The others become consequences
    // of either entry, where a reader sees them.
    std::map<std::string, std::size_t> new_entries;
    for (const Doubt& doubt : doubts) {
        if (!begins_listed_bug(doubt.later, listed) && ++new_entries[doubt.first] > 1) {
            continue;
        }
        for (SeedResult* const failure : doubt.failures) {
            // The first symptom keeps one run, and so its own entry.
            if (failure->symptoms.front() == doubt.first && beginning[doubt.first] > 1) {
                --beginning[doubt.first];
                failure->mechanism = fmt::format(
                    "runs go on from {} to {}, which may be another bug", doubt.first, doubt.later);
                put_first(*failure, doubt.later);
            }
        }
    }
}

bool Background::tolerates(const SeedResult& failure) const {
    auto const shows = [&](const BugMarks& bug) { return bug.symptom_in(failure).has_value(); };
    auto const fits = [&](const KnownFinding& entry) {
        return !entry.has_expired(today) &&
               (entry.signature.empty() ? shows(entry.bug) : entry.signature == failure.signature);
    };
    return std::ranges::any_of(known, fits) ||
           (only_new && previous && std::ranges::any_of(previous->bugs, shows, &BugRecord::marks));
}

std::string_view name_of(SummaryFinding::State state) {
    switch (state) {
        case State::fresh:
            return "new";
        case State::known:
            return "known";
        case State::expired:
            return "known, past its date";
    }
    return "";
}

std::string_view name_of(SummaryBug::Age age) {
    switch (age) {
        case SummaryBug::Age::unknown:
            return "unknown";
        case SummaryBug::Age::fresh:
            return "new";
        case SummaryBug::Age::ongoing:
            return "ongoing";
    }
    return "";
}

std::vector<const SeedResult*> SummaryBug::failures() const {
    Failures all;
    for (const SummaryFinding& finding : findings) {
        add_failures(all, finding);
    }
    return all;
}

bool SummaryBug::is_fully_shrunk() const {
    return smallest.find(fully_shrunk) != std::string::npos;
}

std::string SummaryBug::usual_scenario() const {
    return std::ranges::max_element(record.rates, {},
                                    [](const auto& one) { return one.second.failed; })
        ->first;
}

Triage triage(const Merge& merge, const RunCounts& runs, const CampaignStamp& stamp,
              const Background& background) {
    std::vector<SeedResult> seeds = merge.seeds();
    attribute(seeds, runs, marks_in(background));
    Triage result;
    std::vector<Row> rows;
    for (Row& row : rows_of(std::move(seeds))) {
        if (std::ranges::contains(row.failures, "", &SeedResult::mutant)) {
            rows.push_back(std::move(row));
        } else {
            result.planted.push_back(std::move(row));
        }
    }
    result.not_seen = match_known(rows, background.known);
    if (background.previous) {
        result.absent = match_previous(rows, *background.previous, runs);
    }
    name_bugs(rows, background, runs);
    std::map<std::pair<std::string, State>, std::vector<Row>> by_bug;
    for (Row& row : rows) {
        std::vector<Row>& its = by_bug[{row.bug, row.state}];
        its.push_back(std::move(row));
    }
    for (auto& [key, its] : by_bug) {
        const BugRecord* const earlier = its.front().earlier;
        result.bugs.push_back(bug_of({std::from_range, its | std::views::as_rvalue}, runs, stamp));
        if (background.previous) {
            add_history(result.bugs.back(), earlier, *background.previous);
        }
    }
    keep_apart(result.bugs);
    std::ranges::stable_sort(result.bugs, {}, [](const SummaryBug& bug) {
        return std::tuple{bug.is_tolerated(), bug.age, UINT64_MAX - bug.runs};
    });
    return result;
}

}  // namespace brokersim::reports
