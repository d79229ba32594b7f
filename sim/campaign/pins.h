// Pinned failures: bundles that `regress` and the first shard of every campaign replay.
#pragma once

#include "reports/results/merge.h"
#include "sim/process/exit_code.h"
#include "sim/runner/runner.h"

#include <string>
#include <vector>

namespace brokersim {

inline constexpr const char* usual_pins = "scenarios/regressions";

/// Copies a bundle's repro.json below `folder`. If that is the usual one, also adds the seed to the
/// scenario's regressions.
void pin_failure(const std::string& bundle, const std::string& folder);

/// Every pinned failure below the folder, sorted: *.repro.json, and copies that were renamed.
/// Throws std::system_error if a folder cannot be listed.
std::vector<std::string> find_pins(const std::string& folder);

/// Prints why this build cannot replay some of these pins, and then ends the command.
void require_pins(const std::vector<std::string>& paths);

/// Replays pinned failures, and prints each outcome. A failure of the clean broker must be gone, in
/// a run that passes (else the pin is stale); a planted bug must still fail in the same way. A path
/// that does not exist is tried below `home`. After a stop, the remaining pins have no result.
std::vector<reports::PinResult> replay_pins(const std::vector<std::string>& paths,
                                            const std::string& home, Runner& runner);

/// The exit code for these results: 0, 1 (a failure is back), 4 (not deterministic), or 6 (a pin is
/// stale).
ExitCode code_of(const std::vector<reports::PinResult>& pins);

/// The pins that a campaign has yet to replay, of those that its manifest lists, and those that
/// exist now in its original directory or in the current one.
std::vector<std::string> open_pins(const reports::Manifest& manifest,
                                   const reports::Merge& results);

}  // namespace brokersim
