// Looks only at the probes and facts that some trigger waits for.
#include "sim/world/probe_triggers.h"

#include "sim/kernel/condition_watch.h"
#include "sim/kernel/meters.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// The name that scripts use for a fact about a partition (scenarios/src/format/properties.cpp);
/// empty: none.
std::string_view event_of(broker::FactKind kind) {
    using Named = std::pair<broker::FactKind, std::string_view>;
    constexpr std::array names = {Named{broker::FactKind::became_leader, "leader_elected"},
                                  Named{broker::FactKind::stepped_down, "leader_stepped_down"},
                                  Named{broker::FactKind::truncated, "log_truncated"},
                                  Named{broker::FactKind::committed, "raft_committed"},
                                  Named{broker::FactKind::installed, "snapshot_installed"},
                                  Named{broker::FactKind::compacted, "log_compacted"},
                                  Named{broker::FactKind::log_start, "log_start_applied"}};
    auto const at = std::find_if(names.begin(), names.end(),
                                 [=](const Named& one) { return one.first == kind; });
    return at == names.end() ? std::string_view{} : at->second;
}

}  // namespace

ProbeTriggers::ProbeTriggers(const RunContext& run)
    : faults_{run.faults}, seen_awaited_(run.config.brokers) {
    const RunConfig& config = run.config;
    auto const await = [&](const Trigger& trigger, bool waits_for_event) {
        awaits_facts_ = awaits_facts_ || trigger.partition.has_value();
        std::optional<broker::Probe> const probe =
            waits_for_event ? broker::probe_named(trigger.event) : std::nullopt;
        if (probe && !std::ranges::contains(awaited_, *probe)) {
            awaited_.push_back(*probe);
        }
        if (waits_for_event && trigger.event == rare_probe_event) {
            seen_all_.resize(config.brokers);
            rare_from_.resize(broker::probe_count);
        }
    };
    for (const Element& element : config.plan) {
        await(element.trigger, element.trigger.kind == Trigger::Kind::when);
    }
    for (const StepConfig& step : config.steps) {
        await(step.trigger, true);
    }
    for (const Condition& condition : ConditionWatch::conditions_of(config)) {
        if (condition.row->measure == Measure::event) {
            await(counter_of(condition), true);
        }
    }
}

void ProbeTriggers::look(std::uint32_t host, std::uint32_t incarnation,
                         const broker::Probes& probes) {
    for (broker::Probe const probe : awaited_) {
        std::uint64_t& seen =
            seen_awaited_[host].of(incarnation).counts[static_cast<std::size_t>(probe)];
        std::uint64_t const count = probes.count(probe);
        if (std::uint64_t const times = count - std::exchange(seen, count); times > 0) {
            faults_.tell(broker::name_of(probe), host, times);
        }
    }
}

void ProbeTriggers::tell_rare_probe(const Host& host, Time now) {
    constexpr Duration quiet_time{500'000'000};
    Seen& seen = seen_all_[host.index()].of(host.incarnation);
    const broker::Probes& probes = host.node()->probes();
    bool is_rare = false;
    auto const count_of = [&](std::size_t i) {
        return probes.count(static_cast<broker::Probe>(i));
    };
    auto const look_at = [&](std::size_t first, std::size_t end) {
        for (std::size_t i = first; i < end; ++i) {
            if (std::exchange(seen.counts[i], count_of(i)) != count_of(i)) {
                is_rare = std::exchange(rare_from_[i], now + quiet_time) <= now || is_rare;
            }
        }
    };
    // A step reaches few probes, so one comparison skips most blocks of them.
    constexpr std::size_t block = 8;
    std::size_t first = 0;
    for (; first + block <= broker::probe_count; first += block) {
        std::uint64_t differences = 0;
#pragma GCC unroll 8
        for (std::size_t i = 0; i < block; ++i) {
            differences |= count_of(first + i) ^ seen.counts[first + i];
        }
        if (differences != 0) {
            look_at(first, first + block);
        }
    }
    look_at(first, broker::probe_count);
    if (is_rare) {
        faults_.tell(rare_probe_event, host.index());
    }
}

void ProbeTriggers::tell_facts(const Host& host) {
    // Collect the events before announcing any: a triggered fault may kill the node, which owns the
    // facts.
    std::vector<std::pair<std::string_view, std::uint32_t>> events;
    for (const broker::Fact& fact : host.node()->facts()) {
        std::string_view const name = event_of(fact.kind);
        if (!name.empty()) {
            events.emplace_back(name, fact.partition.value());
        }
    }
    for (const auto& [name, partition] : events) {
        faults_.tell(name, host.index(), 1, {}, partition);
    }
}

}  // namespace brokersim
