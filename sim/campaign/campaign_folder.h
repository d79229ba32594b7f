// The files in the folder of a campaign, and the chunks that are still missing there.
#pragma once

#include "reports/results/manifest.h"
#include "reports/results/summary.h"
#include "sim/campaign/seed_plan.h"
#include "sim/search/corpus_file.h"

#include <cstdint>
#include <expected>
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

// Copies of a campaign's scenarios as they were at its start, since the originals may be edited
// while it runs.

/// Copies the files of every scenario, with those that they extend or name, to the campaign's
/// folder.
void keep_scenarios(const std::string& folder, const reports::Manifest& manifest);

/// The kept copy of a scenario; the path itself if there is none, as in campaigns of older builds.
std::string kept_path(const std::string& folder, const reports::Manifest& manifest,
                      const std::string& path);

// The corpus files of a campaign's folder: one that each shard keeps current, and corpus.jsonl,
// which joins them when the results are published.

inline constexpr const char* joined_corpus_file = "corpus.jsonl";

[[nodiscard]] std::string shard_corpus_path(const std::string& folder,
                                            const reports::Manifest& manifest);

/// The files of all shards in these folders, whatever the order of the folders.
[[nodiscard]] std::vector<std::string> shard_corpora_in(const std::vector<std::string>& folders);

/// Joins corpus files, and the corpora of campaign folders. Prints what it must skip: a corpus only
/// speeds a search up, so none of its faults stops a campaign.
[[nodiscard]] Corpus gather_corpus(const std::vector<std::string>& paths);

// The file last-merge.json, which names the inputs of the merge that wrote a folder's reports.
//
// The result files of that folder may be only some of these inputs, or none of them.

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
