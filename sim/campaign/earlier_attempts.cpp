// Adds up the results of one shard.
#include "sim/campaign/earlier_attempts.h"

#include "sim/campaign/campaign_folder.h"

namespace brokersim {

void continue_after(const reports::Merge& merge, const reports::Manifest& manifest,
                    std::int64_t spent_ns, DriverOptions& options) {
    auto const is_own = [&](std::uint64_t chunk) {
        return chunk % manifest.shards == manifest.shard;
    };
    std::set<std::uint64_t> again;
    for (const reports::ChunkResult* const chunk : merge.chunks_without_finding()) {
        again.insert(chunk->chunk);
    }
    std::set<std::string> const canaries = reports::canary_hashes(manifest);
    options.reach = reach_of_shards(merge, manifest)[manifest.shard];
    DriverState& before = options.before;
    before.elapsed_ns = spent_ns;
    before.pins = merge.pins();
    for (const auto& [number, chunk] : merge.chunks()) {
        if (!is_own(number) || again.contains(number)) {
            continue;
        }
        options.done.insert(number);
        ++before.chunks;
        if (!chunk.mutant.empty() || canaries.contains(chunk.scenario_hash)) {
            continue;
        }
        before.seeds += chunk.seeds;
        before.failed += chunk.failed;
        before.voided += chunk.voided;
        before.inconclusive += chunk.inconclusive;
        before.virtual_ns += chunk.virtual_ns;
        before.probes.insert(chunk.probes.begin(), chunk.probes.end());
    }
    for (const reports::SeedResult& seed : merge.seeds()) {
        std::uint64_t const chunk = seed.k / reports::seeds_per_chunk;
        if (reports::is_finding(seed) && options.done.contains(chunk)) {
            ++(seed.mutant.empty() ? before.signatures : before.planted)[seed.signature];
        }
    }
    for (const auto& [chunk, recheck] : merge.rechecks()) {
        if (is_own(chunk)) {
            options.rechecked.insert(chunk);
            ++before.rechecked;
            before.differences += recheck.equal ? 0 : 1;
        }
    }
}

}  // namespace brokersim
