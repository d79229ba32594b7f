// Driver: plays the pins and the chunks of one shard, and records their results.
//
// Happy path: a job plays the seeds of a chunk, and writes the chunk's line after the last one. If
// the plan says so, it plays the chunk again in another process and compares the two. In a guided
// campaign a job may be one run of an earlier corpus instead.
// Failure modes: a worker crashes or hangs (its seed is a finding, and a new worker continues the
// chunk); it runs out of memory or is killed from outside (the chunk runs once more); the disk is
// full (the command ends, and written results stay intact); a signal (running chunks get half a
// second, then they are dropped).
#pragma once

#include "scenarios/src/format/key_binding.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/prepare.h"
#include "sim/campaign/status.h"

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>

namespace brokersim {

class Driver {
public:
    /// Creates the result file of this attempt. The arguments must outlive the driver.
    Driver(const CampaignOptions& options, const PreparedCampaign& campaign,
           const StopSignal& stop);
    Driver(const Driver&) = delete;
    Driver& operator=(const Driver&) = delete;
    ~Driver();

    /// Runs until no chunk is left, the time is up or a stop is requested. Returns the reason:
    /// "done", "budget", "signal", "failure limit reached" or `refused`.
    std::string run();
    static constexpr const char* refused = "cannot start another process";

    [[nodiscard]] const ShardState& state() const { return state_; }

private:
    struct Played : ClosedChunk {
        bool is_complete = false;
        bool has_lost_seed = false;  // one crashed or hung, so the hash cannot be compared
    };
    enum class Pass : std::uint8_t { first, recheck };

    void continue_after(const reports::Merge& before);
    std::optional<Job> next_job();
    Job play_chunk(ChunkPlan plan);
    Job play_seeds(const ChunkPlan& plan, Pass pass, Played& played);
    Job play_carried(GuidedSearch::Carried carried);
    void compare(const Played& first, const Played& second);
    void record(const ClosedChunk& closed);
    void record_search(GuidedSearch::Flush flush);
    /// Returns whether the run had trouble.
    bool record_trouble(const SeedOutcome& outcome, reports::Trouble where);
    /// Appends a line with one write(), so that a kill loses at most that line.
    void write(const std::string& line);
    /// Does what is due from time to time. Returns false if the campaign must end at once.
    bool tick();
    [[nodiscard]] bool has_enough_failures() const;
    [[nodiscard]] std::string progress_line() const;

    const CampaignOptions& options_;
    const PreparedCampaign& campaign_;
    const StopSignal& stop_;
    reports::Manifest manifest_;  // with the paths of the kept scenarios
    SeedPlan plan_{manifest_};
    Reach const reach_ = reach_of_shards(campaign_.before, manifest_)[manifest_.shard];
    ChunkOrder order_{plan_, manifest_.shard, reach_};
    std::optional<GuidedSearch> search_;
    std::set<std::uint64_t> done_;  // chunks that earlier attempts have recorded
    /// Chunks that those began, or did not recheck. They run first, even if the time is up.
    std::deque<ChunkPlan> again_;
    ShardState state_;
    std::uint64_t new_failures_ = 0;  // in this attempt, without known findings
    std::int64_t began_ns_ = 0;
    std::optional<std::int64_t> status_at_ns_;
    bool is_time_up_ = false;
    bool is_refused_ = false;
    std::string path_;  // of the result file
    int file_ = -1;
    Runner runner_{campaign_.runner(options_), &stop_, second_ns / 2};
};

}  // namespace brokersim
