// The file of known findings: what a campaign tolerates, until when.
#pragma once

#include "reports/results/known.h"
#include "reports/results/results.h"
#include "sim/process/exit_code.h"

#include <tl/expected.hpp>

#include <string>
#include <vector>

namespace brokersim {

/// Reads a file of known findings; with an empty path, the project's, if it exists. Prints every
/// mistake in it, also a signature that no finding can have, and a date that no calendar has.
tl::expected<std::vector<reports::KnownFinding>, ExitCode> read_known(const std::string& path);

/// The file that a campaign was given, if it is still there; else says so, and returns "". If it
/// was given none and the working directory has none: that of the directory where it began.
std::string known_path_of(const reports::Manifest& manifest);

}  // namespace brokersim
