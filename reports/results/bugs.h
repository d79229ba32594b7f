// Bugs: clusters the failures of one campaign by their probable cause.
//
// Failures with the same first symptom are one bug. The first symptom is the first difference
// between a broker and the model (sim/oracle/post_mortem/mechanism.h), or else the first violated
// rule.
// Which symptom of a bug comes first varies between runs, and the others often follow in the same
// run. So two clusters are merged as well. With L the larger cluster and S the smaller, they merge
// if
//   1. most runs of each show the other's symptom, or 3/4 of S's runs and 1/4 of L's do; or
//   2. S is at most half as large as L, and half of its runs show L's symptom; or
//   3. S is at most half as large as L, some of its runs show or resemble L's symptom, and the runs
//      of L that show or resemble S's symptom number at least half of S; or
//   4. S is at most 1/15 as large as L, and the runs of L that show S's symptom number at least
//      twice S; or
//   5. half of S's runs show or resemble L's symptom and S is at most 1/4 as large as L, or 3/4 of
//      them do and S is at most 1/3 as large; or
//   6. S is at most half as large as L and resembles nothing, and 3/4 of L's runs resemble S's
//      symptom: S is the general form of L's mechanism.
// A run "resembles" the other differences at its first violation.
//
// A frequent bug can therefore hide a rare one with the same symptom until it is fixed. Lists of
// findings still name every signature.
#pragma once

#include "reports/results/results.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace brokersim::reports {

/// The first symptom of a failure, such as "short_write_ignored" or "R9.vote". Falls back to
/// group_of() its signature if it has no symptoms (an older campaign, or a run that killed its
/// process) or has a planted bug, whose cause is known.
std::string first_symptom(const SeedResult& failure);

/// Maps each first symptom to the name of its bug, which is that bug's most frequent first symptom.
/// The order of the failures does not matter.
std::map<std::string, std::string> bugs_of(const std::vector<const SeedResult*>& failures);

/// Identifies a bug across campaigns. Both lists are sorted.
struct BugMarks {
    std::string name;
    std::vector<std::string> symptoms;           // with which its failures begin
    std::vector<std::string> consequences = {};  // the symptoms that only come later in them

    void add(const BugMarks& more);
};
BugMarks marks_of(std::string name, const std::vector<const SeedResult*>& failures);

/// The first symptoms of those failures that belong to this bug: its own symptoms, and its
/// consequences as long as they begin at most a tenth as many failures. Now and then a consequence
/// shows before its cause; if it often does, it has another cause.
std::set<std::string> symptoms_shown(const BugMarks& bug,
                                     const std::vector<const SeedResult*>& failures);

}  // namespace brokersim::reports
