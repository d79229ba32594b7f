// Opens a data directory: decides whether it fits the flags and is complete, and writes its
// manifest.
//
//   the directory has                         | the broker
//   ------------------------------------------+--------------------------------------------------
//   no files                                  | refuses, unless a flag says why (NewDisk)
//   logs, but no manifest                     | refuses, unless it has --new-cluster
//   a damaged manifest                        | refuses
//   another cluster, broker id or size        | refuses
//   topics that the flags do not begin with   | refuses
//   no hard state of a partition that it held | refuses; with --accept-loss, a partition that has
//                                             | no files and never had another replica begins anew
//   the files of an earlier release           | migrates them
//
// A refusal changes no file.
#pragma once

#include "broker_core/env/log.h"
#include "broker_core/server/blocking_disk.h"
#include "broker_core/server/config.h"
#include "broker_core/server/manifest.h"

#include <string>
#include <string_view>
#include <vector>

namespace broker::server {

inline constexpr std::string_view new_disk_advice =
    "use --new-cluster to form a new cluster, --new-disk if the former disk is lost permanently";

/// Returns the manifest, which is durable by then. Logs the reason of an error. Errors: not_found
/// (no manifest), foreign, invalid (other flags), unsupported, damaged (the manifest), corrupt (a
/// partition is missing), no_space, io_error.
Result<Manifest> open_directory(const ServerConfig& config, BlockingDisk& files, Log& log);

/// The topics in this content of the file manifest_name, of any release; none if it is unreadable.
std::vector<std::string> recorded_topics(std::string_view text);

}  // namespace broker::server
