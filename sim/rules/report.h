// How a rule counts a check and reports its violation.
#pragma once

#include "sim/rules/violation.h"

#include <fmt/format.h>

// Texts of violations show a number as such, a broker as "n2", and a duration as "15 ms".
template <class Tag, class Rep>
struct fmt::formatter<broker::Number<Tag, Rep>> : fmt::formatter<std::string_view> {
    auto format(broker::Number<Tag, Rep> number, fmt::format_context& context) const {
        bool const is_broker = std::is_same_v<decltype(number), broker::BrokerId>;
        return fmt::format_to(context.out(), "{}{}", is_broker ? "n" : "", number.value());
    }
};
template <>
struct fmt::formatter<broker::Duration> : fmt::formatter<std::string_view> {
    static auto format(broker::Duration duration, fmt::format_context& context) {
        return fmt::format_to(context.out(), "{} ms", duration.nanoseconds() / 1'000'000);
    }
};

namespace brokersim {

/// A rule, and the way in which it can break: "R9.vote". An id without a row does not compile.
struct RuleId {
    // NOLINTNEXTLINE(google-explicit-constructor)
    consteval RuleId(const char* text, std::source_location at = std::source_location::current())
        : id{text}, where{at} {
        std::uint8_t row = 0;
        while (rule_names.at(row) != id.substr(0, id.find('.'))) {
            ++row;
        }
        rule = Rule{row};
    }

    std::string_view id;
    std::source_location where;
    Rule rule{};
};

/// The node that breaks a rule (0: none does alone), and the entry concerned (0: none).
struct Culprit {
    // NOLINTNEXTLINE(google-explicit-constructor)
    Culprit(std::uint32_t number, broker::PartitionId of = {}, broker::LogIndex entry = {})
        : node{number}, partition{of}, index{entry} {}

    std::uint32_t node;
    broker::PartitionId partition;
    broker::LogIndex index;
};

/// Reports a violation, whose text is the culprit's name followed by `predicate`.
[[gnu::cold]] void report_formatted(Violations& violations, std::string_view id,
                                    std::source_location where, Culprit culprit,
                                    fmt::string_view predicate, fmt::format_args arguments);

/// Counts a check of the rule, and reports a violation unless `holds`. The arguments of the text
/// are evaluated in either case, so they must be cheap.
template <class... Arguments>
[[gnu::always_inline]] inline bool require(Violations& violations, RuleId id, bool holds,
                                           Culprit culprit,
                                           fmt::format_string<const Arguments&...> predicate,
                                           const Arguments&... arguments) {
    violations.checked(id.rule);
    if (!holds) [[unlikely]] {
        // The copies keep the addresses of the arguments out of the hot path.
        [&](auto... copies) {
            report_formatted(violations, id.id, id.where, culprit, predicate,
                             fmt::make_format_args(copies...));
        }(arguments...);
    }
    return holds;
}

}  // namespace brokersim
