// Gives each row of failures its bug and state, and then each bug its history.
#include "reports/results/triage.h"

#include "reports/diagnosis/diagnosis.h"
#include "reports/results/attribution.h"
#include "reports/results/groups.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

namespace brokersim::reports {
namespace {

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
