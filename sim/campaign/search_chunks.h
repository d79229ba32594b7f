// SearchChunks: collects the runs of a guided search in chunks, so that result files, `merge` and
// the reports treat them like all others.
//
// A chunk holds runs of one scenario, and gets its number when it is closed: the shard's next one
// from reports::first_search_chunk on. So a killed shard leaves no gap.
#pragma once

#include "reports/results/merge.h"

#include <cstdint>
#include <map>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace brokersim {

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

}  // namespace brokersim
