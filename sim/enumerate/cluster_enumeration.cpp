// At each disk event, cuts all power and plays every combination of what the disks may keep.
#include "sim/enumerate/cluster_enumeration.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "scenarios/src/format/run_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace brokersim::enumeration {
namespace {

constexpr std::uint32_t brokers_max = 3;
constexpr std::array<std::string_view, remains_count> words = {"keep", "drop", "min", "max"};

RunResult run_without_faults(const ClusterPlan& plan, RunOptions options) {
    std::vector<Element> const no_faults;
    options.plan = &no_faults;
    options.watch = plan.watch;
    options.diagnose = false;
    return run_once(plan.scenario, plan.seed, options);
}

RunResult run_state(const ClusterPlan& plan, const ClusterState& state) {
    RunOptions options;
    options.power_cut = &state.cut;
    return run_without_faults(plan, options);
}

std::vector<std::uint64_t> instants_of(const ClusterPlan& plan, reports::Timeline* timeline) {
    std::vector<std::uint64_t> events;
    RunOptions options;
    options.disk_events = &events;
    options.timeline = timeline;
    run_without_faults(plan, options);
    return events;
}

Played result_of(const ClusterPlan& plan, const RunResult& run) {
    if (run.verdict == RunVerdict::fail) {
        return {run.violated.front(), plan.describe_failure(run)};
    }
    const auto& reasons = run.void_reasons.empty() ? run.inconclusive_reasons : run.void_reasons;
    return {"", run.verdict == RunVerdict::pass
                    ? ""
                    : fmt::format("inconclusive: {}", fmt::join(reasons, "; "))};
}

/// Plays each distinct state of one instant, and passes it to `note` with its result.
template <class Note>
void visit_instant(const ClusterPlan& plan, std::uint64_t event, std::uint32_t brokers, Note note) {
    // First all disks keep the same variant, which shows the variants that differ on each disk.
    std::vector<std::vector<std::vector<AfterCut>>> contents(brokers);
    std::vector<std::vector<Remains>> variants(brokers);
    std::vector<std::uint32_t> counts(brokers);
    for (std::uint32_t way = 0; way < remains_count; ++way) {
        ClusterState const state{{event, std::vector(brokers, static_cast<Remains>(way))}};
        RunResult const run = run_state(plan, state);
        CHECK(run.after_cut.size() == brokers);
        bool is_new = false;
        for (std::uint32_t broker = 0; broker < brokers; ++broker) {
            if (!std::ranges::contains(contents[broker], run.after_cut[broker])) {
                contents[broker].push_back(run.after_cut[broker]);
                variants[broker].push_back(static_cast<Remains>(way));
                ++counts[broker];
                is_new = true;
            }
        }
        if (is_new) {
            note(state, run);
        }
    }
    for (std::vector<std::uint32_t> chosen(brokers); count_up(chosen, counts);) {
        ClusterState state{{event, {}}};
        for (std::uint32_t broker = 0; broker < brokers; ++broker) {
            state.cut.remains.push_back(variants[broker][chosen[broker]]);
        }
        if (state.cut.remains != std::vector(brokers, state.cut.remains.front())) {
            note(state, run_state(plan, state));
        }
    }
}

}  // namespace

std::expected<ClusterReport, std::string> enumerate_cluster(const ClusterPlan& plan) {
    RunConfig const config = draw_run(plan.scenario, plan.seed);
    ClusterReport report;
    for (const StepConfig& step : config.steps) {
        report.records += step.messages;
    }
    std::uint64_t partitions = 0;
    for (const broker::TopicConfig& topic : config.topics) {
        partitions += topic.partitions;
    }
    using Limit = std::tuple<std::uint64_t, std::string_view, std::uint64_t>;
    for (auto const& [count, what, most] :
         {Limit{config.brokers, "brokers", brokers_max}, Limit{partitions, "partitions", 1},
          Limit{report.records, "records", records_max}}) {
        if (count > most) {
            return std::unexpected{fmt::format("{} {}, at most {}", count, what, most)};
        }
    }
    reports::Timeline timeline;
    std::vector<std::uint64_t> const events = instants_of(plan, &timeline);
    std::set<std::uint32_t> written;
    for (const reports::Moment& moment : timeline.moments) {
        if (moment.change == reports::Change::written && !events.empty() &&
            moment.event <= events.back()) {
            written.insert_range(moment.messages());
        }
    }
    report.written = written.size();
    report.states = report.instants = events.size();
    for (std::uint32_t broker = 0; broker < config.brokers; ++broker) {
        report.states *= remains_count;
    }
    Findings<ClusterState> findings;
    auto const note = [&](const ClusterState& state, const RunResult& run) {
        ++report.played;
        report.hash = broker::fold64(report.hash, run.trace_hash);
        if (Played const played = result_of(plan, run); !played.code.empty()) {
            findings.add(played.code, state);
        } else if (!played.text.empty() && report.undecided++ == 0) {
            report.first_undecided = fmt::format("state {} is {}", state.text(), played.text);
        }
    };
    for (std::uint64_t const event : events) {
        visit_instant(plan, event, config.brokers, note);
    }
    report.findings = std::move(findings).shrink(
        [&](const ClusterState& state) { return result_of(plan, run_state(plan, state)); });
    return report;
}

std::optional<Played> play(const ClusterPlan& plan, const ClusterState& state) {
    if (state.cut.remains.size() != draw_run(plan.scenario, plan.seed).brokers ||
        !std::ranges::contains(instants_of(plan, nullptr), state.cut.event)) {
        return std::nullopt;
    }
    RunResult const run = run_state(plan, state);
    Played played = result_of(plan, run);
    for (std::size_t broker = 0; broker < run.after_cut.size(); ++broker) {
        const AfterCut& held = run.after_cut[broker].front();
        played.story.push_back(fmt::format(
            "event {}: power fails; n{} has a log up to {}, term {}, vote {}", state.cut.event,
            broker + 1, held.end.value(), held.state.term.value(), held.state.vote.value()));
    }
    for (const Violation& violation : run.violations) {
        played.story.push_back(
            fmt::format("{} at event {}: {}", violation.id, violation.event, violation.text));
    }
    return played;
}

std::string ClusterState::text() const {
    std::string text = fmt::format("c{}", cut.event);
    for (Remains const remains : cut.remains) {
        text += fmt::format(".{}", words[static_cast<std::size_t>(remains)]);
    }
    return text;
}

std::optional<ClusterState> ClusterState::parse(std::string_view name) {
    ClusterState state{{number_in(after_letter(name)), {}}};
    for (std::string_view const word : split(name, '.')) {
        if (const auto* const found = std::ranges::find(words, word); found != words.end()) {
            state.cut.remains.push_back(static_cast<Remains>(found - words.begin()));
        }
    }
    return state.text() == name ? std::optional{state} : std::nullopt;
}

std::vector<ClusterState> ClusterState::simpler() const {
    std::vector<ClusterState> states;
    for (std::size_t broker = 0; broker < cut.remains.size(); ++broker) {
        for (Remains const remains : {Remains::keep_all, Remains::drop_all}) {
            if (remains < cut.remains[broker]) {
                states.emplace_back(*this).cut.remains[broker] = remains;
            }
        }
    }
    return states;
}

}  // namespace brokersim::enumeration
