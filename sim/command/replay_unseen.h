// Replays of runs that hang or crash their process, so that nothing can observe them to their end.
#pragma once

#include "sim/command/replay_command.h"
#include "sim/harness/subject.h"

namespace brokersim {

/// Replays the bundle of such a run in a process of its own, and compares how it ends.
ExitCode replay_unseen(const Subject& subject, const ReplayCommand& command);

/// Reports that the run has hung in this process's child.
ExitCode replay_hung(const Subject& subject, const ReplayCommand& command, const Hang& hang);

}  // namespace brokersim
