// Writes the entry that a report offers for a bug.
#include "reports/results/known.h"

#include "files/escape.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>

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

}  // namespace

std::string known_entry(const BugMarks& bug, std::string_view scenario, std::string_view today) {
    std::string const consequences =
        bug.consequences.empty() ? "" : R"(, "consequences": )" + json_list(bug.consequences);
    return fmt::format(
        R"({{"bug": {}, "until": "{}", "issue": "", "scenario": {}, "symptoms": {}{}}})",
        json_quoted(bug.name), two_weeks_after(today), json_quoted(scenario),
        json_list(bug.symptoms), consequences);
}

}  // namespace brokersim::reports
