// The questions that `check` asks where a verdict would rest on a guess. A guess may raise a
// question or suggest a command, but never excuses a message and never accuses a cluster.
#pragma once

#include "reports/import/check_lists.h"

namespace brokersim::reports::lists {

/// By value: the first message of the list with it, or nullptr.
[[nodiscard]] std::vector<const Message*> by_value(const List& list, const Names& names);

/// A question that the user must answer before the lists can be judged at all.
[[nodiscard]] std::optional<Question> question_before(const Lists& lists, const Assumptions& known);
/// A question about what the judge has found. aborted: the number of such messages.
[[nodiscard]] std::optional<Question> question_after(const Lists& lists, const ListVerdict& verdict,
                                                     const Assumptions& known,
                                                     std::ptrdiff_t aborted);

/// The first lines of both lists, and a command for each choice; empty if there are none.
[[nodiscard]] std::string choices_text(const ListCheck& check, Question question,
                                       std::string_view sent, std::string_view received);

}  // namespace brokersim::reports::lists
