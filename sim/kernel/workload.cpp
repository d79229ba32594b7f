// When a step begins, and which producer sends its next message to which partition.
#include "sim/kernel/workload.h"

#include "faults/engine/fault_engine.h"

#include <algorithm>

namespace brokersim {

Workload::Workload(const RunContext& run, Senders& senders, const TopicControl& topics,
                   FaultEngine& faults, StepDone step_done)
    : run_{run},
      senders_{senders},
      topics_{topics},
      faults_{faults},
      step_done_{std::move(step_done)} {
    for (std::uint32_t step = 0; step < run.config.steps.size(); ++step) {
        steps_.push_back(Step{.random = {run.config.seed, "workload.step", step}});
        if (run.config.steps[step].trigger.kind == Trigger::Kind::when) {
            listeners_.push_back(step);
        }
    }
}

void Workload::schedule(Duration after, std::uint32_t what, std::uint32_t step) const {
    run_.scheduler.push(run_.now() + after, Work{WorkKind::phase, what, 0, step});
}

void Workload::begin() {
    began_ = run_.now();
    for (std::uint32_t step = 0; step < steps_.size(); ++step) {
        const Trigger& trigger = run_.config.steps[step].trigger;
        if (trigger.kind != Trigger::Kind::when) {
            schedule(trigger.at, step_begins, step);
        }
    }
}

void Workload::on_event(std::string_view event, std::uint32_t host, std::uint64_t times,
                        std::string_view of, std::optional<std::uint32_t> partition) {
    for (std::uint32_t const step : listeners_) {
        on_step_event(step, event, host, times, of, partition);
    }
}

void Workload::on_step_event(std::uint32_t step, std::string_view event, std::uint32_t host,
                             std::uint64_t times, std::string_view of,
                             std::optional<std::uint32_t> partition) {
    const Trigger& trigger = run_.config.steps[step].trigger;
    Step& state = steps_[step];
    if (state.started || trigger.event != event || run_.phase != Phase::run ||
        state.seen >= trigger.nth || trigger.partition != partition ||
        (!trigger.of.empty() && trigger.of != of) || !trigger.awaits_at(run_.now() - began_)) {
        return;
    }
    if (!faults_.source_of(trigger, host, of, state.random)) {
        return;
    }
    state.seen += times;
    if (state.seen >= trigger.nth) {
        schedule(trigger.after, step_begins, step);
    }
}

bool Workload::is_done() const {
    return std::all_of(steps_.begin(), steps_.end(),
                       [](const Step& step) { return step.started && step.left == 0; });
}

void Workload::start_step(std::uint32_t step) {
    Step& state = steps_[step];
    if (state.started || run_.phase != Phase::run) {
        return;
    }
    state.started = true;
    state.left = run_.config.steps[step].messages;
    if (const std::optional<Target>& via = run_.config.steps[step].via) {
        std::vector<std::uint32_t> const hosts = faults_.resolve(*via, state.random);
        if (!hosts.empty()) {
            senders_.contact(hosts.front());
        }
    }
    produce_next(step);
}

std::uint64_t Workload::left_over() const {
    std::uint64_t left = 0;
    for (std::size_t i = 0; i < steps_.size(); ++i) {
        left += steps_[i].started ? steps_[i].left : run_.config.steps[i].messages;
    }
    return left;
}

std::vector<std::string> Workload::unstarted() const {
    std::vector<std::string> ids;
    for (std::size_t i = 0; i < steps_.size(); ++i) {
        if (!steps_[i].started) {
            ids.push_back(run_.config.steps[i].id);
        }
    }
    return ids;
}

void Workload::produce_next(std::uint32_t step) {
    ++turns_;
    Step& state = steps_[step];
    const StepConfig& config = run_.config.steps[step];
    std::uint32_t const producers = senders_.senders();
    if (run_.phase != Phase::run || state.left == 0 || producers == 0) {
        return;
    }
    const std::vector<std::uint32_t>& existing = topics_.existing_partitions();
    // The partition of the committed offsets takes no messages, and is never deleted.
    const std::optional<std::uint32_t>& internal = run_.config.offsets_partition;
    auto const partitions = static_cast<std::uint32_t>(existing.size()) - (internal ? 1U : 0U);
    if (partitions == 0) {  // retry until a topic exists again
        schedule(config.interval, step_produces, step);
        return;
    }
    --state.left;
    // Rotate so that every producer reaches every partition, even if the numbers of producers and
    // partitions have a common divisor.
    std::uint32_t const producer = next_message_ % producers;
    std::uint32_t const place = (next_message_ / producers + producer) % partitions;
    std::uint32_t const partition =
        existing[internal && existing[place] >= internal ? place + 1 : place];
    ++next_message_;
    senders_.send_next(producer, partition);
    if (state.left > 0) {
        schedule(config.interval, step_produces, step);
    } else {
        step_done_(config.id);
    }
}

}  // namespace brokersim
