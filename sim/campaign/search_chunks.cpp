// Numbers the chunks and their seeds.
#include "sim/campaign/search_chunks.h"

#include "reports/results/results.h"

namespace brokersim {

SearchChunks::SearchChunks(const reports::Manifest& manifest, const reports::Merge& before)
    : shards_{manifest.shards},
      next_{(reports::first_search_chunk / shards_ + 1) * shards_ + manifest.shard} {
    for (std::uint64_t const chunk : before.begun_chunks()) {
        if (chunk >= next_ && chunk % shards_ == manifest.shard) {
            next_ = chunk + shards_;
        }
    }
}

void SearchChunks::add(reports::SeedResult run) {
    auto const at = open_.try_emplace({run.scenario, run.scenario_hash}).first;
    reports::ChunkResult& chunk = at->second.chunk;
    chunk.scenario = run.scenario;
    chunk.scenario_hash = run.scenario_hash;
    run.k = chunk.seeds;
    at->second.add(run);
    if (chunk.seeds == reports::seeds_per_chunk || run.verdict == "fail") {
        close(std::move(open_.extract(at).mapped()));
    }
}

void SearchChunks::close(ClosedChunk open) {
    open.chunk.chunk = std::exchange(next_, next_ + shards_);
    for (reports::SeedResult& seed : open.seeds) {
        seed.k += open.chunk.chunk * reports::seeds_per_chunk;
    }
    closed_.push_back(std::move(open));
}

void SearchChunks::close_all() {
    for (auto& [scenario, open] : std::exchange(open_, {})) {
        close(std::move(open));
    }
}

std::vector<ClosedChunk> SearchChunks::take_closed() {
    return std::exchange(closed_, {});
}

}  // namespace brokersim
