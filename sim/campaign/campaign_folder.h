// The folder of a campaign: its manifest, its result files, and what they lack.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "reports/results/summary.h"
#include "sim/campaign/chunk_order.h"
#include "sim/process/exit_code.h"

#include <tl/expected.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// "shard-03-of-16": how the names of a part's result files begin.
std::string shard_name(const reports::Manifest& manifest);

/// Reads `folder`/manifest.json; prints what is wrong with it.
tl::expected<reports::Manifest, ExitCode> read_manifest(const std::string& folder);

/// Creates `folder`/manifest.json unless another part of the campaign did so first, and returns
/// whether this call did. Errors: why it could not.
tl::expected<bool, std::string> create_manifest(const std::string& folder,
                                                const reports::Manifest& manifest);

/// The parts that have results in `folder`, counted from 0, ascending.
std::vector<std::uint32_t> begun_shards(const std::string& folder);

/// Whether a file of a campaign's folder holds the results of a shard; it may be compressed.
bool is_result_file(const std::string& name);

/// Adds every result file of a folder. Returns false if one cannot be read.
bool add_results(const std::string& folder, reports::Merge& merge);

/// By shard: the chunks that need results, however little time it has. These are the chunks that
/// its order puts before those that it began, and its first once any shard has a result.
std::vector<Reach> reach_of_shards(const reports::Merge& merge, const reports::Manifest& manifest);

/// The chunks of the manifest's plan that the results lack.
std::vector<reports::Hole> holes_of(const reports::Merge& merge, const reports::Manifest& manifest,
                                    bool whole);

/// The file of the last attempt at each shard that did not come to its end; only of the manifest's
/// shard, if `whole` is false.
std::vector<std::string> unended_shards(const reports::Merge& merge,
                                        const reports::Manifest& manifest, bool whole);

/// A sentence for each shard that ended before its budget did, in a campaign that only time limits.
/// In other campaigns, such a shard lacks chunks.
std::vector<std::string> stopped_shards(const reports::Merge& merge,
                                        const reports::Manifest& manifest, bool whole);

}  // namespace brokersim
