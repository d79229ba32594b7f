// Merges clusters of failures, largest first, until no more merge.
#include "reports/results/bugs.h"

#include "reports/results/groups.h"

#include <algorithm>
#include <set>
#include <utility>

namespace brokersim::reports {
namespace {

bool has_one(const std::vector<std::string>& names, const std::set<std::string>& wanted) {
    return std::ranges::any_of(names,
                               [&](const std::string& name) { return wanted.contains(name); });
}

struct Bug {
    std::string name;                                   // its most frequent first symptom
    std::map<std::string, std::size_t> first_symptoms;  // failures per first symptom
    std::vector<const SeedResult*> failures;
    /// The first symptoms of at least a fifth of the failures. Rare symptoms are left out so that
    /// they do not pull in further bugs. Cached, because every comparison of two bugs reads them.
    std::set<std::string> usual_symptoms;

    void take(Bug other) {
        failures.insert(failures.end(), other.failures.begin(), other.failures.end());
        first_symptoms.merge(other.first_symptoms);
        usual_symptoms.clear();
        for (const auto& [symptom, count] : first_symptoms) {
            if (5 * count >= failures.size()) {
                usual_symptoms.insert(symptom);
            }
        }
    }
    /// Counts the failures that show one of these symptoms or, if `loosely`, show or resemble one.
    [[nodiscard]] std::size_t showing(const std::set<std::string>& symptoms, bool loosely) const {
        return static_cast<std::size_t>(
            std::ranges::count_if(failures, [&](const SeedResult* seed) {
                return has_one(seed->symptoms, symptoms) ||
                       (loosely && has_one(seed->resembles, symptoms));
            }));
    }
    [[nodiscard]] std::size_t resembling(const std::set<std::string>& symptoms) const {
        return static_cast<std::size_t>(std::ranges::count_if(
            failures, [&](const SeedResult* seed) { return has_one(seed->resembles, symptoms); }));
    }
};

/// Whether the failures of `large`, taken alone, suggest that it also causes those of `small`.
bool is_variant(const Bug& large, const Bug& small) {
    std::size_t const many = large.failures.size();
    std::size_t const few = small.failures.size();
    std::set<std::string> of_small = small.usual_symptoms;
    of_small.erase("stuck");
    bool const is_general = 4 * large.resembling(of_small) >= 3 * many &&
                            std::ranges::all_of(small.failures, [](const SeedResult* seed) {
                                return seed->resembles.empty();
                            });
    return (2 * few <= many && is_general) ||
           (15 * few <= many && large.showing(of_small, false) >= 2 * few);
}

/// A score for the evidence that two bugs are one, by the rules in bugs.h; 0: no evidence.
double likeness(const Bug& large, const Bug& small) {
    std::size_t const many = large.failures.size();
    std::size_t const few = small.failures.size();
    auto const share = [&](std::size_t runs) {
        return static_cast<double>(runs) / static_cast<double>(few);
    };
    const std::set<std::string>& of_small = small.usual_symptoms;
    bool const is_rare = 2 * few <= many;
    std::size_t const to_large = small.showing(large.usual_symptoms, true);
    std::size_t const to_small = large.showing(of_small, false);
    if (to_large == 0 && large.showing(of_small, true) == 0) {
        return 0;  // they share no symptom, like most pairs
    }
    std::set<std::string> of_large = large.usual_symptoms;
    bool const is_mutual = 2 * small.showing(of_large, false) > few && 2 * to_small > many;
    if (is_mutual || (is_rare && to_large > 0 && 2 * large.showing(of_small, true) >= few)) {
        return 1 + share(to_large);
    }
    of_large.erase("stuck");  // "stuck" is no evidence, since any bug that stops a broker causes it
    double const leading = share(small.showing(of_large, false));
    if (leading >= 0.75 && 4 * to_small >= many) {
        return 1;
    }
    double const resembling = share(small.showing(of_large, true));
    if ((is_rare && leading >= 0.5) || (4 * few <= many && resembling >= 0.5) ||
        (3 * few <= many && resembling >= 0.75)) {
        return resembling;
    }
    return is_variant(large, small) ? 0.25 : 0;
}

/// One pass that merges each bug into the most similar larger one, if any.
std::vector<Bug> join_once(std::vector<Bug> bugs) {
    std::stable_sort(bugs.begin(), bugs.end(), [](const Bug& a, const Bug& b) {
        return a.failures.size() > b.failures.size();
    });
    std::vector<Bug> joined;
    for (Bug& bug : bugs) {
        Bug* best = nullptr;
        double most = 0;
        for (Bug& larger : joined) {
            if (double const evidence = likeness(larger, bug); evidence > most) {
                best = &larger;
                most = evidence;
            }
        }
        if (best != nullptr) {
            best->take(std::move(bug));
        } else {
            joined.push_back(std::move(bug));
        }
    }
    return joined;
}

}  // namespace

std::string first_symptom(const SeedResult& failure) {
    return failure.symptoms.empty() || !failure.mutant.empty() ? group_of(failure.signature)
                                                               : failure.symptoms.front();
}

std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures) {
    std::map<std::string, std::vector<const SeedResult*>> by_symptom;
    for (const SeedResult* const seed : failures) {
        by_symptom[first_symptom(*seed)].push_back(seed);
    }
    std::vector<Bug> bugs;
    for (auto& [symptom, seeds] : by_symptom) {
        bugs.push_back(Bug{symptom, {{symptom, seeds.size()}}, std::move(seeds), {symptom}});
    }
    for (std::size_t before = 0; before != bugs.size();) {
        before = bugs.size();
        bugs = join_once(std::move(bugs));
    }
    std::map<std::string, std::string> names;
    for (const Bug& bug : bugs) {
        for (const auto& [symptom, count] : bug.first_symptoms) {
            names[symptom] = bug.name;
        }
    }
    return names;
}

void BugMarks::add(const BugMarks& more) {
    std::set<std::string> first{symptoms.begin(), symptoms.end()};
    first.insert(more.symptoms.begin(), more.symptoms.end());
    std::set<std::string> later{consequences.begin(), consequences.end()};
    later.insert(more.consequences.begin(), more.consequences.end());
    symptoms.assign(first.begin(), first.end());
    consequences.clear();
    std::ranges::set_difference(later, first, std::back_inserter(consequences));
}

BugMarks marks_of(std::string name, const std::vector<const SeedResult*>& failures) {
    BugMarks seen;
    for (const SeedResult* const failure : failures) {
        seen.symptoms.push_back(first_symptom(*failure));
        seen.consequences.insert(seen.consequences.end(), failure->symptoms.begin(),
                                 failure->symptoms.end());
    }
    BugMarks marks{std::move(name), {}};
    marks.add(seen);
    return marks;
}

std::set<std::string> symptoms_shown(const BugMarks& bug,
                                     const std::vector<const SeedResult*>& failures) {
    std::multiset<std::string> own;
    std::multiset<std::string> strays;
    for (const SeedResult* const failure : failures) {
        std::string symptom = first_symptom(*failure);
        if (symptom == bug.name || std::ranges::count(bug.symptoms, symptom) > 0) {
            own.insert(std::move(symptom));
        } else if (std::ranges::count(bug.consequences, symptom) > 0) {
            strays.insert(std::move(symptom));
        }
    }
    if (10 * strays.size() <= own.size()) {
        own.merge(strays);
    }
    return {own.begin(), own.end()};
}

}  // namespace brokersim::reports
