// `brokersim merge`: one result from the folders of a campaign's parts.
#pragma once

#include "reports/results/merge.h"
#include "sim/campaign/publish.h"
#include "sim/process/exit_code.h"

#include <string>

namespace brokersim {

struct MergedParts {
    reports::Merge results;
    reports::Manifest manifest;
    PublishOptions options;
};
/// Reads the folders and the known findings.
MergedParts read_parts(const MergeInputs& inputs);

/// Publishes their results in the folder `out`. ci: see PublishOptions.
ExitCode merge_parts(const MergeInputs& inputs, const std::string& out, const std::string& ci);

}  // namespace brokersim
