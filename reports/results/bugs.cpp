// Takes the first symptoms from the most frequent one down, and looks for a bug that explains each.
#include "reports/results/bugs.h"

#include "reports/results/groups.h"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

namespace brokersim::reports {
namespace {

using Symptoms = std::set<std::string>;

/// Whether it is a stuck cluster, or a code of the judge such as LOST_ACKED.
bool is_ending(std::string_view symptom) {
    return symptom == "stuck" ||
           (symptom != "CHECK" &&
            symptom.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == std::string_view::npos);
}

Symptoms shown_by(const SeedResult& failure) {
    std::vector<std::string> const later = later_symptoms(failure);
    Symptoms shown{later.begin(), later.end()};
    shown.insert(failure.resembles.begin(), failure.resembles.end());
    shown.insert(first_symptom(failure));
    return shown;
}

/// Forms bugs from first symptoms. A bug is the number of its most frequent one.
class Clusters {
public:
    Clusters(const std::vector<const SeedResult*>& failures, const RunCounts& runs) : runs_{runs} {
        for (const SeedResult* const seed : failures) {
            const Run& run =
                all_.emplace_back(Run{seed->scenario, first_symptom(*seed), shown_by(*seed)});
            beginning_[run.first].push_back(&run);
            for (const std::string& symptom : run.shown) {
                showing_[symptom].push_back(&run);
            }
        }
    }

    std::map<std::string, std::string> names() {
        std::vector<std::string> firsts;
        for (const auto& [first, its] : beginning_) {
            firsts.push_back(first);
        }
        std::ranges::stable_sort(firsts, std::greater{},
                                 [&](const std::string& one) { return beginning_[one].size(); });
        std::map<std::string, std::string> names;
        for (std::size_t number = 0; number < firsts.size(); ++number) {
            const std::string& first = firsts[number];
            std::size_t const bug = explaining(first).value_or(number);
            bug_of_[first] = bug;
            runs_of_[bug].insert(showing_[first].begin(), showing_[first].end());
            names[first] = firsts[bug];
        }
        return names;
    }

private:
    struct Run {
        std::string scenario;
        std::string first;
        Symptoms shown;
    };

    /// The most frequent bug so far that the symptom joins.
    std::optional<std::size_t> explaining(const std::string& first) {
        std::map<std::size_t, bool> has_its_rule;  // by bug that a run shows beside it
        for (const Run* const run : showing_[first]) {
            for (const std::string& other : run->shown) {
                if (auto const bug = bug_of_.find(other); bug != bug_of_.end()) {
                    has_its_rule[bug->second] |= rule_of_symptom(other) == rule_of_symptom(first);
                }
            }
        }
        for (const auto& [bug, shares_rule] : has_its_rule) {
            if (shares_rule || always_shows(first, runs_of_[bug])) {
                return bug;
            }
        }
        return std::nullopt;
    }

    /// Whether all runs that begin with `first` are among those of a bug, and two unrelated bugs
    /// would rarely meet that often.
    bool always_shows(const std::string& first, const std::set<const Run*>& of_bug) {
        const std::vector<const Run*>& own = beginning_[first];
        if (!std::ranges::all_of(own, [&](const Run* run) { return of_bug.contains(run); })) {
            return false;
        }
        std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> counts;  // own, and others
        for (const Run* const run : of_bug) {
            ++(run->first == first ? counts[run->scenario].first : counts[run->scenario].second);
        }
        double chance = 1;
        for (const Run* const run : own) {
            auto const [together, apart] = counts[run->scenario];
            auto const all = runs_.find(run->scenario);
            std::uint64_t const others =
                std::max(all == runs_.end() ? 0 : all->second, together + apart) - together;
            // The runs that a very frequent bug spares may be unable to show any bug.
            if (2 * apart <= others) {
                chance *= static_cast<double>(apart + 1) / static_cast<double>(others + 2);
            }
        }
        constexpr double chance_max = 0.25;
        return chance < chance_max;
    }

    const RunCounts& runs_;
    std::deque<Run> all_;
    std::map<std::string, std::vector<const Run*>> beginning_;  // by first symptom
    std::map<std::string, std::vector<const Run*>> showing_;    // by symptom
    std::map<std::string, std::size_t> bug_of_;                 // by first symptom
    std::map<std::size_t, std::set<const Run*>> runs_of_;       // by bug: those that show it
};

}  // namespace

std::string first_symptom(const SeedResult& failure) {
    return failure.symptoms.empty() || !failure.mutant.empty() ? group_of(failure.signature)
                                                               : failure.symptoms.front();
}

std::vector<std::string> later_symptoms(const SeedResult& failure) {
    std::vector<std::string> later;
    for (std::size_t i = 1; i < failure.symptoms.size(); ++i) {
        if (!is_ending(failure.symptoms[i])) {
            later.push_back(failure.symptoms[i]);
        }
    }
    return later;
}

std::string_view rule_of_symptom(std::string_view symptom) {
    return symptom.starts_with("CHECK") || symptom.starts_with("L8")
               ? symptom
               : symptom.substr(0, symptom.find('.'));
}

std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures,
                                           const RunCounts& runs) {
    return Clusters{failures, runs}.names();
}

void BugMarks::add(const BugMarks& more) {
    Symptoms first{symptoms.begin(), symptoms.end()};
    first.insert(more.symptoms.begin(), more.symptoms.end());
    Symptoms later{consequences.begin(), consequences.end()};
    later.insert(more.consequences.begin(), more.consequences.end());
    symptoms.assign(first.begin(), first.end());
    consequences.clear();
    std::ranges::set_difference(later, first, std::back_inserter(consequences));
}

bool BugMarks::begins_with(const std::string& symptom) const {
    return symptom == name || std::ranges::count(symptoms, symptom) > 0;
}

std::optional<std::string> BugMarks::symptom_in(const SeedResult& failure) const {
    std::string first = first_symptom(failure);
    if (begins_with(first)) {
        return first;
    }
    if (std::ranges::count(consequences, first) > 0) {
        for (const std::string& shown : shown_by(failure)) {
            if (begins_with(shown)) {
                return shown;
            }
        }
    }
    return std::nullopt;
}

BugMarks marks_of(std::string name, const std::vector<const SeedResult*>& failures) {
    BugMarks seen;
    for (const SeedResult* const failure : failures) {
        std::string const first = first_symptom(*failure);
        seen.symptoms.push_back(first);
        for (const auto* const others : {&failure->symptoms, &failure->resembles}) {
            for (const std::string& other : *others) {
                bool const shares_rule = rule_of_symptom(other) == rule_of_symptom(first);
                (shares_rule ? seen.symptoms : seen.consequences).push_back(other);
            }
        }
    }
    BugMarks marks{std::move(name), {}};
    marks.add(seen);
    return marks;
}

}  // namespace brokersim::reports
