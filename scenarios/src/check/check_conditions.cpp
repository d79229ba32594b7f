// Checks that every run has what the conditions of expectations and triggers name.
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/scalar.h"

#include <fmt/format.h>

namespace brokersim {
namespace {

void check_condition(Meaning& m, const Condition& condition, const std::string& at) {
    const MeasureRow& row = *condition.row;
    const WorkloadSpec& workload = m.scenario.workload;
    bool const suits_plain_consumers =
        row.measure >= Measure::lag && row.measure <= Measure::skipped;
    if (condition.other && !condition.is_against_before) {
        check_condition(m, *condition.other, at);
    }
    if (!condition.step.empty() &&
        !std::ranges::contains(workload.steps, condition.step, &StepSpec::id)) {
        m.error(at, "SCN223", fmt::format("no step has the id {}", json_quoted(condition.step)));
    }
    if ((row.measure == Measure::members || row.measure == Measure::rebalances) &&
        (condition.is_each || !condition.logs.empty())) {
        m.error(at, "SCN238", fmt::format("{} is measured for a whole group", row.name));
    }
    if (m.scenario.system != nullptr && row.measure >= Measure::bytes_from_clients &&
        row.measure <= Measure::bytes_to_peers) {
        m.error(at, "SCN238", fmt::format("{} is measured only for our broker", row.name));
    }
    if (condition.producer) {
        check_target_exists(m, *condition.producer, at);
    }
    if ((row.of == MeasureRow::Of::group && !suits_plain_consumers) || !condition.group.empty()) {
        check_group_name(m, condition.name, condition.group, at);
    }
    if (row.measure == Measure::event || row.measure == Measure::own) {
        check_own_name(m, condition.name, at);
        check_group_event(m, condition.name, at);
    }
    check_offsets_partition(m, condition.logs, at);
    std::vector<Target> targets = condition.brokers.value_or(std::vector<Target>{});
    if (condition.broker) {
        targets.push_back(*condition.broker);
    }
    for (const Target& target : targets) {
        check_target_exists(m, target, at);
        if (target.kind == TargetKind::same) {
            check_fault_id(m, target.id, at);
        }
    }
    bool const needs_readers = suits_plain_consumers || row.measure == Measure::delivery_time;
    bool const needs_acks =
        (row.measure <= Measure::lag_time || row.measure == Measure::commit_lag) &&
        row.measure != Measure::delivery_time && row.measure != Measure::duplicates &&
        row.measure != Measure::queue_time;
    if (m.good({"/workload"}) && needs_acks && workload.acks.largest() == 0) {
        m.error(at, "SCN238", fmt::format("{} needs acknowledgements, but acks is 0", row.name));
    } else if (m.good({"/workload"}) && needs_readers && workload.consumers.largest() == 0 &&
               workload.member_count().largest() == 0) {
        m.error(at, "SCN238", fmt::format("{} needs a consumer", row.name));
    }
}

void check_cue(Meaning& m, const Cue& cue, const std::string& at) {
    if (cue.condition) {
        check_condition(m, *cue.condition, at);
    } else if (!std::ranges::contains(m.scenario.workload.steps, cue.id, &StepSpec::id)) {
        if (!cue.text.empty()) {
            check_fault_id(m, cue.id, at);
        }
    } else if (!cue.is_end && !cue.text.empty()) {
        m.error(at, "SCN223", "a window can count only from the end of a step",
                fmt::format(R"x(write "end({})", or give the time in "from")x", cue.id));
    }
}

}  // namespace

void check_awaited_condition(Meaning& m, std::string_view event, const std::string& at) {
    if (!is_condition(event) || !m.good({at})) {
        return;
    }
    if (auto const condition = parse_condition(event, m.scenario.cluster.topics)) {
        check_condition(m, *condition, at);
    }
}

void check_expectations(Meaning& m) {
    Duration const end{m.scenario.run.virtual_time.smallest()};
    for (std::size_t i = 0; i < m.scenario.expect.that.size(); ++i) {
        const Expectation& expectation = m.scenario.expect.that[i];
        std::string const at = pointer_to("/expect/that", i);
        if (!m.good({at, "/cluster"})) {
            continue;
        }
        check_condition(m, expectation.condition, at);
        if (expectation.condition.is_against_before && expectation.after.text.empty() &&
            expectation.from == Duration{}) {
            m.error(at, "SCN238", "no time lies before this window",
                    R"(let it begin later, with "after" or "from")");
        }
        constexpr std::int64_t slices_max = 1000;
        if (expectation.every && m.good({"/run/virtual_time"}) &&
            *expectation.every * slices_max < Duration{m.scenario.run.virtual_time.largest()}) {
            m.error(at + "/every", "SCN238",
                    fmt::format("the run phase has more than {} such slices", slices_max));
        }
        check_cue(m, expectation.after, at + "/after");
        check_cue(m, expectation.then, at + "/then");
        check_cue(m, expectation.until_cue, at + "/until");
        if (m.good({"/run/virtual_time"}) && expectation.from >= end) {
            m.error(at + "/from", "SCN205",
                    fmt::format("{} is not before the end of the run phase ({})",
                                write_duration(expectation.from.nanoseconds()),
                                write_duration(end.nanoseconds())));
        }
    }
}

}  // namespace brokersim
