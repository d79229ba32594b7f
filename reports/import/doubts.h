// Mistakes in lists that would look like lost or foreign messages. A program that saves a list
// changes a message far more often than a cluster does.
#pragma once

#include "reports/import/messages.h"

namespace brokersim::reports::lists {

/// "as csv:, the first list stops in line 7: .."
[[nodiscard]] std::string in_words(const Misfit& wrong, const Format& format, Side side);

/// Finds a message that only one list has, and that is a heading, a sum, or a message of the other
/// list in another spelling. Returns what to do; nothing if the lists can be judged.
[[nodiscard]] std::optional<std::string> doubt_messages(const Lists& lists);

/// A warning about lists that are judged all the same; empty if there is none.
[[nodiscard]] std::string warning_about(const Lists& lists);

/// Why two lists have no message in common, as far as their lines tell.
[[nodiscard]] std::string why_nothing_is_common(std::string_view sent, std::string_view received);

}  // namespace brokersim::reports::lists
