// When a step begins, and which producer sends its next message to which partition.
#include "sim/kernel/workload.h"

#include "sim/kernel/system_node.h"

#include <algorithm>

namespace brokersim {

Workload::Workload(const RunContext& run) : run_{run} {
    steps_.reserve(run.config.steps.size());
    for (std::uint32_t step = 0; step < run.config.steps.size(); ++step) {
        steps_.push_back(Step{.random = {run.config.seed, "workload.step", step}});
        if (const std::string& to = run.config.steps[step].to; !to.empty()) {
            steps_.back().partitions = logs_of(to, run.config);
        }
        if (const Trigger& trigger = run.config.steps[step].trigger;
            trigger.kind == Trigger::Kind::when) {
            run.faults.listen(trigger, steps_.back().random,
                              Work{WorkKind::phase, step_begins, 0, step});
        }
    }
}

void Workload::schedule(Duration after, std::uint32_t what, std::uint32_t step) const {
    run_.scheduler.push(run_.now() + after, Work{WorkKind::phase, what, 0, step});
}

void Workload::begin() {
    for (std::uint32_t step = 0; step < steps_.size(); ++step) {
        const Trigger& trigger = run_.config.steps[step].trigger;
        if (trigger.kind != Trigger::Kind::when) {
            schedule(trigger.at, step_begins, step);
        }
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
        std::vector<std::uint32_t> const hosts = run_.faults.resolve(*via, state.random);
        if (!hosts.empty()) {
            run_.faults.reach().clients.contact(hosts.front());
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

const Workload::Message* Workload::find(std::uint32_t producer, std::int64_t sequence) const {
    std::uint32_t const producers = run_.faults.reach().clients.producers_count();
    std::int64_t const number = sequence * producers + producer - 1;
    return producer == 0 || producer > producers || number >= std::ssize(messages_)
               ? nullptr
               : &messages_[static_cast<std::size_t>(number)];
}

void Workload::produce_next(std::uint32_t step) {
    ++turns_;
    Step& state = steps_[step];
    const StepConfig& config = run_.config.steps[step];
    const FaultReach& reach = run_.faults.reach();
    std::uint32_t const producers = reach.clients.producers_count();
    if (run_.phase != Phase::run || state.left == 0 || producers == 0) {
        return;
    }
    const std::vector<std::uint32_t>& existing = reach.topics.existing_partitions();
    // The partition of the committed offsets takes no messages, and is never deleted.
    const std::optional<std::uint32_t>& internal = run_.config.offsets_partition;
    std::vector<std::uint32_t> chosen;
    std::ranges::set_intersection(state.partitions, existing, std::back_inserter(chosen));
    auto const partitions = static_cast<std::uint32_t>(
        config.to.empty() ? existing.size() - (internal ? 1U : 0U) : chosen.size());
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
        config.to.empty() ? existing[internal && existing[place] >= internal ? place + 1 : place]
                          : chosen[state.sent++ % partitions];
    if (keeps_messages_) {
        messages_.push_back({run_.now(), next_message_, producer + 1, partition, step});
    }
    ++next_message_;
    reach.clients.send_next(producer, partition);
    if (state.left > 0) {
        schedule(config.interval, step_produces, step);
    } else {
        run_.faults.tell("step_done", 0, 1, config.id);
    }
}

}  // namespace brokersim
