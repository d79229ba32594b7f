// How well a campaign tells bugs apart, for grouping.py: with each planted bug alone, and with the
// failures of every two of them in one list.
//
// Reads a failure per line from standard input: PLANTED_BUG SIGNATURE SYMPTOM.. ~RESEMBLED..
// Prints a JSON line for each way to list findings.
#include "reports/results/bugs.h"
#include "reports/results/groups.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <iostream>
#include <set>
#include <sstream>

namespace {

using brokersim::reports::SeedResult;
using Failures = std::vector<const SeedResult*>;
/// The line of the list that each failure gets.
using Listing = std::function<std::vector<std::string>(const Failures&)>;

std::vector<std::string> by_signature(const Failures& failures) {
    std::vector<std::string> lines;
    for (const SeedResult* const seed : failures) {
        lines.push_back(seed->signature);
    }
    return lines;
}

std::vector<std::string> by_group(const Failures& failures) {
    std::vector<std::string> lines = by_signature(failures);
    std::transform(lines.begin(), lines.end(), lines.begin(), &brokersim::reports::group_of);
    return lines;
}

std::vector<std::string> by_symptom(const Failures& failures) {
    std::vector<std::string> lines;
    for (const SeedResult* const seed : failures) {
        lines.push_back(brokersim::reports::first_symptom(*seed));
    }
    return lines;
}

std::vector<std::string> by_bug(const Failures& failures) {
    std::map<std::string, std::string> const bugs = brokersim::reports::bugs_of(
        failures, {{"", 10 * failures.size()}});  // one run in ten fails
    std::vector<std::string> lines = by_symptom(failures);
    for (std::string& line : lines) {
        line = bugs.at(line);
    }
    return lines;
}

std::string most_common(const std::multiset<std::string>& lines) {
    return *std::max_element(lines.begin(), lines.end(), [&](const auto& a, const auto& b) {
        return lines.count(a) < lines.count(b);
    });
}

/// Whether most failures of both bugs get one and the same line.
bool are_confused(const Listing& listing, const Failures& one, const Failures& other) {
    Failures both = one;
    both.insert(both.end(), other.begin(), other.end());
    std::vector<std::string> const lines = listing(both);
    auto const border = lines.begin() + static_cast<std::ptrdiff_t>(one.size());
    return most_common({lines.begin(), border}) == most_common({border, lines.end()});
}

double ratio(std::size_t part, std::size_t whole) {
    return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

void measure(std::string_view name, const Listing& listing, const std::vector<Failures>& bugs) {
    std::size_t lines_total = 0;
    std::size_t together = 0;
    std::size_t failure_pairs = 0;
    std::size_t confused_pairs = 0;
    std::size_t hidden_pairs = 0;  // a single failure of one bug, in the list of another
    std::set<std::size_t> confused;
    for (std::size_t i = 0; i < bugs.size(); ++i) {
        std::vector<std::string> const lines = listing(bugs[i]);
        lines_total += std::set<std::string>(lines.begin(), lines.end()).size();
        for (const std::string& line : lines) {
            together += static_cast<std::size_t>(std::count(lines.begin(), lines.end(), line)) - 1;
            failure_pairs += lines.size() - 1;
        }
        for (std::size_t j = 0; j < i; ++j) {
            if (are_confused(listing, bugs[i], bugs[j])) {
                ++confused_pairs;
                confused.insert({i, j});
            }
            hidden_pairs += are_confused(listing, bugs[i], {bugs[j].front()}) ? 1U : 0U;
            hidden_pairs += are_confused(listing, bugs[j], {bugs[i].front()}) ? 1U : 0U;
        }
    }
    fmt::print(R"({{"by":"{}","bugs":{},"lines_per_bug":{:.3f},"same_bug_same_line":{:.3f},)"
               R"("two_bugs_same_line":{:.4f},"single_failure_hidden":{:.4f},)"
               R"("bugs_apart_from_all":{}}})"
               "\n",
               name, bugs.size(), ratio(lines_total, bugs.size()), ratio(together, failure_pairs),
               ratio(2 * confused_pairs, bugs.size() * (bugs.size() - 1)),
               ratio(hidden_pairs, bugs.size() * (bugs.size() - 1)), bugs.size() - confused.size());
}

}  // namespace

int main() {
    std::map<std::string, std::vector<SeedResult>> read;
    for (std::string line; std::getline(std::cin, line);) {
        std::istringstream words{line};
        std::string bug;
        SeedResult seed;
        words >> bug >> seed.signature;
        for (std::string word; words >> word;) {
            if (word.starts_with('~')) {
                seed.resembles.push_back(word.substr(1));
            } else {
                seed.symptoms.push_back(word);
            }
        }
        read[bug].push_back(std::move(seed));
    }
    std::vector<Failures> bugs;
    for (const auto& [name, seeds] : read) {
        Failures& failures = bugs.emplace_back();
        for (const SeedResult& seed : seeds) {
            failures.push_back(&seed);
        }
    }
    measure("signature", &by_signature, bugs);
    measure("group", &by_group, bugs);
    measure("symptom", &by_symptom, bugs);
    measure("bug", &by_bug, bugs);
}
