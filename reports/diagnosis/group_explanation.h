// Explains a failure or a note of a consumer group by the steps of its members and its coordinator.
#pragma once

#include "reports/diagnosis/diagnosis.h"

#include <optional>
#include <string>

namespace brokersim::reports {

/// One step without its client: "commit acknowledged in generation 3: orders/0 at 17".
[[nodiscard]] std::string step_text(const Timeline& timeline, const GroupStep& step);

/// The group, partition and steps that a finding names; nullopt if it names no group.
[[nodiscard]] std::optional<GroupFocus> focus_of(const Timeline& timeline, const Finding& finding);
/// The same for a failure; nullopt unless a rule or a code about groups failed first.
[[nodiscard]] std::optional<GroupFocus> focus_of(const Timeline& timeline, const Failure& failure,
                                                 const Judgement& judgement);

/// One sentence: the commit or generation that was at stake, and what became of the coordinator.
[[nodiscard]] std::string group_background(const Timeline& timeline, const GroupFocus& focus);

/// A table of the steps that led to the focus, with the faults and the changes of coordinator.
[[nodiscard]] std::string group_story(const Timeline& timeline, const GroupFocus& focus);

/// The story of the first note of each kind that blames the application; empty if there is none.
[[nodiscard]] std::string application_stories(const Timeline& timeline, const Judgement& judgement);

/// For each group: who received and handled the message, and the first commit beyond it.
[[nodiscard]] std::string deliveries_text(const Timeline& timeline, std::uint32_t message);

}  // namespace brokersim::reports
