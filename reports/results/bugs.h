// Bugs: sorts the failures of one campaign by their cause. In doubt there are two bugs.
//
// Failures with the same first symptom are one bug. The first symptom is the first difference
// between a broker and the model (sim/rules/mechanism.h), or else the first violated
// rule. Which symptom of a bug comes first varies between runs, so a rarer first symptom joins a
// more frequent bug if
//   1. every run that begins with it shows that bug, too, and chance does not explain this; or
//   2. both name the same rule, and a run shows both.
// One run that shows it without that bug refutes the first case, however often they overlap. A bug
// that fails most runs meets every other one, which proves nothing.
//
// A run "shows" its symptoms, and the other differences at its first violation. A stuck cluster and
// the judge's codes count only where they come first: any bug may end in them.
#pragma once

#include "reports/results/results.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// The first symptom of a failure, such as "short_write_ignored" or "R9.vote". Falls back to
/// group_of() its signature if it has no symptoms (an older campaign, or a run that killed its
/// process) or has a planted bug, whose cause is known.
std::string first_symptom(const SeedResult& failure);

/// The symptoms after the first one, without those in which any bug may end.
std::vector<std::string> later_symptoms(const SeedResult& failure);

/// "R9" of "R9.vote". The checks of the broker and the budgets of L8 each count as a rule.
std::string_view rule_of_symptom(std::string_view symptom);

/// The runs of each scenario, those that passed included.
using RunCounts = std::map<std::string, std::uint64_t>;

/// Maps each first symptom to the name of its bug, which is that bug's most frequent first symptom.
/// The order of the failures does not matter.
std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures,
                                           const RunCounts& runs);

/// Identifies a bug across campaigns. Both lists are sorted.
struct BugMarks {
    std::string name;
    std::vector<std::string> symptoms;           // with which its failures may begin
    std::vector<std::string> consequences = {};  // what only comes later, or beside them

    void add(const BugMarks& more);
    [[nodiscard]] bool begins_with(const std::string& symptom) const;
    /// The symptom of this bug to which the failure belongs: its first one, or one that it shows
    /// after a consequence. A consequence alone may have any cause.
    [[nodiscard]] std::optional<std::string> symptom_in(const SeedResult& failure) const;
};
BugMarks marks_of(std::string name, const std::vector<const SeedResult*>& failures);

}  // namespace brokersim::reports
