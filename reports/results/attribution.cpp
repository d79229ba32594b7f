// Gives failures to the listed bugs, and then to the later symptoms that are in doubt.
#include "reports/results/attribution.h"

#include "reports/results/merge.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <tuple>

namespace brokersim::reports {
namespace {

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

}  // namespace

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

}  // namespace brokersim::reports
