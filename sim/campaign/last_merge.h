// The file last-merge.json, which names the inputs of the merge that wrote a folder's reports.
//
// The result files of that folder may be only some of these inputs, or none of them.
#pragma once

#include <expected>
#include <string>
#include <vector>

namespace brokersim {

inline constexpr const char* last_merge_file = "last-merge.json";

struct MergeInputs {
    std::vector<std::string> folders;
    std::string known;          // the file of known findings; empty: the campaign's
    std::string previous = {};  // the campaign to compare with; empty: that of the manifest
    bool only_new = false;
};

/// The text of last-merge.json for `folder`. Its paths are relative, so that the folders can move
/// together.
std::string last_merge_json(const std::string& folder, const MergeInputs& inputs);

bool was_merged(const std::string& folder);

/// The inputs of the reports in `folder`: the folder itself, unless a merge wrote them.
/// Errors: the file is damaged, or an input is gone.
std::expected<MergeInputs, std::string> inputs_of_reports(const std::string& folder);

}  // namespace brokersim
