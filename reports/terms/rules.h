// Rules in words: one sentence for each id that a failure can name.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace brokersim::reports {

struct RuleRow {
    std::string_view id;
    /// For a rule such as R7, the promise. For a code such as LOST_ACKED or CHECK, the breach.
    /// Backticks mark the names of settings.
    std::string_view sentence;
    std::string_view kind = {};    // its class in rule_table.h; empty for a code
    std::string_view source = {};  // likewise
};
std::span<const RuleRow> rule_table();

/// The sentence as plain text; empty for an unknown id. The id may have a detail, as "R9.vote".
std::string sentence_of_rule(std::string_view id);

}  // namespace brokersim::reports
