// The file of known findings: the bugs and signatures that a campaign tolerates, each until a date.
#pragma once

#include "reports/results/manifest.h"
#include "reports/results/triage.h"

#include <string>
#include <vector>

namespace brokersim {

/// Reads a file of known findings; with an empty path, the project's file, if it exists. Prints
/// every mistake in it, including impossible signatures and invalid dates, and then ends the
/// command.
std::vector<reports::KnownFinding> read_known(const std::string& path);

/// The path of the campaign's known findings. If the campaign named a file that is gone, prints
/// that and returns "". If it named none and the working directory has none, returns the file in
/// the directory where the campaign began.
std::string known_path_of(const reports::Manifest& manifest);

}  // namespace brokersim
