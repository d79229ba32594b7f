// Joins groups, the largest first, until none joins another.
#include "reports/bugs.h"

#include "reports/groups.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace brokersim::reports {
namespace {

struct Bug {
    std::vector<std::string> groups;  // the one that names it first
    std::vector<const SeedResult*> failures;
    std::set<std::string_view> first_symptoms;

    void take(Bug other) {
        groups.insert(groups.end(), other.groups.begin(), other.groups.end());
        failures.insert(failures.end(), other.failures.begin(), other.failures.end());
        first_symptoms.merge(other.first_symptoms);
    }
    /// The share of its runs that show a first symptom of the other.
    [[nodiscard]] double share_showing(const Bug& other) const {
        auto const shows = [&](const SeedResult* seed) {
            return std::any_of(
                seed->symptoms.begin(), seed->symptoms.end(),
                [&](const std::string& symptom) { return other.first_symptoms.contains(symptom); });
        };
        return static_cast<double>(std::count_if(failures.begin(), failures.end(), shows)) /
               static_cast<double>(failures.size());
    }
};

/// The evidence that two bugs are one; 0: none.
double likeness(const Bug& large, const Bug& small) {
    auto const [less, more] = std::minmax({large.share_showing(small), small.share_showing(large)});
    if (less > 0.5) {
        return less;
    }
    return 2 * small.failures.size() <= large.failures.size() ? more : 0;
}

/// Lets each bug join the larger one that is most like it.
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

std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures) {
    std::map<std::string, Bug> by_group;
    for (const SeedResult* const seed : failures) {
        Bug& bug = by_group[group_of(seed->signature)];
        bug.failures.push_back(seed);
        if (!seed->symptoms.empty()) {
            bug.first_symptoms.insert(seed->symptoms.front());
        }
    }
    std::vector<Bug> bugs;
    for (auto& [group, bug] : by_group) {
        bug.groups = {group};
        bugs.push_back(std::move(bug));
    }
    for (std::size_t before = 0; before != bugs.size();) {
        before = bugs.size();
        bugs = join_once(std::move(bugs));
    }
    std::map<std::string, std::string> names;
    for (const Bug& bug : bugs) {
        for (const std::string& group : bug.groups) {
            names[group] = bug.groups.front();
        }
    }
    return names;
}

}  // namespace brokersim::reports
