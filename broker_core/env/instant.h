// Instant: the time that a node receives with every event.
#pragma once

#include "broker_core/base/time.h"

namespace broker {

/// Both clocks of a machine at one moment. Deadlines use `monotonic`, which never goes backwards;
/// record timestamps use `wall`, which may jump. No safety property depends on either.
struct Instant {
    Time monotonic;
    Time wall;
};

}  // namespace broker
