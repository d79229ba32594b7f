// Shorter phases, and earlier and rounder times of faults.
#include "sim/run/shrink_time.h"

#include "faults/kinds.h"
#include "scenarios/src/format/run_config.h"
#include "sim/run/shrink_search.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

namespace brokersim {
namespace {

constexpr std::int64_t millisecond = 1'000'000;
constexpr std::int64_t tenth = 100 * millisecond;
constexpr std::int64_t second = 1'000 * millisecond;

void set_run_phase(Scenario& scenario, Duration length) {
    scenario.run.virtual_time = Distribution::fixed(length.nanoseconds());
    if (scenario.faults.limits.stop_before_end >= length) {
        scenario.faults.limits.stop_before_end = Duration{};
    }
}

/// The times at which faults fire, or are armed, from the start of the run phase on.
std::vector<Duration> times_of(const std::vector<ScriptElement>& script) {
    std::set<Duration> times{Duration{}};
    for (const ScriptElement& element : script) {
        times.insert(element.trigger.earliest());
    }
    return {times.begin(), times.end()};
}

/// Moves all fault starts and ends from `from` on earlier by `by`, and shortens the run phase to
/// match.
void advance(Scenario& scenario, Duration from, Duration by, Duration run_phase) {
    for (ScriptElement& element : scenario.faults.script) {
        Duration const at = element.trigger.earliest();
        if (at >= from) {
            element.trigger.set_earliest(at - by);
        } else if (element.lasts && at + *element.lasts >= from) {
            element.lasts = *element.lasts - by;
        }
    }
    set_run_phase(scenario, std::max(run_phase - by, Duration{tenth}));
}

/// Parses the hosts that a fault struck, such as "n2", into a target; empty unless it is one
/// broker.
std::optional<Target> broker_named(const std::string& struck) {
    if (struck.size() != 2) {
        return std::nullopt;
    }
    return Target{.kind = TargetKind::node,
                  .number = static_cast<std::uint32_t>(struck[1] - '0'),
                  .text = struck};
}

template <class Get, class Set>
void round_time(Candidates& candidates, std::size_t element, Get get, Set set) {
    for (std::int64_t const unit : {second, 100 * millisecond, 10 * millisecond, millisecond}) {
        Scenario candidate = candidates.best();
        ScriptElement& one = candidate.faults.script[element];
        std::int64_t const now = get(one);
        std::int64_t const rounded = (now + unit / 2) / unit * unit;
        if (now % unit == 0) {
            return;
        }
        set(one, rounded);
        if (candidates.attempt_same_seed(candidate)) {
            return;
        }
    }
}

}  // namespace

std::optional<Scenario> ended_after(const Scenario& scenario, std::uint64_t seed, Time violation) {
    RunConfig const config = draw_run(scenario, seed);
    Duration const violated = violation - (Time{} + config.warm_up);
    Duration const end{std::max<std::int64_t>(violated.nanoseconds() / tenth + 1, 1) * tenth};
    if (end >= config.virtual_time) {
        return std::nullopt;
    }
    Scenario shorter = scenario;
    std::erase_if(shorter.faults.script, [=](const ScriptElement& element) {
        return element.trigger.earliest() > violated;
    });
    shorter.faults.limits.stop_before_end = Duration{};
    set_run_phase(shorter, end);
    return shorter;
}

void end_after_violation(Candidates& candidates) {
    if (candidates.run().violations.empty()) {
        return;  // no invariant broke, and the judge needs the complete history
    }
    Time const violation = candidates.run().violations.front().time;
    if (auto const shorter = ended_after(candidates.best(), candidates.seed(), violation)) {
        candidates.attempt_same_seed(*shorter, Candidates::Grow::no);
    }
}

void shorten_gaps(Candidates& candidates) {
    constexpr Duration shortest{3 * tenth};  // about the duration of an election
    for (std::size_t gap = 0; gap + 1 < times_of(candidates.best().faults.script).size(); ++gap) {
        std::vector<Duration> const times = times_of(candidates.best().faults.script);
        Duration const spare = times[gap + 1] - times[gap] - shortest;
        Duration const run_phase = draw_run(candidates.best(), candidates.seed()).virtual_time;
        for (Duration const by : {spare, spare / 2}) {
            if (by < shortest) {
                break;
            }
            Scenario candidate = candidates.best();
            advance(candidate, times[gap + 1], Duration{by.nanoseconds() / tenth * tenth},
                    run_phase);
            if (candidates.attempt(candidate)) {
                break;
            }
        }
    }
}

void reduce_time(Candidates& candidates) {
    RunConfig const config = draw_run(candidates.best(), candidates.seed());
    reduce_number(candidates, 1, config.virtual_time.nanoseconds() / tenth,
                  [](Scenario& scenario, std::int64_t value) {
                      set_run_phase(scenario, Duration{value * tenth});
                  });
    reduce_number(candidates, 1, config.warm_up.nanoseconds() / tenth,
                  [](Scenario& scenario, std::int64_t value) {
                      scenario.run.warm_up = Distribution::fixed(value * tenth);
                  });
    limit_settle_phase(candidates);
}

void limit_settle_phase(Candidates& candidates) {
    // If being stuck is the failure itself, a shorter settle phase could cause it without the bug.
    const RunResult& run = candidates.run();
    bool const follows_violation = run.stuck && run.stuck->id != run.violated.front();
    if (candidates.best().run.settle || !follows_violation) {
        return;
    }
    // A cluster that the bug has broken uses the whole settle phase. Most others need a few
    // election timeouts, so twelve of the longest are ample.
    RunConfig const config = draw_run(candidates.best(), candidates.seed());
    Duration const timeout =
        config.tuning.raft.election_timeout + config.tuning.raft.election_jitter;
    Scenario candidate = candidates.best();
    candidate.run.settle = std::max(Duration{10 * second}, timeout * 12);
    candidates.attempt(candidate);
}

void round_values(Candidates& candidates) {
    for (std::size_t i = 0; i < candidates.best().faults.script.size(); ++i) {
        round_time(
            candidates, i,
            [](const ScriptElement& element) { return element.trigger.earliest().nanoseconds(); },
            [](ScriptElement& element, std::int64_t value) {
                element.trigger.set_earliest(Duration{value});
            });
        round_time(
            candidates, i,
            [](const ScriptElement& element) {
                return element.lasts ? element.lasts->nanoseconds() : 0;
            },
            [](ScriptElement& element, std::int64_t value) {
                element.lasts = Duration{std::max(value, millisecond)};
            });
    }
}

void place_faults(Candidates& candidates) {
    for (std::size_t i = 0; i < candidates.best().faults.script.size(); ++i) {
        std::int64_t const began =
            draw_run(candidates.best(), candidates.seed()).warm_up.nanoseconds();
        std::string const id = candidates.best().faults.script[i].id;
        const std::vector<FaultLine>& lines = candidates.run().faults;
        auto const line = std::find_if(lines.begin(), lines.end(),
                                       [&](const FaultLine& one) { return one.id == id; });
        if (line == lines.end() || line->fired_at.nanoseconds() < began) {
            continue;
        }
        Scenario timed = candidates.best();
        ScriptElement& element = timed.faults.script[i];
        std::optional<Target> const broker = broker_named(line->target);
        bool const needs_event = element.target.kind == TargetKind::source;
        bool const has_role = element.target.kind != TargetKind::node &&
                              rules_of(element.kind).target == TargetUse::brokers;
        if (element.trigger.kind != Trigger::Kind::at && (broker || !needs_event)) {
            element.trigger = Trigger{.at = Duration{line->fired_at.nanoseconds() - began}};
            if (needs_event) {
                element.target = *broker;
            }
            candidates.attempt_same_seed(timed);
        }
        if (broker && has_role && !needs_event) {
            Scenario named = candidates.best();
            named.faults.script[i].target = *broker;
            candidates.attempt_same_seed(named);
        }
    }
}

}  // namespace brokersim
