// Whether the runs of a search execute the lines that a patch changes.
#pragma once

#include "sim/mutants/listed_runs.h"
#include "sim/mutants/patch_file.h"

#include <expected>
#include <span>
#include <string>

namespace brokersim {

/// Plays the lists with brokersim-search until a run executes such a line, in the broker without
/// the patch. The error is a message for the user.
std::expected<bool, std::string> reaches_patch(std::span<ListedRuns> lists, const PatchFile& patch);

}  // namespace brokersim
