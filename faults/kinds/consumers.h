// The arguments of the faults of consumer groups, which their swarm draws too.
#pragma once

#include "faults/kinds/kinds.h"

namespace brokersim::arg {

inline constexpr Argument<bool> replaced{"replaced",
                                         "whether a new instance starts while the old one stalls"};
inline constexpr auto group_action =
    Argument<GroupAction>{"action",
                          "what the administrator does; wrong_join: a stranger's requests that the "
                          "coordinator must refuse; any: drawn"}
        .of("any list describe delete set_offsets remove_member wrong_join");

}  // namespace brokersim::arg
