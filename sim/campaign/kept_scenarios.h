// Copies of a campaign's scenarios as they were at its start, since the originals may be edited
// while it runs.
#pragma once

#include "reports/results/manifest.h"

#include <string>

namespace brokersim {

/// Copies the files of every scenario, with those that they extend or name, to the campaign's
/// folder.
void keep_scenarios(const std::string& folder, const reports::Manifest& manifest);

/// The kept copy of a scenario; the path itself if there is none, as in campaigns of older builds.
std::string kept_path(const std::string& folder, const reports::Manifest& manifest,
                      const std::string& path);

}  // namespace brokersim
