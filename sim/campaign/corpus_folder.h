// The corpus files of a campaign's folder: one that each shard keeps current, and corpus.jsonl,
// which joins them when the results are published.
#pragma once

#include "reports/results/manifest.h"
#include "sim/search/corpus_file.h"

#include <string>
#include <vector>

namespace brokersim {

inline constexpr const char* joined_corpus_file = "corpus.jsonl";

[[nodiscard]] std::string shard_corpus_path(const std::string& folder,
                                            const reports::Manifest& manifest);

/// The files of all shards in these folders, whatever the order of the folders.
[[nodiscard]] std::vector<std::string> shard_corpora_in(const std::vector<std::string>& folders);

/// Joins corpus files, and the corpora of campaign folders. Prints what it must skip: a corpus only
/// speeds a search up, so none of its faults stops a campaign.
[[nodiscard]] Corpus gather_corpus(const std::vector<std::string>& paths);

}  // namespace brokersim
