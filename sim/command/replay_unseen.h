// Replays runs that hang or crash their process, and so cannot be observed to their end.
#pragma once

#include "sim/command/replay_command.h"
#include "sim/harness/subject.h"

namespace brokersim {

/// Replays the bundle of a run that hung or crashed in a child process, and checks whether the
/// replay ends in the same way.
ExitCode replay_unseen(const Subject& subject, const ReplayCommand& command);

/// Reports a replay that the watchdog has ended, and compares it with the bundle, if there is one.
ExitCode replay_hung(const Subject& subject, const ReplayCommand& command, const Hang& hang);

}  // namespace brokersim
