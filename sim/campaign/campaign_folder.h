// The folder of a campaign: its manifest, its result files, and the chunks that are still missing.
#pragma once

#include "reports/results/manifest.h"
#include "reports/results/summary.h"
#include "sim/campaign/chunk_order.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// The prefix of a shard's result files, such as "shard-03-of-16".
std::string shard_name(const reports::Manifest& manifest);

reports::Manifest read_manifest(const std::string& folder);

/// Creates `folder`/manifest.json unless another part of the campaign did so first, and returns
/// whether this call did.
bool create_manifest(const std::string& folder, const reports::Manifest& manifest);

/// The indexes (from 0, ascending) of the shards that have results in `folder`.
std::vector<std::uint32_t> begun_shards(const std::string& folder);

/// Whether a file of a campaign's folder holds the results of a shard; it may be compressed.
bool is_result_file(const std::string& name);

/// Adds every result file of a folder.
void add_results(const std::string& folder, reports::Merge& merge);

/// For each shard, the chunks that must have results even if the shard ran out of time: all up to
/// the last chunk that it began. Once any shard has a result, every shard's first chunk is
/// required.
std::vector<Reach> reach_of_shards(const reports::Merge& merge, const reports::Manifest& manifest);

/// The chunks of the manifest's plan that the results lack.
std::vector<reports::Hole> holes_of(const reports::Merge& merge, const reports::Manifest& manifest,
                                    bool whole);

/// For each shard whose last attempt has no end record, that attempt's result file. If `whole` is
/// false, only the manifest's own shard is examined.
std::vector<std::string> unended_shards(const reports::Merge& merge,
                                        const reports::Manifest& manifest, bool whole);

/// One message for each shard that stopped before its time budget was used up. Applies only to
/// campaigns without a seed count; with a seed count, an early stop shows as missing chunks.
std::vector<std::string> stopped_shards(const reports::Merge& merge,
                                        const reports::Manifest& manifest, bool whole);

}  // namespace brokersim
