// The status files of a campaign: each process writes its own, and `status` reads them all.
#pragma once

#include "reports/results/results.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace brokersim {

/// The counters of one shard, over all its attempts. Seeds count once their chunk is recorded, and
/// only in scenarios that must pass.
struct ShardState {
    reports::ChunkResult total;
    std::uint64_t chunks = 0;
    std::uint64_t chunks_in_all = 0;  // 0: only time limits the campaign
    std::int64_t elapsed_ns = 0;
    std::int64_t last_new_ns = -1;  // when the last new signature was seen; -1: never
    std::map<std::string, std::uint64_t> signatures;  // findings without a planted bug
    std::map<std::string, std::uint64_t> planted;     // the others
    std::map<std::string, reports::PinResult> pins;   // by path
    std::uint64_t rechecked = 0;
    std::uint64_t differences = 0;
    std::uint64_t troubles = 0;

    void add(const reports::ChunkResult& chunk, const reports::Manifest& manifest);
    void add(const reports::SeedResult& seed);
};

std::string host_name();

/// Writes the status file of this process. phase: "fuzz", "publish" or "over". end: why it is over.
/// Shards may share a folder, so each has its own file; status.json is a copy of the one written
/// last.
void write_status(const std::string& folder, const reports::Manifest& manifest,
                  const ShardState& state, std::string_view phase, std::string_view end = "");

/// The time that earlier attempts at this shard took; 0 if no status file records it.
std::int64_t time_spent_ns(const std::string& folder, const reports::Manifest& manifest);

/// The command that continues this part of the campaign.
std::string resume_command(const std::string& folder, std::uint32_t shard, std::uint32_t shards);

struct StatusTexts {
    std::string text;  // for people
    std::string json;
};
/// Sums up the status files of all shards, and checks whether their processes still run.
StatusTexts read_status(const std::string& folder);

}  // namespace brokersim
