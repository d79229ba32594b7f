// One job for each campaign, which alternates between a worker with the bug and one without.
#include "sim/mutants/measure.h"

#include "broker_core/base/hash.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"
#include "sim/runner/protocol.h"

#include <fmt/format.h>

namespace brokersim {
namespace {

Job search_for_bug(Runner& runner, SeedRequest planted, const RunAt& run_at,
                   CampaignOutcome& outcome) {
    std::int64_t const began_ns = wall_clock_ns();
    planted.diagnose = false;
    while (!outcome.found && outcome.trouble.empty()) {
        std::optional<ListedRun> const run = run_at(outcome.seeds);
        if (!run) {
            break;
        }
        outcome.run = *run;
        planted.path = run->path;
        planted.seed = run->seed;
        Call call = runner.call(planted);
        co_yield call;
        SeedOutcome last = runner.outcome(planted, call);
        if (last.end &&
            last.end->cause == "memory") {  // the run without the bug tells whose fault that is
            last = {{.seed = run->seed, .verdict = "fail", .violated = {"CRASH"}}};
        }
        if (reports::SeedResult const with_bug = last.result; with_bug.verdict == "fail") {
            SeedRequest const clean{.path = run->path, .seed = run->seed, .diagnose = false};
            call = runner.call(clean);
            co_yield call;
            last = runner.outcome(clean, call);
            outcome.found = last.result.verdict == "pass";
            if (outcome.found) {
                outcome.first = with_bug;
            } else if (last.result.verdict == "fail") {
                outcome.false_alarms.push_back(
                    {run->seed, last.result.verdict, last.result.violated});
                say("{}: false alarm: seed {:#x} fails without the bug\n", planted.bug, run->seed);
            }
        }
        if (last.is_trouble()) {
            // If the machine is not at fault, this seed needs too much memory.
            outcome.trouble = fmt::format("seed {:#x}: {}", run->seed, last.end->text);
        } else {
            ++outcome.seeds;
            outcome.voided +=
                last.result.verdict != "pass" && last.result.verdict != "fail" ? 1U : 0U;
        }
    }
    outcome.wall_ns = wall_clock_ns() - began_ns;
}

}  // namespace

std::uint64_t campaign_seed(std::uint64_t seed, std::uint64_t campaign) {
    return broker::fold64(broker::mix64(seed), campaign);
}
void measure(std::vector<Measurement>& all, const RunnerOptions& options) {
    StopSignal const stop;
    Runner runner{options.limited(), &stop};
    std::vector<Job> jobs;
    for (auto& [planted, campaigns, outcomes] : all) {
        outcomes.resize(campaigns.size());
        for (std::size_t i = 0; i < campaigns.size(); ++i) {
            jobs.push_back(search_for_bug(runner, planted, campaigns[i], outcomes[i]));
        }
    }
    std::size_t begun = 0;
    runner.run(
        [&] {
            return begun < jobs.size() ? std::optional{std::move(jobs[begun++])} : std::nullopt;
        },
        [&] { return fmt::format("campaign {} of {}", begun, jobs.size()); });
    if (stop.asked()) {
        fail_with(stop.exit_code(), "stopped: nothing was measured");
    }
}

}  // namespace brokersim
