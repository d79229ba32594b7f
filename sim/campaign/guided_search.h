// GuidedSearch: the search of one shard, beside its plan of chunks.
//
// The driver asks it for trials, and tells it the feedback of every run, also of planned ones. It
// keeps the shard's corpus file current, and has result lines for the driver to write.
#pragma once

#include "sim/campaign/reach_tracker.h"
#include "sim/campaign/search_chunks.h"
#include "sim/search/corpus_file.h"
#include "sim/search/searcher.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// All that a search needs from outside its campaign.
struct SearchInputs {
    std::string executable;  // brokersim-search
    CodeMap map;
    ChangedLines changed;
    Corpus corpus;
};

/// For a Searcher: the weight of each scenario of the manifest, or 0 if it is not to be searched.
[[nodiscard]] std::vector<std::uint64_t> search_weights(const reports::Manifest& manifest);
/// The entries whose scenarios are searched in this campaign. Prints how many others there are.
[[nodiscard]] std::vector<SearchInput> inputs_of(const Corpus& corpus,
                                                 const reports::Manifest& manifest);

class GuidedSearch {
public:
    /// before: the results of earlier attempts. The manifest must outlive this object.
    GuidedSearch(const reports::Manifest& manifest, const reports::Merge& before,
                 const SearchInputs& inputs, std::string corpus_path);

    [[nodiscard]] const std::string& executable() const { return executable_; }
    [[nodiscard]] Searcher::Trial next() { return searcher_.next(); }
    /// feedback: empty if the run has ended its worker.
    void on_trial(const Searcher::Trial& trial, const Feedback& feedback, reports::SeedResult run);
    void on_planned(std::size_t scenario, const Feedback& feedback, const reports::SeedResult& run);

    struct News {
        std::vector<ClosedChunk> chunks;
        std::vector<std::string> lines;  // about the reached code
    };
    enum class Flush : std::uint8_t { if_due, now };
    /// The results since the last call. From time to time, it closes all chunks and saves the
    /// corpus, so that a kill loses at most a twentieth of the search.
    [[nodiscard]] News take_news(std::int64_t elapsed_ns, Flush flush);

private:
    void save_corpus();

    const reports::Manifest& manifest_;
    std::string executable_;
    std::string corpus_path_;
    SearchChunks chunks_;
    Searcher searcher_;
    ReachTracker reach_;
    std::optional<std::int64_t> flushed_ns_;
    bool has_warned_ = false;
};

}  // namespace brokersim
