// The jobs of a campaign, and the counters of its progress.
#include "sim/campaign/driver.h"

#include "broker_core/base/probes.h"
#include "files/varied_path.h"
#include "scenarios/src/format/variation.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/guided_search.h"
#include "sim/campaign/new_manifest.h"
#include "sim/campaign/pins.h"
#include "sim/campaign/seed_plan.h"
#include "sim/planted/mutant.h"
#include "sim/planted/mutant_build.h"
#include "sim/planted/planted_name.h"
#include "sim/process/own_executable.h"
#include "sim/process/print.h"
#include "sim/runner/protocol.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <ranges>
#include <unistd.h>
#include <vector>

// GCC reports a mismatch if it inlines a generator's operator new, but not its operator delete.
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"

namespace brokersim {
namespace {

/// The number of the shard's next attempt, which equals the count of its result files in `folder`.
std::uint32_t next_attempt(const std::string& folder, const std::string& shard) {
    std::error_code error;
    return static_cast<std::uint32_t>(std::ranges::count_if(
        std::filesystem::directory_iterator{folder, error}, [&](const auto& entry) {
            std::string const name = entry.path().filename();
            return name.starts_with(shard) && is_result_file(name);
        }));
}

}  // namespace

Driver::Driver(const CampaignOptions& options, const PreparedCampaign& campaign,
               const StopSignal& stop)
    : options_{options}, campaign_{campaign}, stop_{stop}, manifest_{campaign.manifest} {
    for (reports::CampaignScenario& one : manifest_.scenarios) {
        one.path = kept_path(campaign.folder, campaign.manifest, one.path);
    }
    if (campaign.search) {
        search_.emplace(manifest_, campaign.before, *campaign.search,
                        shard_corpus_path(campaign.folder, manifest_));
    }
    continue_after(campaign.before);
    std::uint32_t const attempt = next_attempt(campaign.folder, shard_name(manifest_));
    std::string host = host_name();
    std::ranges::replace(host, '/', '-');
    path_ = fmt::format("{}/{}.a{}.{}.{}.jsonl", campaign.folder, shard_name(manifest_), attempt,
                        host, getpid());
    file_ = open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    if (file_ < 0) {
        fail_with(ExitCode::environment, "cannot write {}: {}", path_, std::strerror(errno));
    }
    write(reports::start_line(manifest_, host, getpid(), attempt));
}

Driver::~Driver() {
    close(file_);
}

void Driver::continue_after(const reports::Merge& before) {
    auto const is_own = [&](std::uint64_t chunk) {
        return chunk % manifest_.shards == manifest_.shard;
    };
    std::vector<const reports::ChunkResult*> const damaged = before.chunks_without_finding();
    for (const auto& [number, chunk] : before.chunks()) {
        if (is_own(number) && !std::ranges::contains(damaged, &chunk)) {
            done_.insert(number);
            state_.add(chunk, manifest_);
        }
    }
    for (const reports::SeedResult& seed : before.seeds()) {
        if (done_.contains(seed.k / reports::seeds_per_chunk)) {
            state_.add(seed);
        }
    }
    for (const auto& [chunk, recheck] : before.rechecks()) {
        state_.rechecked += is_own(chunk) ? 1U : 0U;
        state_.differences += is_own(chunk) && !recheck.equal ? 1U : 0U;
    }
    state_.pins = before.pins();
    state_.elapsed_ns = campaign_.spent_ns;
    state_.last_new_ns = -1;
    state_.chunks_in_all = plan_.chunks_of(manifest_.shard, manifest_.shards).value_or(0);
    for (std::uint64_t chunk = manifest_.shard; chunk < reach_.end(); chunk += manifest_.shards) {
        if (plan_.has(chunk) &&
            (done_.contains(chunk) ? plan_.at(chunk).twice && !before.rechecks().contains(chunk)
                                   : reach_.covers(plan_.at(chunk)))) {
            again_.push_back(plan_.at(chunk));
        }
    }
}

void Driver::write(const std::string& line) {
    std::string const text = line + "\n";
    off_t const before = lseek(file_, 0, SEEK_END);
    if (TEMP_FAILURE_RETRY(::write(file_, text.data(), text.size())) != std::ssize(text)) {
        std::ignore = ftruncate(file_, before);  // if half a line remains, readers skip it
        write_status(campaign_.folder, manifest_, state_, "over", "disk full");
        fail_with(ExitCode::environment,
                  "the disk is full; the results in {} are intact, and --resume continues it",
                  path_);
    }
}

void Driver::record(const ClosedChunk& closed) {
    for (const reports::SeedResult& seed : closed.seeds) {
        write(reports::to_json(seed));
        state_.add(seed);
        bool const is_new = reports::is_finding(seed) && seed.mutant.empty() &&
                            !campaign_.background.tolerates(seed);
        new_failures_ += is_new ? 1U : 0U;
    }
    write(reports::to_json(closed.chunk));
    state_.add(closed.chunk, manifest_);
}

bool Driver::record_trouble(const SeedOutcome& outcome, reports::Trouble where) {
    if (outcome.is_trouble() && !is_refused_) {
        ++state_.troubles;
        is_refused_ = outcome.end->cause == "refused";
        where.what = outcome.end->text;
        write(reports::to_json(where));
    }
    return outcome.is_trouble();
}

void Driver::record_search(GuidedSearch::Flush flush) {
    if (search_) {
        GuidedSearch::News const news = search_->take_news(state_.elapsed_ns, flush);
        std::ranges::for_each(news.lines, [&](const std::string& line) { write(line); });
        std::ranges::for_each(news.chunks, [&](const ClosedChunk& closed) { record(closed); });
    }
}

Job Driver::play_seeds(const ChunkPlan& plan, Pass pass, Played& played) {
    constexpr int attempts_max = 2;
    const reports::CampaignScenario& scenario = manifest_.scenarios[plan.scenario];
    bool const is_planted = !scenario.mutant.empty();
    // The recheck has no coverage, and so also shows that coverage changes no run.
    bool const is_covered = search_ && !is_planted && pass == Pass::first;
    SeedRequest request{.path = scenario.path,
                        .executable = is_covered   ? search_->executable()
                                      : is_planted ? mutant_executable(scenario.mutant)
                                                   : own_executable(),
                        .bug = scenario.mutant,
                        .is_perturbed = pass == Pass::recheck,
                        .wanted = {.checks = true}};
    if (request.executable.empty()) {
        fail_with(ExitCode::unsupported, "the planted bug {} is not built here; {}",
                  scenario.mutant, how_to_build_mutants());
    }
    for (int attempt = 0; attempt < attempts_max && !played.is_complete; ++attempt) {
        played = {{{scenario.name, scenario.hash, scenario.mutant, plan.chunk}}, true};
        for (std::uint64_t k = plan.first_k; k < plan.first_k + plan.seeds; ++k) {
            request.seed = plan_.seed_at(k);
            std::int64_t const began_ns = wall_clock_ns();
            Call call = runner_.call(request);
            co_yield call;
            order_.charge(plan, wall_clock_ns() - began_ns);
            SeedOutcome outcome = runner_.outcome(request, call);
            if (record_trouble(outcome, {scenario.name, request.seed, "", plan.chunk})) {
                played.is_complete = false;
                break;
            }
            reports::SeedResult& seed = outcome.result;
            seed.k = k;
            seed.listed = plan_.is_listed(k);
            if (is_covered && !outcome.end) {
                search_->on_planned(scenario, outcome.new_blocks, seed);
            }
            played.add(seed);
            played.has_lost_seed = played.has_lost_seed || outcome.end;
            // One finding of a planted bug is enough, and so is one difference.
            if (outcome.end ? seed.expected || pass == Pass::recheck
                            : seed.expected && is_planted) {
                break;
            }
        }
    }
}

void Driver::compare(const Played& first, const Played& second) {
    const reports::ChunkResult& chunk = second.chunk;
    reports::Recheck recheck{chunk.chunk, !second.has_lost_seed && first.chunk.fold == chunk.fold,
                             ""};
    if (second.has_lost_seed) {
        const reports::SeedResult& seed = second.seeds.back();
        write(reports::to_json(seed));
        recheck.detail = fmt::format("seed {:#x} of {} ended, but in another process: {}",
                                     seed.seed, seed.scenario, seed.summary);
    } else if (!recheck.equal) {
        recheck.detail = fmt::format("chunk {} of {}: {:016x}, then {:016x} in another process",
                                     chunk.chunk, chunk.scenario, first.chunk.fold, chunk.fold);
    }
    ++state_.rechecked;
    state_.differences += recheck.equal ? 0U : 1U;
    write(reports::to_json(recheck));
}

Job Driver::play_chunk(ChunkPlan plan) {
    // A run that its limit of CPU time has cut off may finish when it is repeated.
    auto const can_compare = [](const Played& played) {
        return played.is_complete && played.chunk.cut_off == 0;
    };
    Played first;
    co_yield std::ranges::elements_of(play_seeds(plan, Pass::first, first));
    if (first.is_complete && !done_.contains(plan.chunk)) {
        record(first);
    }
    if (plan.twice && can_compare(first) && !first.has_lost_seed && !stop_.asked()) {
        Played second;
        co_yield std::ranges::elements_of(play_seeds(plan, Pass::recheck, second));
        if (can_compare(second)) {
            compare(first, second);
        }
    }
}

Job Driver::play_carried(GuidedSearch::Carried carried) {
    const reports::CampaignScenario& scenario = *carried.scenario;
    std::string const variation = write_variation(carried.entry.variation);
    SeedRequest const request{.path = varied_path(scenario.path, variation),
                              .seed = carried.entry.seed,
                              .executable = search_->executable(),
                              .wanted = {.checks = true}};
    std::int64_t const began_ns = wall_clock_ns();
    Call call = runner_.call(request);
    co_yield call;
    order_.charge_search(wall_clock_ns() - began_ns);
    SeedOutcome const outcome = runner_.outcome(request, call);
    if (!record_trouble(outcome, {varied_path(scenario.name, variation), request.seed})) {
        search_->on_carried(carried, outcome.new_blocks, outcome.result);
    }
}

std::optional<Job> Driver::next_job() {
    if (!again_.empty()) {
        Job job = play_chunk(again_.front());
        again_.pop_front();
        return job;
    }
    if (is_time_up_) {
        return std::nullopt;
    }
    if (search_ && search_->has_carried() && order_.is_turn_of_search()) {
        return play_carried(search_->take_carried());
    }
    return order_.next().transform([&](const ChunkPlan& plan) { return play_chunk(plan); });
}

bool Driver::has_enough_failures() const {
    return options_.failures_max > 0 && new_failures_ >= options_.failures_max;
}

bool Driver::tick() {
    std::int64_t const worked_ns = wall_clock_ns() - began_ns_;
    state_.elapsed_ns = campaign_.spent_ns + worked_ns;
    is_time_up_ = campaign_.budget_ns && worked_ns >= *campaign_.budget_ns;
    record_search(GuidedSearch::Flush::if_due);
    // A new finding is written at once, so that the status has it even if the campaign is killed.
    if (!status_at_ns_ || state_.last_new_ns >= *status_at_ns_ ||
        state_.elapsed_ns - *status_at_ns_ >= 5 * second_ns) {
        status_at_ns_ = state_.elapsed_ns;
        write_status(campaign_.folder, manifest_, state_, "fuzz");
    }
    return !has_enough_failures() && !is_refused_;
}

std::string Driver::progress_line() const {
    auto const seconds = [](std::int64_t nanoseconds) {
        return static_cast<double>(nanoseconds) / 1e9;
    };
    double const elapsed = std::max(seconds(state_.elapsed_ns), 1e-3);
    std::string left = "?";
    if (campaign_.budget_ns) {
        left = fmt::format(
            "{:.0f} s",
            std::max(0.0, seconds(campaign_.spent_ns + *campaign_.budget_ns) - elapsed));
    } else if (state_.chunks_in_all > 0 && state_.chunks > 0) {
        double const per_chunk = elapsed / static_cast<double>(state_.chunks);
        left = fmt::format("{:.0f} s",
                           per_chunk * static_cast<double>(state_.chunks_in_all - state_.chunks));
    }
    return fmt::format(
        "{} seeds, {:.0f}/s | {:.2f} virtual h/s | {} signatures, last new {} | {}void {} "
        "inconclusive {} | left {}",
        state_.total.seeds, static_cast<double>(state_.total.seeds) / elapsed,
        seconds(state_.total.virtual_ns) / 3600 / elapsed, state_.signatures.size(),
        state_.last_new_ns < 0
            ? std::string{"never"}
            : fmt::format("{:.0f} s ago", seconds(state_.elapsed_ns - state_.last_new_ns)),
        state_.total.probes.empty()
            ? ""
            : fmt::format("probes {}/{} | ", state_.total.probes.size(), broker::probe_count),
        state_.total.voided, state_.total.inconclusive, left);
}

std::string Driver::run() {
    if (manifest_.shard == 0) {  // a pinned failure that is back is reported at once
        Runner unlimited{
            {.jobs = campaign_.runner(options_).workers(), .progress = options_.runner.progress},
            &stop_};
        for (const reports::PinResult& pin :
             replay_pins(open_pins(manifest_, campaign_.before), manifest_.directory, unlimited)) {
            reports::add_pin(state_.pins, pin);
            write(reports::to_json(pin));
        }
    }
    std::uint64_t const seeds_before = state_.total.seeds;
    began_ns_ = wall_clock_ns();
    runner_.run([&] { return next_job(); }, [&] { return progress_line(); },
                [&] { return tick(); });
    record_search(GuidedSearch::Flush::now);
    std::string reason = has_enough_failures() ? "failure limit reached"
                         : is_refused_         ? refused
                         : stop_.asked()       ? "signal"
                         : is_time_up_         ? "budget"
                                               : "done";
    write(reports::end_line(reason, state_.total.seeds - seeds_before));
    write_status(campaign_.folder, manifest_, state_, "publish");
    say(options_.runner.progress == "none" ? "" : progress_line() + "\n");
    return reason;
}

}  // namespace brokersim
