// One event loop that drives all campaigns; each has a worker with the bug and one without.
#include "sim/mutants/measure.h"

#include "broker_core/base/hash.h"
#include "sim/harness/seed_plan.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

std::uint64_t campaign_seed(std::uint64_t seed, std::uint64_t campaign) {
    return broker::fold64(broker::mix64(seed), campaign);
}

Measurer::Measurer(const std::vector<Measurement>& all, MeasureOptions options)
    : all_{all}, options_{std::move(options)}, outcomes_(all.size()) {
    for (std::size_t measurement = 0; measurement < all.size(); ++measurement) {
        for (std::uint64_t campaign = 0; campaign < options_.campaigns; ++campaign) {
            jobs_.emplace_back(measurement, campaign);
        }
        outcomes_[measurement].resize(options_.campaigns);
    }
    for (std::uint32_t i = 0; i < options_.jobs; ++i) {
        slots_.push_back(std::make_unique<Slot>());
    }
}

Measurer::~Measurer() = default;

WorkerProcess& Measurer::asked(Slot& slot) const {
    return slot.asks_clean ? slot.clean : slot.planted;
}

void Measurer::assign(Slot& slot) {
    std::tie(slot.measurement, slot.campaign) = jobs_.front();
    jobs_.pop_front();
    slot.outcome = CampaignOutcome{};
    slot.began_ns = wall_clock_ns();
    ask(slot, false);
}

void Measurer::ask(Slot& slot, bool clean) {
    const Measurement& measurement = all_[slot.measurement];
    const std::string& executable = clean ? options_.clean : measurement.executable;
    slot.asks_clean = clean;
    std::uint64_t const index = slot.outcome->seeds;
    std::string request =
        fmt::format("measure {} {} 1 {}", campaign_seed(options_.seed, slot.campaign), index,
                    measurement.scenario);
    if (options_.listed) {
        const ListedRun* const run = options_.listed(slot.campaign, index);
        if (run == nullptr) {
            finish(slot);
            return;
        }
        slot.outcome->run = *run;
        request = fmt::format("try {} {} {}", index, run->seed, run->path);
    }
    if (!asked(slot).ask(executable, {options_.memory_mib, options_.seed_timeout_ns}, request)) {
        slot.outcome->trouble = "cannot start another process";
        finish(slot);
    }
}

void Measurer::on_result(Slot& slot, reports::SeedResult result) {
    if (slot.asks_clean) {
        on_clean(slot, result);
    } else {
        on_planted(slot, std::move(result));
    }
}

void Measurer::on_planted(Slot& slot, reports::SeedResult result) {
    CampaignOutcome& outcome = *slot.outcome;
    outcome.voided += result.verdict != "pass" && result.verdict != "fail" ? 1U : 0U;
    if (result.verdict == "fail") {
        outcome.first = std::move(result);
        ask(slot, true);
    } else {
        next_seed(slot);
    }
}

void Measurer::on_clean(Slot& slot, const reports::SeedResult& result) {
    CampaignOutcome& outcome = *slot.outcome;
    if (result.verdict == "pass") {
        outcome.found = true;
        ++outcome.seeds;
        finish(slot);
        return;
    }
    if (result.verdict == "fail") {
        outcome.false_alarms.push_back({outcome.first.seed, result.verdict, result.violated});
    } else {
        ++outcome.voided;
    }
    outcome.first = reports::SeedResult{};
    next_seed(slot);
}

void Measurer::next_seed(Slot& slot) {
    if (++slot.outcome->seeds < all_[slot.measurement].seeds) {
        ask(slot, false);
    } else {
        finish(slot);
    }
}

reports::SeedResult Measurer::lost(const Slot& slot, const std::string& violated,
                                   const std::string& summary) const {
    reports::SeedResult result;
    result.k = slot.outcome->seeds;
    result.seed = options_.listed
                      ? slot.outcome->run.seed
                      : SeedPlan::seed_of(campaign_seed(options_.seed, slot.campaign), result.k);
    result.verdict = "fail";
    result.violated = {violated};
    result.summary = summary;
    return result;
}

void Measurer::on_end(Slot& slot, const WorkerEnd& end) {
    // If only the planted bug exhausts the memory, the seed has found it. The clean run tells.
    if (end.kind == WorkerEnd::Kind::trouble && (end.cause != "memory" || slot.asks_clean)) {
        // The message names the seed: if the machine is not at fault, that seed needs too much
        // memory.
        slot.outcome->trouble = fmt::format("seed {:#x}: {}", lost(slot, "", "").seed, end.text);
        finish(slot);
    } else {
        on_result(slot, lost(slot, end.kind == WorkerEnd::Kind::hang ? "HANG" : "CRASH", end.text));
    }
}

void Measurer::finish(Slot& slot) {
    slot.outcome->wall_ns = wall_clock_ns() - slot.began_ns;
    CampaignOutcome& outcome = outcomes_[slot.measurement][slot.campaign];
    outcome = std::move(*slot.outcome);
    slot.outcome.reset();
    tell_(slot.measurement, outcome);
}

void Measurer::poll_workers() {
    std::vector<WorkerProcess*> workers;
    std::vector<Slot*> whose;
    for (const std::unique_ptr<Slot>& slot : slots_) {
        if (slot->outcome) {
            workers.push_back(&asked(*slot));
            whose.push_back(slot.get());
        }
    }
    std::vector<WorkerProcess::News> const news = WorkerProcess::poll(workers);
    for (std::size_t i = 0; i < news.size(); ++i) {
        Slot& slot = *whose[i];
        std::optional<reports::SeedResult> result;
        for (const std::string& line : news[i].lines) {
            reports::ResultLine const read = reports::parse_result_line(line);
            if (read.type == "seed" && read.seed.k == slot.outcome->seeds) {
                result = read.seed;
            }
        }
        // Do not wait for the worker's "done" line after a result; it is read with the next run's
        // output.
        if (result) {
            on_result(slot, std::move(*result));
        } else if (news[i].end) {
            on_end(slot, *news[i].end);
        }
    }
}

std::vector<std::vector<CampaignOutcome>> Measurer::run(
    const std::function<void(std::size_t measurement, const CampaignOutcome&)>& tell) {
    tell_ = tell;
    while (!options_.stop || !options_.stop()) {
        bool busy = false;
        for (const std::unique_ptr<Slot>& slot : slots_) {
            if (!slot->outcome && !jobs_.empty()) {
                assign(*slot);
            }
            busy = busy || slot->outcome.has_value();
        }
        if (!busy && jobs_.empty()) {
            break;
        }
        poll_workers();
    }
    slots_.clear();
    return std::move(outcomes_);
}

}  // namespace brokersim
