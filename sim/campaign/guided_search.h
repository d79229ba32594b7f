// GuidedSearch: the search of one shard, beside its plan of chunks.
//
// The driver asks it for trials, and tells it the feedback of every run, also of planned ones. It
// keeps the shard's corpus file current, and has result lines for the driver to write.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/reached_code.h"
#include "sim/coverage/changed_lines.h"
#include "sim/search/corpus_file.h"
#include "sim/search/feedback.h"
#include "sim/search/searcher.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unistd.h>
#include <unordered_map>
#include <utility>
#include <vector>

namespace brokersim {

// SearchChunks: collects the runs of a guided search in chunks, so that result files, `merge` and
// the reports treat them like all others.
//
// A chunk holds runs of one scenario, and gets its number when it is closed: the shard's next one
// from reports::first_search_chunk on. So a killed shard leaves no gap.

/// A chunk with its seeds that did not pass.
struct ClosedChunk {
    reports::ChunkResult chunk;
    std::vector<reports::SeedResult> seeds;

    void add(const reports::SeedResult& seed) {
        chunk.add(seed);
        if (seed.verdict != "pass") {
            seeds.push_back(seed);
        }
    }
};

class SearchChunks {
public:
    /// before: the results of earlier attempts.
    SearchChunks(const reports::Manifest& manifest, const reports::Merge& before);

    /// Closes the run's chunk if that is full, or if the run has failed.
    void add(reports::SeedResult run);
    void close_all();
    [[nodiscard]] std::vector<ClosedChunk> take_closed();
    /// The number that the next chunk will get.
    [[nodiscard]] std::uint64_t next_number() const { return next_; }

private:
    void close(ClosedChunk open);

    std::uint64_t shards_;
    std::uint64_t next_;
    std::map<std::pair<std::string, std::string>, ClosedChunk> open_;  // by scenario and its hash
    std::vector<ClosedChunk> closed_;
};

// ReachTracker: turns the blocks that runs have executed into the result lines of
// reports/results/reached_code.h.

class ReachTracker {
public:
    ReachTracker(const CodeMap& map, const ChangedLines& changed);

    /// The lines that count, without times.
    [[nodiscard]] const reports::ReachedCode& code() const { return code_; }
    /// The blocks at which a search should aim: those of the changed lines, and of the lines before
    /// them in their functions, by which a run may come to them.
    [[nodiscard]] const std::set<std::uint64_t>& aims() const { return aims_; }

    void add(const Feedback& feedback);
    /// The lines that runs have first reached since the last call.
    [[nodiscard]] std::vector<reports::FileAndLine> take_new();

private:
    reports::ReachedCode code_;
    std::set<std::uint64_t> aims_;
    /// The lines of each block that has not run yet.
    std::unordered_map<std::uint64_t, std::vector<reports::FileAndLine>> awaited_;
    std::set<reports::FileAndLine> reached_;
    std::vector<reports::FileAndLine> new_;
};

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
