// Adds check counts and prints them as a table.
#include "reports/judge/check_counts.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim::reports {

void add_checks(CheckCounts& sums, const CheckCounts& more) {
    for (std::size_t i = 0; i < more.size(); ++i) {
        // Fast path: lists from the same build have the same ids in the same order.
        auto at = sums.begin() + static_cast<std::ptrdiff_t>(std::min(i, sums.size()));
        if (at == sums.end() || at->id != more[i].id) {
            at = std::find_if(sums.begin(), sums.end(),
                              [&](const CheckCount& one) { return one.id == more[i].id; });
        }
        if (at == sums.end()) {
            sums.push_back(more[i]);
        } else {
            at->times += more[i].times;
        }
    }
}

std::vector<std::string> never_made(const CheckCounts& counts) {
    std::vector<std::string> ids;
    for (const CheckCount& one : counts) {
        if (one.times == 0) {
            ids.push_back(one.id);
        }
    }
    return ids;
}

std::string word_list(const std::string& title, const std::vector<std::string>& words) {
    constexpr std::size_t columns = 100;
    std::string text;
    std::string line = fmt::format("{:<12}", title);
    for (const std::string& word : words) {
        if (line.size() + word.size() > columns) {
            text += line + "\n";
            line = "  ";
        }
        line += " " + word;
    }
    return text + line + "\n";
}

std::string check_table(const CheckCounts& counts, const std::string& made,
                        const std::string& never) {
    std::vector<std::string> counted;
    for (const CheckCount& one : counts) {
        if (one.times > 0) {
            counted.push_back(fmt::format("{} {} ", one.id, one.times));
        }
    }
    std::vector<std::string> const zeros = never_made(counts);
    return word_list(made, counted) + (zeros.empty() ? "" : word_list(never, zeros));
}

}  // namespace brokersim::reports
