// Groups: signatures that probably name one bug.
//
// A signature says how a bug showed first, and one bug shows in several ways: under other faults,
// at another kind of event, or to another rule that looks at the same fact. Known findings refer to
// signatures, so those stay as they are. bugs.h tells bugs apart by more than signatures.
#pragma once

#include <string>
#include <string_view>

namespace brokersim::reports {

/// "R20/on_disk/clog" and "R20/on_datagram/none" are both in "R20"; a planted bug's name stays in
/// front. Leaves out the fault and the kind of event. An entry that was never written, and a
/// cluster that does not recover, are each one group whichever rule noticed.
std::string group_of(std::string_view signature);

}  // namespace brokersim::reports
