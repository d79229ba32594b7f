// Counts how often each check ran, over one run or many. A check that never ran proves nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

/// A check by its id: an invariant (R16), a rule of the judge (LOST_ACKED), or a stage of the
/// produce path (P7).
struct CheckCount {
    std::string id;
    std::uint64_t times = 0;

    friend bool operator==(const CheckCount&, const CheckCount&) = default;
};

/// Lists the checks in report order, including those that never ran.
using CheckCounts = std::vector<CheckCount>;

void add_checks(CheckCounts& sums, const CheckCounts& more);
/// Ids of the checks that never ran.
std::vector<std::string> never_made(const CheckCounts& counts);
/// A title followed by words, wrapped over as many lines as needed.
std::string word_list(const std::string& title, const std::vector<std::string>& words);
/// Ids and counts, several per line, then the ids with count 0. `made` and `never` are the titles.
std::string check_table(const CheckCounts& counts, const std::string& made = "checks made",
                        const std::string& never = "never made");

}  // namespace brokersim::reports
