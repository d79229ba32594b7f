// One loop that reads the workers' pipes.
#include "sim/campaign/driver.h"

#include "files/varied_path.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/merge.h"
#include "scenarios/src/format/properties.h"
#include "sim/planted/mutant.h"
#include "sim/process/own_executable.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

/// How long running chunks may continue after a stop signal.
constexpr std::int64_t grace_ns = second_ns / 2;
constexpr std::uint32_t troubles_max = 2;  // failed attempts at one chunk before it is skipped

/// Whether the scenario expects a violation of this rule.
bool expects(const reports::CampaignScenario& scenario, std::string_view rule) {
    constexpr std::string_view violates = "violates ";
    if (!scenario.expects.starts_with(violates)) {
        return false;
    }
    std::string_view const property = std::string_view{scenario.expects}.substr(violates.size());
    std::vector<std::string_view> const ids = ids_of_property(property);
    return property == rule || std::find(ids.begin(), ids.end(), rule) != ids.end();
}

/// The result of a seed that has ended its worker.
reports::SeedResult failure_of(const reports::CampaignScenario& scenario, std::uint64_t of_seed,
                               const WorkerEnd& end) {
    reports::SeedResult seed;
    seed.scenario = scenario.name;
    seed.scenario_hash = scenario.hash;
    seed.mutant = scenario.mutant;
    seed.seed = of_seed;
    seed.verdict = "fail";
    seed.violated = {end.rule()};
    seed.signature = reports::unseen_signature(scenario.mutant, end.rule(), end.cause);
    seed.summary = end.text;
    seed.expected = expects(scenario, end.rule());
    return seed;
}

}  // namespace

Driver::Driver(const reports::Manifest& manifest, ResultFile& results, DriverOptions options)
    : manifest_{manifest},
      plan_{manifest},
      results_{results},
      options_{std::move(options)},
      order_{plan_, manifest.shard, options_.reach},
      state_{options_.before} {
    for (std::uint32_t i = 0; i < options_.jobs; ++i) {
        slots_.push_back(std::make_unique<Slot>());
    }
    state_.chunks_in_all = plan_.chunks_of(manifest.shard, manifest.shards);
    // Chunks that an earlier attempt ran but did not run a second time for comparison.
    for (std::uint64_t const chunk : options_.done) {
        if (plan_.has(chunk) && plan_.at(chunk).twice && !options_.rechecked.contains(chunk)) {
            again_.push_back(Job{plan_.at(chunk), std::nullopt, 0});
        }
    }
    for (std::uint64_t chunk = manifest.shard; chunk < options_.reach.end();
         chunk += manifest.shards) {
        if (plan_.has(chunk) && !options_.done.contains(chunk) &&
            options_.reach.covers(plan_.at(chunk))) {
            again_.push_back(Job{plan_.at(chunk), std::nullopt, 0});
        }
    }
}

Driver::~Driver() = default;

std::string Driver::executable_for(const reports::CampaignScenario& scenario) const {
    return scenario.mutant.empty() ? own_executable() : mutant_executable(scenario.mutant);
}

std::optional<Driver::Job> Driver::next_job() {
    if (!again_.empty()) {
        Job job = std::move(again_.front());
        again_.pop_front();
        return job;
    }
    std::optional<ChunkPlan> const plan = order_.next();
    return plan ? std::optional{Job{*plan, std::nullopt, 0}} : std::nullopt;
}

bool Driver::send(Slot& slot) {
    const reports::CampaignScenario& scenario = manifest_.scenarios[slot.job->plan.scenario];
    WorkerOptions worker{options_.memory_mib, options_.seed_timeout_ns};
    if (slot.job->first) {
        worker.environment = WorkerOptions::Environment::perturbed;
    }
    std::uint64_t const end = slot.job->plan.first_k + slot.job->plan.seeds;
    std::uint64_t const list_k =
        plan_.first_chunk_of(slot.job->plan.scenario) * reports::seeds_per_chunk;
    std::string const verb =
        plan_.is_listed(slot.next_k) ? fmt::format("listed {}", list_k) : "run";
    // The second run of a chunk also shows that coverage changes no run.
    bool const is_covered =
        options_.search != nullptr && scenario.mutant.empty() && !slot.job->first;
    slot.process = is_covered ? &slot.covered : &slot.plain;
    bool const is_sent = slot.process->ask(
        is_covered ? options_.search->executable() : executable_for(scenario), worker,
        fmt::format("{} {} {} {} {}", verb, manifest_.campaign_seed, slot.next_k, end - slot.next_k,
                    scenario.path));
    no_process_ = no_process_ || !is_sent;
    return is_sent;
}

bool Driver::assign(Slot& slot, Job job) {
    const reports::CampaignScenario& scenario = manifest_.scenarios[job.plan.scenario];
    slot.chunk = reports::ChunkResult{};
    slot.chunk.scenario = scenario.name;
    slot.chunk.scenario_hash = scenario.hash;
    slot.chunk.mutant = scenario.mutant;
    slot.chunk.chunk = job.plan.chunk;
    slot.seeds.clear();
    slot.lost = false;
    slot.next_k = job.plan.first_k;
    slot.job = std::move(job);
    return send(slot);
}

bool Driver::begin_trial(Slot& slot) {
    const SearchInput& input = slot.trial.emplace(options_.search->next()).input;
    std::string const path =
        varied_path(manifest_.scenarios[input.scenario].path, write_variation(input.variation));
    slot.process = &slot.covered;
    bool const is_sent = slot.process->ask(options_.search->executable(),
                                           {options_.memory_mib, options_.seed_timeout_ns},
                                           fmt::format("search 0 {} {}", input.seed, path));
    no_process_ = no_process_ || !is_sent;
    return is_sent;
}

void Driver::end_trial(Slot& slot, const reports::SeedResult& run) {
    count(run);
    options_.search->on_trial(*slot.trial, std::exchange(slot.feedback, {}), run);
    slot.trial.reset();
}

void Driver::write_search_news(GuidedSearch::Flush flush) {
    if (options_.search == nullptr) {
        return;
    }
    GuidedSearch::News const news = options_.search->take_news(state_.elapsed_ns, flush);
    for (const std::string& line : news.lines) {
        write(line);
    }
    for (const ClosedChunk& closed : news.chunks) {
        record(closed.chunk, closed.seeds, false);
    }
}

bool Driver::give_work(Slot& slot) {
    if (options_.search != nullptr && again_.empty() && order_.is_turn_of_search()) {
        return begin_trial(slot);
    }
    std::optional<Job> job = next_job();
    return job && assign(slot, std::move(*job));
}

void Driver::write(const std::string& line) {
    disk_full_ = disk_full_ || !results_.append(line);
}

void Driver::on_line(Slot& slot, const std::string& line) {
    if (!slot.is_busy() || line.starts_with("@ ")) {
        return;
    }
    if (std::optional<Feedback> feedback = read_feedback(line)) {
        slot.feedback = std::move(*feedback);
        return;
    }
    if (slot.job && line == "done") {
        finish(slot);
        return;
    }
    reports::ResultLine const result = reports::parse_result_line(line);
    if (result.type == "seed" && slot.trial) {
        end_trial(slot, result.seed);
    } else if (result.type == "seed" && result.seed.k == slot.next_k) {
        if (slot.process == &slot.covered) {
            options_.search->on_planned(slot.job->plan.scenario, std::exchange(slot.feedback, {}),
                                        result.seed);
        }
        take(slot, result.seed);
    }
}

bool Driver::counts_seeds(const Slot& slot) const {
    return slot.job && !slot.job->first && !options_.done.contains(slot.chunk.chunk) &&
           !manifest_.scenarios[slot.job->plan.scenario].is_canary();
}

void Driver::discard_chunk(const Slot& slot) {
    if (counts_seeds(slot)) {
        state_.seeds -= slot.chunk.seeds;
        state_.virtual_ns -= slot.chunk.virtual_ns;
    }
}

void Driver::kill_workers() {
    for (const std::unique_ptr<Slot>& slot : slots_) {
        discard_chunk(*slot);
    }
    slots_.clear();
    write_search_news(GuidedSearch::Flush::now);
}

void Driver::take(Slot& slot, const reports::SeedResult& seed) {
    slot.chunk.add(seed);
    bool const worth_a_line = seed.verdict != "pass";
    if (worth_a_line) {
        slot.seeds.push_back(seed);
    }
    slot.next_k = seed.k + 1;
    if (counts_seeds(slot)) {
        count(seed);
    }
}

void Driver::count(const reports::SeedResult& seed) {
    ++state_.seeds;
    state_.virtual_ns += seed.virtual_ns;
    state_.probes.insert(seed.probes.begin(), seed.probes.end());
}

void Driver::finish(Slot& slot) {
    Job const job = std::move(*slot.job);
    slot.job.reset();
    const reports::ChunkResult& chunk = slot.chunk;
    // The determinism check skips a chunk in which the CPU limit cut off a run, because the same
    // run may finish when it is repeated.
    bool const compares = chunk.cut_off == 0;
    if (job.first && !compares) {
        slot.process->stop();
        return;
    }
    if (job.first) {
        reports::Recheck recheck{chunk.chunk, !slot.lost && job.first->fold == chunk.fold, ""};
        if (!recheck.equal) {
            recheck.detail = fmt::format("chunk {} of {}: {:016x}, then {:016x} in another process",
                                         chunk.chunk, chunk.scenario, job.first->fold, chunk.fold);
            ++state_.differences;
        }
        for (const reports::SeedResult& seed : slot.seeds) {
            if (seed.trace_hash != 0) {
                continue;
            }
            // This seed finished in the first process, but crashed or hung in the second.
            write(reports::to_json(seed));
            recheck.detail = fmt::format("seed {:#x} of {} ended, but in another process: {}",
                                         seed.seed, seed.scenario, seed.summary);
        }
        ++state_.rechecked;
        write(reports::to_json(recheck));
        // Do not reuse this worker: it was started with a perturbed environment for the comparison.
        slot.process->stop();
        return;
    }
    bool const known = options_.done.contains(chunk.chunk);
    if (job.plan.twice && !slot.lost && compares) {
        again_.push_back(Job{job.plan, chunk, 0});
    }
    if (!known) {  // else an earlier attempt recorded it, and it ran again only to be compared
        record(chunk, slot.seeds, manifest_.scenarios[job.plan.scenario].is_canary());
    }
}

void Driver::record(const reports::ChunkResult& chunk,
                    const std::vector<reports::SeedResult>& seeds, bool is_canary) {
    for (const reports::SeedResult& seed : seeds) {
        write(reports::to_json(seed));
        auto& signatures = seed.mutant.empty() ? state_.signatures : state_.planted;
        if (reports::is_finding(seed) && ++signatures[seed.signature] == 1) {
            state_.last_new_ns = options_.before.elapsed_ns + wall_clock_ns() - began_ns_;
        }
        bool const is_new = reports::is_finding(seed) && seed.mutant.empty() &&
                            !options_.background.tolerates(seed);
        new_failures_ += is_new ? 1U : 0U;
    }
    write(reports::to_json(chunk));
    ++state_.chunks;
    if (!is_canary) {
        state_.failed += chunk.failed;
        state_.voided += chunk.voided;
        state_.inconclusive += chunk.inconclusive;
    }
}

void Driver::on_worker_end(Slot& slot, const WorkerEnd& end) {
    if (end.kind == WorkerEnd::Kind::trouble) {
        on_trouble(slot, end.text);
        return;
    }
    if (slot.trial) {
        const SearchInput& input = slot.trial->input;
        end_trial(slot, failure_of(manifest_.scenarios[input.scenario], input.seed, end));
        return;
    }
    reports::SeedResult seed =
        failure_of(manifest_.scenarios[slot.job->plan.scenario], plan_.seed_at(slot.next_k), end);
    seed.k = slot.next_k;
    seed.listed = plan_.is_listed(slot.next_k);
    slot.lost = true;
    take(slot, seed);
    // Continue with the chunk's next seed, unless this is the determinism rerun (the crash or hang
    // is already a difference) or the seed has just exposed the planted bug.
    bool const more = !slot.job->first && !seed.expected &&
                      slot.next_k < slot.job->plan.first_k + slot.job->plan.seeds;
    if (more) {
        send(slot);
    } else {
        finish(slot);
    }
}

void Driver::on_trouble(Slot& slot, const std::string& trouble) {
    ++state_.troubles;
    if (slot.trial) {
        const auto& [scenario, seed, variation] = slot.trial->input;
        write(reports::to_json(reports::Trouble{
            varied_path(manifest_.scenarios[scenario].name, write_variation(variation)), seed,
            trouble}));
        slot.trial.reset();
        return;
    }
    const reports::CampaignScenario& scenario = manifest_.scenarios[slot.job->plan.scenario];
    std::uint64_t const seed = plan_.seed_at(slot.next_k);
    discard_chunk(slot);
    write(reports::to_json(reports::Trouble{scenario.name, seed, trouble, slot.job->plan.chunk}));
    Job job = std::move(*slot.job);
    slot.job.reset();
    if (++job.troubles < troubles_max) {
        again_.push_back(std::move(job));
    }
}

void Driver::poll_workers() {
    std::vector<WorkerProcess*> workers;
    std::vector<Slot*> busy_slots;
    for (const std::unique_ptr<Slot>& slot : slots_) {
        if (slot->is_busy()) {
            workers.push_back(slot->process);
            busy_slots.push_back(slot.get());
        }
    }
    std::vector<WorkerProcess::News> const news = WorkerProcess::poll(workers);
    std::int64_t const now_ns = wall_clock_ns();
    for (std::size_t i = 0; i < news.size(); ++i) {
        Slot& slot = *busy_slots[i];
        if (slot.job) {
            order_.charge(slot.job->plan, now_ns - charged_until_ns_);
        } else {
            order_.charge_search(now_ns - charged_until_ns_);
        }
        for (const std::string& line : news[i].lines) {
            on_line(slot, line);
        }
        if (news[i].end && slot.is_busy()) {
            on_worker_end(slot, *news[i].end);
        }
    }
    charged_until_ns_ = now_ns;
}

bool Driver::busy() const {
    return std::any_of(slots_.begin(), slots_.end(),
                       [](const std::unique_ptr<Slot>& slot) { return slot->is_busy(); });
}

DriverEnd Driver::run(const std::function<void(const DriverState&)>& tell) {
    began_ns_ = wall_clock_ns();
    charged_until_ns_ = began_ns_;
    std::optional<std::int64_t> stopping_since;
    bool budget_over = false;
    bool plan_over = false;
    while (true) {
        std::int64_t const now = wall_clock_ns();
        std::int64_t const worked_ns = now - began_ns_;
        state_.elapsed_ns = options_.before.elapsed_ns + worked_ns;
        if (!stopping_since && options_.stop && options_.stop()) {
            stopping_since = now;
        }
        budget_over = budget_over || (options_.budget_ns > 0 && worked_ns > options_.budget_ns);
        bool const enough = options_.failures_max > 0 && new_failures_ >= options_.failures_max;
        if (enough) {
            kill_workers();
            return DriverEnd::failures;
        }
        bool const over_time = stopping_since && now - *stopping_since > grace_ns;
        if (disk_full_ || no_process_ || over_time) {
            break;
        }
        for (const std::unique_ptr<Slot>& slot : slots_) {
            bool const may_begin = !stopping_since && (!budget_over || !again_.empty());
            if (slot->is_busy() || !may_begin) {
                continue;
            }
            plan_over = !give_work(*slot);
            if (plan_over) {
                break;
            }
        }
        if (!busy() && (stopping_since || budget_over || plan_over) &&
            (stopping_since || again_.empty())) {
            break;
        }
        if (!no_process_) {
            poll_workers();
        }
        write_search_news(GuidedSearch::Flush::if_due);
        tell(state_);
    }
    kill_workers();
    return disk_full_       ? DriverEnd::disk_full
           : no_process_    ? DriverEnd::no_process
           : stopping_since ? DriverEnd::stopped
           : budget_over    ? DriverEnd::budget
                            : DriverEnd::done;
}

}  // namespace brokersim
