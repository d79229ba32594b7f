// `brokersim regress`: replays the pinned failures.
#pragma once

#include "reports/results/results.h"
#include "sim/process/exit_code.h"
#include "sim/process/stop_signal.h"

#include <string>
#include <vector>

namespace brokersim {

struct RegressCommand {
    /// A bundle to pin. If the folder is the project's own, its seed is also added to the
    /// scenario's regressions. Empty: replay all pins.
    std::string pin;
    std::string folder = "scenarios/regressions";
};
/// Every pinned failure below the folder, sorted: *.repro.json, and copies that were renamed.
/// Throws std::system_error if a folder cannot be listed.
std::vector<std::string> find_pins(const std::string& folder);

/// Whether this build can replay the pin at `path`. If not, prints the reason.
bool is_pin_readable(const std::string& path);
/// Whether this build can replay every pin below the folder. Prints each problem.
bool are_pins_readable(const std::string& folder);

/// Replays these pinned failures in their order, and prints each outcome. A failure of the clean
/// broker must be gone, in a run that passes (else the pin is stale); a planted bug must still
/// fail in the same way. After `stop`, the remaining pins have no result.
std::vector<reports::PinResult> replay_pins(const std::vector<std::string>& paths,
                                            const StopSignal* stop = nullptr);
/// The exit code for these results: 0, 1 (a failure is back), 4 (not deterministic), or 6 (a pin is
/// stale).
ExitCode code_of(const std::vector<reports::PinResult>& pins);

/// Exit codes: those of code_of(), and 5 if there is no pin.
ExitCode regress_command(const RegressCommand& command);

}  // namespace brokersim
