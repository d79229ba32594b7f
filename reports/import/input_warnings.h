// Detects mistakes in the input lists that would look like lost or phantom messages. A program that
// saves a list alters a message far more often than a cluster does.
#pragma once

#include "reports/import/messages.h"

namespace brokersim::reports::lists {

/// Formats a parse error: "the first list does not fit the format csv:,: line 7: ..".
[[nodiscard]] std::string in_words(const Misfit& wrong, const Format& format, Side side);

/// Looks for a message that only one list has and that is probably a heading, a total, or an
/// altered copy of a message in the other list. Returns advice for the user; nullopt if the lists
/// can be judged.
[[nodiscard]] std::optional<std::string> find_input_mistake(const Lists& lists);

/// A warning that does not prevent a verdict; empty if there is none.
[[nodiscard]] std::string input_warning(const Lists& lists);

/// Explains why two lists have no message in common, judging by their first lines.
[[nodiscard]] std::string why_nothing_is_common(std::string_view sent, std::string_view received);

}  // namespace brokersim::reports::lists
