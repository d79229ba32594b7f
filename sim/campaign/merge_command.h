// `brokersim merge`: one result from the folders of a campaign's parts.
#pragma once

#include "sim/campaign/last_merge.h"
#include "sim/campaign/publish.h"

#include <expected>
#include <string>

namespace brokersim {

struct MergedParts {
    reports::Merge results;
    reports::Manifest manifest;
    PublishOptions options;
};
/// Reads the folders and the known findings; prints what is wrong with them.
std::expected<MergedParts, ExitCode> read_parts(const MergeInputs& inputs);

struct MergeCommand {
    MergeInputs inputs;
    std::string out;  // empty: the first folder
    std::string ci;
};
ExitCode merge_command(const MergeCommand& command);

}  // namespace brokersim
