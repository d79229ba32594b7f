// GuidedSearch: the coverage and the corpus of one shard, beside its plan of chunks.
//
// The driver takes the runs of earlier corpora from it, and tells it the new blocks of every run.
// It keeps the shard's corpus file current, and has result lines for the driver to write.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/reached_code.h"
#include "sim/coverage/changed_lines.h"
#include "sim/search/corpus_file.h"

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace brokersim {

// SearchChunks: collects the runs of a corpus in chunks, so that result files, `merge` and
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

    /// Returns whether these blocks have a line that no run had reached.
    bool add(std::span<const std::uint64_t> blocks);
    /// The lines that runs have first reached since the last call.
    [[nodiscard]] std::vector<reports::FileAndLine> take_new();

private:
    reports::ReachedCode code_;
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

class GuidedSearch {
public:
    /// before: the results of earlier attempts. The manifest must outlive this object.
    GuidedSearch(const reports::Manifest& manifest, const reports::Merge& before,
                 const SearchInputs& inputs, std::string corpus_path);

    [[nodiscard]] const std::string& executable() const { return executable_; }
    /// A run of an earlier corpus.
    struct Carried {
        const reports::CampaignScenario* scenario;
        CorpusEntry entry;
    };
    [[nodiscard]] bool has_carried() const { return !carried_.empty(); }
    [[nodiscard]] Carried take_carried();
    void on_carried(const Carried& carried, std::span<const std::uint64_t> new_blocks,
                    reports::SeedResult run);
    void on_planned(const reports::CampaignScenario& scenario,
                    std::span<const std::uint64_t> new_blocks, const reports::SeedResult& run);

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

    std::string executable_;
    std::string corpus_path_;
    SearchChunks chunks_;
    std::deque<Carried> carried_;
    Corpus kept_;  // in the order in which they ran
    ReachTracker reach_;
    std::optional<std::int64_t> flushed_ns_;
    bool has_warned_ = false;
};

}  // namespace brokersim
