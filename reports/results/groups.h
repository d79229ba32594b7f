// Signature groups: sets of signatures that probably belong to one bug.
//
// A signature says how a bug showed first, and one bug shows in several ways: under other faults,
// at another kind of event, or to another rule that checks the same fact. Known findings are keyed
// by signature, so signatures stay as they are. bugs.h clusters failures by more than their
// signatures.
#pragma once

#include <string>
#include <string_view>

namespace brokersim::reports {

/// The group of a signature: drops the fault and the kind of event, so "R20/on_disk/clog" and
/// "R20/on_datagram/none" are both in "R20". A planted bug's name stays in front. All signatures of
/// an entry that was never written form one group, whichever rule noticed it; so do those of a
/// cluster that does not recover.
std::string group_of(std::string_view signature);
/// Whether signatures with these two rules can be in one group.
bool may_share_group(std::string_view rule, std::string_view other);

}  // namespace brokersim::reports
