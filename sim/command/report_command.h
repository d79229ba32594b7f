// `brokersim report`: a finding, a run or a campaign as one HTML file.
#pragma once

#include "sim/harness/bundle.h"
#include "sim/process/exit_code.h"
#include "sim/run.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct ReportCommand {
    std::string subject;                   // a bundle, the folder of a campaign, or a scenario
    std::optional<std::uint64_t> seed;     // required if the subject is a scenario
    bool inevitable = false;               // add the failure-rate curve of `replay --inevitable`
    std::optional<std::uint64_t> futures;  // reruns per point of the failure-rate curve
    std::string out;  // empty: report.html in the folder, or a file in the current one
};

/// Writes the file and prints its path. Exit codes: ok, even if the page shows a failure; usage,
/// scenario or cannot_judge, as find_subject() returns them; environment, if the file cannot be
/// written.
ExitCode report_command(const ReportCommand& command, const std::vector<std::string>& arguments);

}  // namespace brokersim
