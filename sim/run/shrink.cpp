// The reductions, and their order from coarse to fine.
#include "sim/run/shrink.h"

#include "faults/fault_type.h"
#include "reports/diagnosis/diagnosis.h"
#include "reports/results/groups.h"
#include "scenarios/src/format/layout.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/src/load/settings.h"
#include "sim/run/candidate.h"
#include "sim/run/ddmin.h"
#include "sim/run/scripted_plan.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

using Grow = Candidates::Grow;

/// ddmin() that ends when the shrinker is stopped.
template <class T, class Holds>
std::vector<T> minimised(std::vector<T> list, Candidates& candidates, Holds holds) {
    return ddmin(std::move(list), [&] { return candidates.stopped(); }, holds);
}

/// Binary search for roughly the smallest number in [low, high] for which `holds` is true; exact
/// for small numbers. Even if `holds` is not monotonic, the result is `high` or a number that
/// passed.
template <class Holds>
std::int64_t lowest(std::int64_t low, std::int64_t high, Candidates& candidates, Holds holds) {
    if (low < high && holds(low)) {
        return low;
    }
    constexpr std::int64_t precision = 16;
    while (high - low > std::max<std::int64_t>(high / precision, 1) && !candidates.stopped()) {
        std::int64_t const middle = low + (high - low) / 2;
        if (holds(middle)) {
            high = middle;
        } else {
            low = middle;
        }
    }
    return high;
}

/// Sets one fixed number of a scenario to the lowest that still fails.
template <class Set>
void reduce_number(Candidates& candidates, std::int64_t low, std::int64_t now, Set set) {
    lowest(low, now, candidates, [&](std::int64_t value) {
        Scenario candidate = candidates.best();
        set(candidate, value);
        return candidates.attempt(candidate);
    });
}

// ---------------------------------------------------------------------------------------------
// Time: when a scenario ends, and when its faults fire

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

/// Returns the scenario with its run phase ending soon after `violation`, and without the faults
/// that fire later. Empty if the run phase ends by then anyway.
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

/// Tries ended_after() with the first violation of the best candidate, or else with earlier and
/// earlier times.
void end_after_violation(Candidates& candidates) {
    if (candidates.run().violations.empty()) {
        // No invariant broke, so the moment is unknown. This searches for it.
        RunConfig const config = draw_run(candidates.best(), candidates.seed());
        lowest(1, config.virtual_time.nanoseconds() / tenth, candidates, [&](std::int64_t tenths) {
            auto const shorter = ended_after(candidates.best(), candidates.seed(),
                                             Time{tenths * tenth - 1} + config.warm_up);
            return shorter && candidates.attempt_same_seed(*shorter, Grow::yes);
        });
        return;
    }
    Time const violation = candidates.run().violations.front().time;
    if (auto const shorter = ended_after(candidates.best(), candidates.seed(), violation)) {
        candidates.attempt_same_seed(*shorter, Candidates::Grow::no);
    }
}

/// Moves faults closer to the start and to each other.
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

/// Sets a short fixed settle phase if the cluster gets stuck after a violation, unless the scenario
/// sets one. This only speeds up attempts and is undone later: a correct cluster may need longer.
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

/// Shortens the warm-up, the run phase and the time for settling.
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

/// Rounds the times of the plan as far as the failure allows, so that a reader sees which digits
/// matter.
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

/// Replaces triggers and roles by the times and brokers that they resolved to, where the failure
/// allows it.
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
        bool const has_role =
            element.target.kind != TargetKind::node && element.kind->target == TargetUse::brokers;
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

// ---------------------------------------------------------------------------------------------
// Settings. These reductions work on the keys of the file, so a new key needs no code here.

/// The distinct values that a run draws, by pointer. Each broker or client may draw its own.
std::map<std::string, std::vector<JsonValue>> draws_of(const Scenario& scenario,
                                                       std::uint64_t seed) {
    std::map<std::string, std::vector<JsonValue>> draws;
    for (const std::string& line : draw_run(scenario, seed).drawn_values) {
        constexpr std::string_view equals = " = ";
        std::size_t const end = line.find(equals);
        std::optional<JsonValue> const value =
            read_json({"", line.substr(end + equals.size())}, 0, false).root;
        if (!value) {
            continue;  // no key has this value, such as the order of the starts
        }
        std::vector<JsonValue>& values = draws[line.substr(0, std::min(end, line.find('[')))];
        if (std::ranges::count(values, one_line(*value), &one_line) == 0) {
            values.push_back(*value);
        }
    }
    return draws;
}

/// The values that a distribution names: its choices, its bounds or its mean.
std::vector<JsonValue> named_values(const JsonValue& distribution) {
    const JsonValue& parameters = distribution.members.front().value;
    return parameters.members.empty() ? parameters.items
                                      : std::vector{parameters.members.front().value};
}

/// Whether the key belongs to another reduction, which lowers it. Its default would be a step back.
bool is_size(const std::string& pointer) {
    constexpr std::array sizes = {"/brokers",   "/partitions", "/name",    "/messages", "/rate",
                                  "/producers", "/consumers",  "/members", "/groups",   "/group"};
    return pointer.starts_with("/workload/steps/") ||
           std::ranges::any_of(sizes, [&](const char* key) { return pointer.ends_with(key); });
}

bool is_setting(const SettingValue& setting) {
    constexpr std::array places = {"/cluster/",       "/workload/",   "/tuning/",
                                   "/faults/limits/", "/faults/heal", "/run/variation"};
    return !is_size(setting.pointer) && std::ranges::any_of(places, [&](const char* place) {
        return setting.pointer.starts_with(place);
    });
}

/// Besides the settings: the limits of a run, and the arguments and filters of faults.
bool may_be_reset(const SettingValue& setting) {
    const std::string& pointer = setting.pointer;
    return is_setting(setting) || pointer == "/run/max_events" || pointer == "/run/wall_limit" ||
           (pointer.starts_with("/faults/script/") &&
            (pointer.find("/args/") != std::string::npos || pointer.ends_with("/only") ||
             pointer.ends_with("/direction")));
}

bool attempt(Candidates& candidates, const Settings& settings) {
    std::optional<Scenario> const candidate = settings.scenario();
    return candidate && candidates.attempt(*candidate, Candidates::Grow::yes);
}

void reset_to_defaults(Candidates& candidates) {
    Settings all{candidates.best()};
    all.drop_defaults();
    std::vector<SettingValue> unusual = all.values();
    std::erase_if(unusual, std::not_fn(may_be_reset));
    minimised(unusual, candidates, [&](const std::vector<SettingValue>& kept) {
        std::vector<SettingValue> dropped = unusual;
        std::erase_if(dropped, [&](const SettingValue& setting) {
            return std::ranges::count(kept, setting.pointer, &SettingValue::pointer) > 0;
        });
        Settings fewer = all;
        fewer.remove(dropped);
        return attempt(candidates, fewer);
    });
}

void fix_distributions(Candidates& candidates) {
    Settings settings{candidates.best()};
    settings.drop_defaults();
    for (const SettingValue& setting : settings.values()) {
        if (!setting.is_drawn()) {
            continue;
        }
        std::vector<JsonValue> values =
            draws_of(candidates.best(), candidates.seed())[setting.pointer];
        for (const JsonValue& value : values.empty() ? named_values(setting.value) : values) {
            Settings fixed = settings;
            fixed.set({setting.pointer, value});
            if (attempt(candidates, fixed)) {
                settings = std::move(fixed);
                break;
            }
        }
    }
}

/// Writes out each value that the seed draws once, and the knobs that a swarm gives it. The run
/// stays the same, and other seeds keep these values.
Scenario with_fixed_draws(const Scenario& scenario, std::uint64_t seed) {
    Settings settings{scenario};
    for (const auto& [pointer, values] : draws_of(scenario, seed)) {
        Settings more = settings;
        more.set({pointer, values.front()});
        // A run lowers some drawn values, such as more in-sync replicas than replicas. A file must
        // not state those.
        if (values.size() == 1 && more.scenario()) {
            settings = std::move(more);
        }
    }
    Scenario fixed = settings.scenario().value_or(scenario);
    fixed.tuning.swarm = false;
    return fixed;
}

/// Resets every setting to its default that the failure does not need. Replaces each remaining
/// distribution by one of its values, if the failure allows that.
void reduce_settings(Candidates& candidates) {
    if (!candidates.stopped()) {
        reset_to_defaults(candidates);
    }
    if (!candidates.stopped()) {
        fix_distributions(candidates);
    }
}

/// The settings that differ from their defaults, as `tuning.wal.segment_bytes = "4KiB"`. The sizes
/// of cluster and workload, and the faults, are not among them.
std::vector<std::string> unusual_settings(const Scenario& scenario) {
    Settings settings{scenario};
    settings.drop_defaults();
    std::vector<std::string> texts;
    for (const SettingValue& setting : settings.values()) {
        if (is_setting(setting)) {
            texts.push_back(setting.text());
        }
    }
    return texts;
}

// ---------------------------------------------------------------------------------------------
// Faults, workload and cluster

/// Drops the faults that had no effect, and then whole kinds: of hundreds of drawn faults, few
/// kinds matter.
void reduce_kinds(Candidates& candidates) {
    auto const attempt_without = [&](auto is_dropped) {
        Scenario candidate = candidates.best();
        return std::erase_if(candidate.faults.script, is_dropped) > 0 &&
               candidates.attempt(candidate, Grow::yes);
    };
    attempt_without([&](const ScriptElement& element) {
        const std::vector<FaultLine>& lines = candidates.run().faults;
        auto const line = std::ranges::find(lines, element.id, &FaultLine::id);
        return line != lines.end() && line->fate != ElementFate::effective;
    });
    std::set<FaultKind> kinds;
    for (const ScriptElement& element : candidates.best().faults.script) {
        kinds.insert(element.kind);
    }
    if (kinds.size() * 2 > candidates.best().faults.script.size()) {
        return;  // reduce_plan() is as fast
    }
    minimised(std::vector(kinds.begin(), kinds.end()), candidates,
              [&](const std::vector<FaultKind>& kept) {
                  return attempt_without([&](const ScriptElement& element) {
                      return std::ranges::count(kept, element.kind) == 0;
                  });
              });
}

void reduce_plan(Candidates& candidates) {
    minimised(candidates.best().faults.script, candidates,
              [&](const std::vector<ScriptElement>& script) {
                  Scenario candidate = candidates.best();
                  candidate.faults.script = script;
                  return candidates.attempt(candidate, Grow::yes);
              });
}

/// Lowers message count and rate together, so that the traffic still spans every fault.
void reduce_rate(Candidates& candidates) {
    if (!candidates.best().workload.steps.empty()) {
        return;
    }
    for (std::int64_t divisor = 8; divisor > 1;) {
        StepConfig const stream = draw_run(candidates.best(), candidates.seed()).steps.front();
        std::int64_t const rate_mhz = 1'000'000'000'000 / stream.interval.nanoseconds() / divisor;
        Scenario candidate = candidates.best();
        candidate.workload.messages = Distribution::fixed(stream.messages / divisor);
        candidate.workload.rate_mhz = Distribution::fixed(rate_mhz / 1000 * 1000);
        if (stream.messages < divisor || rate_mhz < 1000 || !candidates.attempt(candidate)) {
            divisor /= 2;
        }
    }
}

void reduce_workload(Candidates& candidates) {
    if (candidates.best().workload.steps.size() > 1) {
        minimised(candidates.best().workload.steps, candidates,
                  [&](const std::vector<StepSpec>& steps) {
                      Scenario candidate = candidates.best();
                      candidate.workload.steps = steps;
                      return !steps.empty() && candidates.attempt(candidate);
                  });
    }
    RunConfig const config = draw_run(candidates.best(), candidates.seed());
    for (std::size_t step = 0; step < candidates.best().workload.steps.size(); ++step) {
        reduce_number(candidates, 1, config.steps[step].messages,
                      [step](Scenario& scenario, std::int64_t value) {
                          scenario.workload.steps[step].messages = Distribution::fixed(value);
                      });
    }
    if (candidates.best().workload.steps.empty()) {
        reduce_number(candidates, 1, config.steps.front().messages,
                      [](Scenario& scenario, std::int64_t value) {
                          scenario.workload.messages = Distribution::fixed(value);
                      });
    }
    reduce_number(candidates, 1, static_cast<std::int64_t>(config.producers.size()),
                  [](Scenario& scenario, std::int64_t value) {
                      scenario.workload.producers = Distribution::fixed(value);
                  });
    reduce_number(candidates, 0, config.consumers, [](Scenario& scenario, std::int64_t value) {
        scenario.workload.consumers = Distribution::fixed(value);
    });
}

void reduce_groups(Candidates& candidates) {
    RunConfig const config = draw_run(candidates.best(), candidates.seed());
    if (candidates.best().workload.group.empty()) {
        return;
    }
    reduce_number(candidates, 1, std::ssize(config.groups),
                  [](Scenario& scenario, std::int64_t value) {
                      scenario.workload.groups = Distribution::fixed(value);
                  });
    reduce_number(candidates, 0, std::ssize(config.members),
                  [](Scenario& scenario, std::int64_t value) {
                      scenario.workload.members = Distribution::fixed(value);
                  });
    if (candidates.best().workload.member_count().largest() == 0) {
        Scenario plainer = candidates.best();
        plainer.workload.group.clear();
        candidates.attempt_same_seed(plainer);
    }
}

void reduce_cluster(Candidates& candidates) {
    if (candidates.best().cluster.topics.size() > 1) {
        minimised(candidates.best().cluster.topics, candidates,
                  [&](const std::vector<TopicSpec>& topics) {
                      Scenario candidate = candidates.best();
                      candidate.cluster.topics = topics;
                      return !topics.empty() && candidates.attempt(candidate);
                  });
    }
    RunConfig const config = draw_run(candidates.best(), candidates.seed());
    for (std::size_t topic = 0; topic < candidates.best().cluster.topics.size(); ++topic) {
        reduce_number(candidates, 1, config.topics[topic].partitions,
                      [topic](Scenario& scenario, std::int64_t value) {
                          scenario.cluster.topics[topic].partitions = Distribution::fixed(value);
                      });
    }
    reduce_number(candidates, 1, config.brokers, [](Scenario& scenario, std::int64_t value) {
        scenario.cluster.brokers = Distribution::fixed(value);
        for (TopicSpec& topic : scenario.cluster.topics) {
            bool const wide =
                topic.replication_factor && topic.replication_factor->largest() > value;
            if (wide) {
                topic.replication_factor = Distribution::fixed(value);
                topic.replicas.clear();
            }
            if (topic.min_insync_replicas.largest() > value) {
                topic.min_insync_replicas = Distribution::fixed(0);
            }
        }
    });
}

std::string why_of(std::string_view state, const std::string& signature) {
    constexpr std::size_t length_max = 200;
    return (std::string{state} + " fails with " + signature).substr(0, length_max);
}

Scenario as_starting_point(const Scenario& scenario, const std::vector<Element>& plan,
                           std::uint64_t seed, const std::string& signature) {
    Scenario first = with_script(scenario, plan, seed);
    first.name = "shrunk";
    first.why = why_of("Partly shrunk:", signature);
    std::erase_if(first.tags, [](const std::string& tag) { return tag != "demonstration"; });
    first.covers.clear();
    first.weight.reset();
    // The probes that the original had to reach say nothing about the failure, and would void a
    // small run.
    first.expect.reaches.clear();
    // The run was expected to be void, but failed.
    if (first.expect.kind == ExpectSpec::Kind::voids) {
        first.expect.kind = ExpectSpec::Kind::violates;
        first.expect.violates = "safety";  // a placeholder that finish() corrects
    }
    return first;
}

/// Finds a first candidate that fails like the original. Runs of full length are the most expensive
/// ones, so it begins with the reductions that nearly always succeed.
bool start(Candidates& candidates, const Scenario& first, const ShrinkOptions& options) {
    const std::optional<Time>& violated_at = options.violated_at;
    Scenario const fixed = with_fixed_draws(first, candidates.seed());
    if (options.sufficient) {
        Scenario fewer = fixed;
        std::erase_if(fewer.faults.script, [&](const ScriptElement& element) {
            return !std::ranges::contains(*options.sufficient, element.id);
        });
        if (candidates.attempt_same_seed(fewer)) {
            return true;
        }
    }
    std::optional<Scenario> const shorter =
        violated_at && !options.expectation ? ended_after(fixed, candidates.seed(), *violated_at)
                                            : std::nullopt;
    if ((shorter && candidates.attempt_same_seed(*shorter)) ||
        candidates.attempt_same_seed(fixed)) {
        return true;
    }
    return candidates.attempt_same_seed(first);
}

/// Sets may_miss on as many faults as possible, so that a fault without effect does not void a
/// smaller run, or a run after the fix. Each change is tested, because may_miss also affects how a
/// fault picks its target.
void let_faults_miss(Candidates& candidates) {
    auto const attempt = [&](std::size_t first, std::size_t count) {
        Scenario lenient = candidates.best();
        bool changed = false;
        for (ScriptElement& element : std::span{lenient.faults.script}.subspan(first, count)) {
            changed = !std::exchange(element.may_miss, true) || changed;
        }
        return !changed || candidates.attempt(lenient, Grow::yes);
    };
    std::size_t const faults = candidates.best().faults.script.size();
    if (!attempt(0, faults)) {
        for (std::size_t i = 0; i < faults; ++i) {
            attempt(i, 1);
        }
    }
}

/// Makes the result usable as a regression test: it must meet its expectation now, and pass once
/// the bug is fixed.
void finish(Candidates& candidates, const Scenario& original) {
    if (candidates.best().run.settle != original.run.settle) {
        Scenario patient = candidates.best();
        patient.run.settle = original.run.settle;
        candidates.replace(patient);
    }
    // Shrinking preserves only the first violated rule.
    if (const ExpectSpec& expect = candidates.best().expect;
        expect.kind == ExpectSpec::Kind::violates && !candidates.run().violates(expect.violates)) {
        Scenario exact = candidates.best();
        exact.expect.violates = candidates.run().violated.front();
        candidates.replace(exact);
    }
}

}  // namespace

ShrinkResult shrink(const Scenario& scenario, const std::vector<Element>& plan, std::uint64_t seed,
                    const std::string& signature, const ShrinkOptions& options) {
    ShrinkResult result;
    std::string const bug = reports::group_of(signature);
    Candidates candidates{seed, bug, options, result};
    Scenario first = as_starting_point(scenario, plan, seed, bug);
    first.path = options.path;
    bool const keeps_activity = options.expectation && candidates.is_unmet_demand(first);
    result.started = start(candidates, first, options);
    if (!result.started) {
        return result;
    }
    // A later reduction may enable an earlier one, so repeat until nothing changes, at most three
    // times.
    constexpr int rounds_max = 3;
    bool is_stable = false;
    for (int round = 0; round < rounds_max && !is_stable && !candidates.stopped(); ++round) {
        std::uint64_t const before = candidates.best().hash;
        if (!keeps_activity) {  // these come first, because they make all later attempts cheaper
            end_after_violation(candidates);
            limit_settle_phase(candidates);
            reduce_rate(candidates);
        }
        reduce_kinds(candidates);
        reduce_plan(candidates);
        let_faults_miss(candidates);
        place_faults(candidates);
        if (!keeps_activity) {
            shorten_gaps(candidates);
            reduce_workload(candidates);
            reduce_groups(candidates);
        }
        if (!options.expectation) {
            reduce_cluster(candidates);
        }
        if (!keeps_activity) {
            reduce_time(candidates);
        }
        reduce_settings(candidates);
        is_stable = candidates.best().hash == before;
    }
    // A few seeds may all pass by chance, and so keep a fault or setting that is not needed.
    for (is_stable = false; !is_stable && !candidates.stopped();) {
        round_values(candidates);
        std::uint64_t const before = candidates.best().hash;
        result.rate = candidates.become_thorough();
        reduce_plan(candidates);
        reset_to_defaults(candidates);
        is_stable = candidates.best().hash == before;
    }
    result.finished = !candidates.stopped();
    finish(candidates, scenario);
    if (result.finished) {
        result.scenario.why = why_of(reports::fully_shrunk, bug);
    }
    result.settings = unusual_settings(candidates.best());
    for (const Element& element : plan) {
        const std::vector<ScriptElement>& kept = candidates.best().faults.script;
        bool const needed = std::any_of(kept.begin(), kept.end(), [&](const ScriptElement& one) {
            return one.id == element.id;
        });
        result.faults.emplace_back(element.id, needed);
    }
    return result;
}

}  // namespace brokersim
