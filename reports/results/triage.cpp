// Gives each row of failures its bug and state, and then each bug its history.
#include "reports/results/triage.h"

#include "files/escape.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/groups.h"
#include "reports/results/merge.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <tuple>

namespace brokersim::reports {
namespace {

/// date: "2027-03-31".
std::string two_weeks_after(std::string_view date) {
    auto const number = [&](std::size_t from) {
        int value = 0;
        std::from_chars(date.data() + std::min(from, date.size()), date.data() + date.size(),
                        value);
        return value;
    };
    std::chrono::year_month_day const later{
        std::chrono::sys_days{std::chrono::year{number(0)} / number(5) / number(8)} +
        std::chrono::weeks{2}};
    return fmt::format("{:04}-{:02}-{:02}", static_cast<int>(later.year()),
                       static_cast<unsigned>(later.month()), static_cast<unsigned>(later.day()));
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
                             const std::map<std::string, std::uint64_t>& runs, ListedBugs listed) {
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

std::uint64_t runs_of(const std::map<std::string, std::uint64_t>& runs, const std::string& name) {
    auto const found = runs.find(name);
    return found == runs.end() ? 0 : found->second;
}

/// A finding with its failures, and what is known of it from earlier.
struct Row {
    SummaryFinding finding;
    Failures failures;
    const KnownFinding* entry = nullptr;
    const BugRecord* earlier = nullptr;
};

Failures failures_of(const std::vector<Row*>& rows) {
    Failures all;
    for (const Row* const row : rows) {
        all.insert(all.end(), row->failures.begin(), row->failures.end());
    }
    return all;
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

class Sorter {
public:
    Sorter(const Merge& merge, const std::map<std::string, std::uint64_t>& runs,
           const Background& background)
        : background_{background}, seeds_{merge.seeds()} {
        attribute(seeds_, runs, marks_in(background));
        std::map<std::pair<std::string, std::string>, Failures> by_row;
        for (const SeedResult& seed : seeds_) {
            if (is_finding(seed)) {
                by_row[{seed.signature, first_symptom(seed)}].push_back(&seed);
            }
        }
        for (SignatureRow& row : signature_rows(seeds_)) {
            if (!row.planted) {
                Failures failures = std::move(by_row[{row.signature, row.symptom}]);
                std::string group = group_of(row.signature);
                rows_.push_back(
                    {{.row = std::move(row), .group = std::move(group)}, std::move(failures)});
            }
        }
    }

    Triage sort(const std::map<std::string, std::uint64_t>& runs, const CampaignStamp& stamp) {
        Triage result;
        result.not_seen = match_known();
        result.absent = match_previous(runs);
        name_bugs(runs);
        std::map<std::pair<std::string, State>, std::vector<Row*>> by_bug;
        for (Row& row : rows_) {
            by_bug[{row.finding.bug, row.finding.state}].push_back(&row);
        }
        for (const auto& [key, rows] : by_bug) {
            result.bugs.push_back(bug_of(rows, runs, stamp));
        }
        keep_apart(result.bugs);
        std::ranges::stable_sort(result.bugs, {}, [](const SummaryBug& bug) {
            return std::tuple{bug.is_tolerated(), bug.age, UINT64_MAX - bug.runs};
        });
        return result;
    }

private:
    std::vector<Row*> rows_if(const std::function<bool(const Row&)>& is_wanted) {
        std::vector<Row*> wanted;
        for (Row& row : rows_) {
            if (is_wanted(row)) {
                wanted.push_back(&row);
            }
        }
        return wanted;
    }

    std::vector<Row*> rows_showing(const BugMarks& bug) {
        return rows_if([&](const Row& row) { return bug.begins_with(row.finding.row.symptom); });
    }

    /// Gives each row the fitting entry that expires last. Returns the unused
    /// ones.
    std::vector<KnownFinding> match_known() {
        std::vector<KnownFinding> unused;
        for (const KnownFinding& entry : background_.known) {
            std::vector<Row*> const rows =
                entry.signature.empty() ? rows_showing(entry.bug) : rows_if([&](const Row& row) {
                    return row.finding.row.signature == entry.signature;
                });
            for (Row* const row : rows) {
                row->entry =
                    row->entry == nullptr || entry.until > row->entry->until ? &entry : row->entry;
            }
            if (rows.empty()) {
                unused.push_back(entry);
            }
        }
        return unused;
    }

    /// Returns the earlier bugs that no row shows.
    std::vector<BugRecord> match_previous(const std::map<std::string, std::uint64_t>& runs) {
        std::vector<BugRecord> absent;
        if (!background_.previous) {
            return absent;
        }
        for (const BugRecord& earlier : background_.previous->bugs) {
            for (Row* const row : rows_showing(earlier.marks)) {
                row->earlier = &earlier;
            }
        }
        for (const BugRecord& earlier : background_.previous->bugs) {
            if (std::ranges::count(rows_, &earlier, &Row::earlier) == 0) {
                for (auto& [scenario, rate] : absent.emplace_back(earlier).rates) {
                    rate.other_runs += runs_of(runs, scenario);
                }
            }
        }
        return absent;
    }

    void name_bugs(const std::map<std::string, std::uint64_t>& runs) {
        for (Row& row : rows_) {
            SummaryFinding& finding = row.finding;
            if (const KnownFinding* const entry = row.entry) {
                finding.state =
                    entry->has_expired(background_.today) ? State::expired : State::known;
                finding.note =
                    fmt::format("{} until {} {}", entry->issue, entry->until, entry->note);
                finding.bug = entry->signature.empty()        ? entry->bug.name
                              : finding.state == State::known ? finding.group
                                                              : "";
            }
            if (row.earlier != nullptr && finding.bug.empty()) {
                finding.bug = row.earlier->marks.name;
            }
            if (row.earlier != nullptr && background_.only_new && finding.state != State::known) {
                finding.state = State::known;
                finding.note = "because the previous campaign had it, too";
            }
        }
        std::vector<Row*> const rest =
            rows_if([](const Row& row) { return row.finding.bug.empty(); });
        std::map<std::string, std::string> const clusters = bugs_of(failures_of(rest), runs);
        for (Row* const row : rest) {
            row->finding.bug = clusters.at(row->finding.row.symptom);
        }
    }

    [[nodiscard]] SummaryBug bug_of(const std::vector<Row*>& rows,
                                    const std::map<std::string, std::uint64_t>& runs,
                                    const CampaignStamp& stamp) const {
        SummaryBug bug;
        Failures const failures = failures_of(rows);
        for (const Row* const row : rows) {
            bug.findings.push_back(row->finding);
        }
        BugRecord& record = bug.record;
        record.marks = marks_of(rows.front()->finding.bug, failures);
        record.title = title_of(bug.example());
        record.first_seen = stamp;
        for (const SeedResult* const failure : failures) {
            ++bug.runs;
            ++record.rates[failure->scenario].failed;
            record.rates[failure->scenario].runs = runs_of(runs, failure->scenario);
            bug.harmful_runs += failure->damage.empty() ? 0U : 1U;
            bug.wall_ns += failure->wall_ns;
            bug.seeds.emplace_back(failure->scenario, failure->seed);
            if (!failure->damage.empty() && (!bug.worst || harm(*failure) > harm(*bug.worst))) {
                bug.worst = *failure;
            }
        }
        add_history(rows.front()->earlier, bug);
        return bug;
    }

    void add_history(const BugRecord* earlier, SummaryBug& bug) const {
        BugRecord& record = bug.record;
        if (earlier != nullptr) {
            bug.age = SummaryBug::Age::ongoing;
            record.first_seen = earlier->first_seen;
            record.not_seen_in = earlier->not_seen_in;
            record.marks.add(earlier->marks);
        } else if (background_.previous) {
            bug.age = SummaryBug::Age::fresh;
            record.not_seen_in = background_.previous->stamp;
            for (auto& [scenario, rate] : record.rates) {
                rate.other_runs = runs_of(background_.previous->runs, scenario);
            }
        }
    }

    const Background& background_;
    std::vector<SeedResult> seeds_;
    std::vector<Row> rows_;
};

}  // namespace

std::string known_entry(const BugMarks& bug, std::string_view scenario, std::string_view today) {
    std::string const consequences =
        bug.consequences.empty() ? "" : R"(, "consequences": )" + json_list(bug.consequences);
    return fmt::format(
        R"({{"bug": {}, "until": "{}", "issue": "", "scenario": {}, "symptoms": {}{}}})",
        json_quoted(bug.name), two_weeks_after(today), json_quoted(scenario),
        json_list(bug.symptoms), consequences);
}

void attribute(std::vector<SeedResult>& seeds, const std::map<std::string, std::uint64_t>& runs,
               ListedBugs listed) {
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

bool SummaryBug::is_fully_shrunk() const {
    return smallest.find(fully_shrunk) != std::string::npos;
}

std::string SummaryBug::usual_scenario() const {
    return std::ranges::max_element(record.rates, {},
                                    [](const auto& one) { return one.second.failed; })
        ->first;
}

Triage triage(const Merge& merge, const std::map<std::string, std::uint64_t>& runs,
              const CampaignStamp& stamp, const Background& background) {
    return Sorter{merge, runs, background}.sort(runs, stamp);
}

}  // namespace brokersim::reports
