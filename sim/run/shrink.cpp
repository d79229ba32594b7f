// The order of reductions, coarse to fine.
#include "sim/run/shrink.h"

#include "reports/diagnosis/diagnosis.h"
#include "scenarios/src/format/run_config.h"
#include "sim/run/candidate.h"
#include "sim/run/scripted_plan.h"
#include "sim/run/shrink_search.h"
#include "sim/run/shrink_settings.h"
#include "sim/run/shrink_time.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

namespace brokersim {
namespace {

using Grow = Candidates::Grow;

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
bool start(Candidates& candidates, const Scenario& first, std::optional<Time> violated_at) {
    Scenario const fixed = with_fixed_draws(first, candidates.seed());
    std::optional<Scenario> const shorter =
        violated_at ? ended_after(fixed, candidates.seed(), *violated_at) : std::nullopt;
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
    Candidates candidates{seed, signature, options, result};
    Scenario first = as_starting_point(scenario, plan, seed, signature);
    first.path = options.path;
    result.started = start(candidates, first, options.violated_at);
    if (!result.started) {
        return result;
    }
    // A later reduction may enable an earlier one, so repeat until nothing changes, at most three
    // times.
    constexpr int rounds_max = 3;
    bool is_stable = false;
    for (int round = 0; round < rounds_max && !is_stable && !candidates.stopped(); ++round) {
        std::uint64_t const before = candidates.best().hash;
        // These come first, because they make all later attempts cheaper.
        end_after_violation(candidates);
        limit_settle_phase(candidates);
        reduce_rate(candidates);
        reduce_kinds(candidates);
        reduce_plan(candidates);
        let_faults_miss(candidates);
        place_faults(candidates);
        shorten_gaps(candidates);
        reduce_workload(candidates);
        reduce_groups(candidates);
        reduce_cluster(candidates);
        reduce_time(candidates);
        reduce_settings(candidates);
        is_stable = candidates.best().hash == before;
    }
    round_values(candidates);
    result.finished = !candidates.stopped();
    finish(candidates, scenario);
    if (result.finished && is_stable) {
        result.scenario.why = why_of(reports::fully_shrunk, signature);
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
