// Measurer: counts the seeds until the bug of an executable is found, campaign by campaign.
//
// A campaign runs its own sequence of seeds on the executable with the bug, and stops at the first
// detection: a seed that fails there and passes on the clean executable. If the clean run fails
// too, the seed is a false alarm and counts neither as found nor as missed. Both
// executables are workers of the campaign command, one pair per job. If the clean worker finishes
// the seed, a worker that dies counts as a detection (CRASH), and so does one that hangs (HANG).
#pragma once

#include "reports/results/results.h"
#include "sim/process/worker_count.h"
#include "sim/process/worker_process.h"
#include "sim/search/run_list.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// One bug in one scenario.
struct Measurement {
    std::string executable;
    std::string scenario;     // path; the bug that the file plants is ignored
    std::uint64_t seeds = 0;  // most seeds per campaign
};

struct FalseAlarm {
    std::uint64_t seed = 0;
    std::string verdict;  // verdict of the run without the planted bug
    std::vector<std::string> violated;
};

/// The result of one campaign.
struct CampaignOutcome {
    bool found = false;
    std::uint64_t seeds = 0;  // seeds run; if found, the last one detected the bug
    /// The first run that detected the bug; its verdict is empty if no run did.
    reports::SeedResult first;
    std::uint64_t voided = 0;  // seeds with a void or inconclusive run
    std::int64_t wall_ns = 0;
    std::vector<FalseAlarm> false_alarms;
    std::string trouble;  // a problem of the machine; the campaign does not count
    ListedRun run;        // with MeasureOptions::listed: the last one that was played
};

struct MeasureOptions {
    std::string clean;            // path of the executable without a bug
    std::uint64_t seed = 0;       // campaign c derives its seeds from this and c
    std::uint64_t campaigns = 1;  // number of campaigns per measurement
    std::uint32_t jobs = 1;
    std::uint64_t memory_mib = default_worker_mib;
    std::int64_t seed_timeout_ns = 60'000'000'000;
    std::function<bool()> stop;  // polled between waits; true: stop now
    /// If set, a campaign plays these runs instead of seeds of one scenario; nullptr ends it.
    std::function<const ListedRun*(std::uint64_t campaign, std::uint64_t index)> listed;
};

/// The campaign seed of campaign number `campaign`; seed_plan.h derives the seeds of its runs.
std::uint64_t campaign_seed(std::uint64_t seed, std::uint64_t campaign);

class Measurer {
public:
    Measurer(const std::vector<Measurement>& all, MeasureOptions options);
    ~Measurer();

    /// Returns outcomes by measurement, then by campaign. tell: called after every finished
    /// campaign. After a stop, unfinished campaigns have default outcomes.
    std::vector<std::vector<CampaignOutcome>> run(
        const std::function<void(std::size_t measurement, const CampaignOutcome&)>& tell);

private:
    /// A running campaign and its two workers.
    struct Slot {
        WorkerProcess planted;
        WorkerProcess clean;
        std::size_t measurement = 0;
        std::uint64_t campaign = 0;
        std::optional<CampaignOutcome> outcome;  // empty: idle
        bool asks_clean = false;
        std::int64_t began_ns = 0;  // start of the campaign
    };
    using Job = std::pair<std::size_t, std::uint64_t>;

    WorkerProcess& asked(Slot& slot) const;
    void assign(Slot& slot);
    void ask(Slot& slot, bool clean);
    void on_result(Slot& slot, reports::SeedResult result);
    void on_planted(Slot& slot, reports::SeedResult result);
    void on_clean(Slot& slot, const reports::SeedResult& result);
    void next_seed(Slot& slot);
    void on_end(Slot& slot, const WorkerEnd& end);
    void finish(Slot& slot);
    void poll_workers();
    [[nodiscard]] reports::SeedResult lost(const Slot& slot, const std::string& violated,
                                           const std::string& summary) const;

    const std::vector<Measurement>& all_;
    MeasureOptions options_;
    std::vector<std::unique_ptr<Slot>> slots_;
    std::deque<Job> jobs_;
    std::vector<std::vector<CampaignOutcome>> outcomes_;
    std::function<void(std::size_t, const CampaignOutcome&)> tell_;
};

}  // namespace brokersim
