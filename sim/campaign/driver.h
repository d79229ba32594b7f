// Driver: gives chunks to worker processes, records their results, and handles their failures.
//
// Happy path: each slot has a worker; the worker receives a chunk and answers seed by seed, and the
// chunk's line is written after its last seed. Chunks that run twice are compared at once.
// In a guided campaign a slot may get one trial of the search instead of a chunk.
// Failure modes: a worker dies (the seed that it was running is a finding, or a machine problem if
// the worker was out of memory or killed from outside; a new worker continues the chunk); a seed
// exceeds the time limit (its worker is killed, a finding); the disk is full (everything stops,
// written results stay intact); a signal (running chunks get half a second, then they are dropped).
#pragma once

#include "reports/results/results.h"
#include "reports/results/triage.h"
#include "sim/campaign/chunk_order.h"
#include "sim/campaign/guided_search.h"
#include "sim/campaign/result_file.h"
#include "sim/harness/seed_plan.h"
#include "sim/process/worker_count.h"
#include "sim/process/worker_process.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace brokersim {

/// Counters of this shard of the campaign, over all attempts.
struct DriverState {
    std::uint64_t seeds = 0;
    std::uint64_t chunks = 0;
    std::uint64_t failed = 0;
    std::uint64_t voided = 0;
    std::uint64_t inconclusive = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t elapsed_ns = 0;
    std::int64_t last_new_ns = -1;  // when the last new signature was seen; -1: none
    /// The number of findings per signature, in runs without a planted bug.
    std::map<std::string, std::uint64_t> signatures;
    std::map<std::string, std::uint64_t> planted;    // findings per signature, planted bugs
    std::map<std::string, reports::PinResult> pins;  // by path
    std::set<std::uint32_t> probes;
    std::uint64_t rechecked = 0;
    std::uint64_t differences = 0;
    std::uint64_t troubles = 0;
    /// The number of chunks planned for this shard; none if the campaign has no seed count.
    std::optional<std::uint64_t> chunks_in_all;
};

struct DriverOptions {
    std::uint32_t jobs = 1;
    std::int64_t budget_ns = 0;  // for this attempt; 0: no time limit
    std::int64_t seed_timeout_ns = 60'000'000'000;
    std::uint64_t memory_mib = default_worker_mib;
    std::uint64_t failures_max = 0;  // stop after this many unexpected failures; 0: never
    reports::Background background;  // failures that it tolerates do not count for failures_max
    DriverState before;              // the counters of earlier attempts
    std::set<std::uint64_t> done;    // chunks that earlier attempts finished
    /// The chunks whose determinism earlier attempts have checked by a second run.
    std::set<std::uint64_t> rechecked;
    /// The chunks that earlier attempts began. Unfinished ones run even if the time budget is used
    /// up.
    Reach reach;
    std::function<bool()> stop;      // polled a few times a second
    GuidedSearch* search = nullptr;  // nullptr: the campaign is random
};

enum class DriverEnd : std::uint8_t { done, budget, stopped, disk_full, no_process, failures };

class Driver {
public:
    Driver(const reports::Manifest& manifest, ResultFile& results, DriverOptions options);
    Driver(const Driver&) = delete;
    Driver& operator=(const Driver&) = delete;
    ~Driver();

    /// Runs chunks until none is left, the time is up or a stop is requested. tell: a progress
    /// callback, called at least ten times a second.
    DriverEnd run(const std::function<void(const DriverState&)>& tell);
    [[nodiscard]] const DriverState& state() const { return state_; }

private:
    struct Job {
        ChunkPlan plan;
        /// The result of the chunk's first run; set only if this job reruns it to check
        /// determinism.
        std::optional<reports::ChunkResult> first;
        std::uint32_t troubles = 0;
    };
    struct Slot {
        WorkerProcess plain;
        /// Runs brokersim-search, which starts slowly, so the slot keeps it while `plain` works.
        WorkerProcess covered;
        WorkerProcess* process = &plain;  // the one that was asked last
        std::optional<Job> job;
        std::optional<Searcher::Trial> trial;  // instead of a job
        Feedback feedback;                     // of the seed whose line comes next
        std::uint64_t next_k = 0;              // index of the current or next seed
        reports::ChunkResult chunk;
        std::vector<reports::SeedResult> seeds;  // to be written to the result file
        bool lost = false;  // a seed crashed or hung, so the chunk's hash cannot be compared

        [[nodiscard]] bool is_busy() const { return job || trial; }
    };

    std::optional<Job> next_job();
    bool assign(Slot& slot, Job job);
    bool send(Slot& slot);
    /// Returns false if the plan is used up, or no process can start.
    bool give_work(Slot& slot);
    bool begin_trial(Slot& slot);
    void end_trial(Slot& slot, const reports::SeedResult& run);
    void write_search_news(GuidedSearch::Flush flush);
    void record(const reports::ChunkResult& chunk, const std::vector<reports::SeedResult>& seeds,
                bool is_canary);
    void count(const reports::SeedResult& seed);
    void on_line(Slot& slot, const std::string& line);
    void take(Slot& slot, const reports::SeedResult& seed);
    void finish(Slot& slot);
    void on_worker_end(Slot& slot, const WorkerEnd& end);
    void on_trouble(Slot& slot, const std::string& trouble);
    /// Waits up to 0.1 s for the workers, handles their output, and charges the elapsed time to the
    /// running chunks.
    void poll_workers();
    [[nodiscard]] bool counts_seeds(const Slot& slot) const;
    /// Subtracts the seeds of an unfinished chunk from the counters, because it is not recorded.
    void discard_chunk(const Slot& slot);
    void kill_workers();
    [[nodiscard]] bool busy() const;
    void write(const std::string& line);
    [[nodiscard]] std::string executable_for(const reports::CampaignScenario& scenario) const;

    const reports::Manifest& manifest_;
    SeedPlan plan_;
    ResultFile& results_;
    DriverOptions options_;
    std::vector<std::unique_ptr<Slot>> slots_;
    std::deque<Job> again_;  // chunks to repeat; they run before new chunks
    ChunkOrder order_;
    DriverState state_;
    std::uint64_t new_failures_ = 0;  // failures in this attempt, without known findings
    bool disk_full_ = false;
    bool no_process_ = false;
    std::int64_t began_ns_ = 0;
    std::int64_t charged_until_ns_ = 0;
};

}  // namespace brokersim
