// Takes a signature apart: NAME:RULE/CAUSE/FAULT.
#include "reports/results/groups.h"

#include <algorithm>
#include <array>

namespace brokersim::reports {
namespace {

template <std::size_t size>
bool is_one_of(std::string_view rule, const std::array<std::string_view, size>& rules) {
    return std::find(rules.begin(), rules.end(), rule) != rules.end();
}

constexpr std::array<std::string_view, 4> durability_rules = {"R7", "R16", "R17", "R25"};
constexpr std::array<std::string_view, 4> recovery_rules = {"L1", "L2", "L3", "L9"};

}  // namespace

bool may_share_group(std::string_view rule, std::string_view other) {
    return rule == other ||
           (is_one_of(rule, durability_rules) && is_one_of(other, durability_rules)) ||
           (is_one_of(rule, recovery_rules) && is_one_of(other, recovery_rules));
}

std::string group_of(std::string_view signature) {
    std::size_t const colon = signature.find(':');
    std::size_t const begin = colon == std::string_view::npos ? 0 : colon + 1;
    std::string_view const name = signature.substr(0, begin);
    std::string_view const rest = signature.substr(begin);
    std::size_t const first = rest.find('/');
    std::size_t const last = rest.rfind('/');
    if (first == std::string_view::npos || first == last) {
        return std::string{signature};
    }
    std::string_view const rule = rest.substr(0, first);
    std::string_view const cause = rest.substr(first + 1, last - first - 1);
    std::string group{name};
    if (cause == "never_written" && is_one_of(rule, durability_rules)) {
        return group.append(cause);
    }
    if (cause.starts_with("stuck.") && is_one_of(rule, recovery_rules)) {
        return group.append("stuck");
    }
    group.append(rule);
    bool const is_event_kind = cause.starts_with("on_") || cause.starts_with("hang.");
    return is_event_kind ? group : group.append("/").append(cause);
}

}  // namespace brokersim::reports
