// The rules of reports/terms/rule_table.h as an enumeration, and how often a run has checked each.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <string_view>

namespace brokersim {

enum class Rule : std::uint8_t {
#define RULE(name, ...) name,
#include "reports/terms/rule_table.h"
};

inline constexpr std::array rule_names = {
#define RULE(name, id, ...) std::string_view{id},
#include "reports/terms/rule_table.h"
};

constexpr std::string_view name_of(Rule rule) {
    return rule_names[static_cast<std::size_t>(rule)];
}

/// How often each rule was checked, with whatever result. A rule that was never checked has proved
/// nothing, however many runs passed.
class RuleCounts {
public:
    void add(Rule rule, std::uint64_t times = 1) {
        counts_[static_cast<std::size_t>(rule)] += times;
    }
    [[nodiscard]] std::uint64_t of(Rule rule) const {
        return counts_[static_cast<std::size_t>(rule)];
    }
    [[nodiscard]] std::uint64_t sum() const {
        return std::accumulate(counts_.begin(), counts_.end(), std::uint64_t{0});
    }

private:
    std::array<std::uint64_t, rule_names.size()> counts_{};
};

}  // namespace brokersim
