// Checks that every run has what the conditions of expectations and triggers name.
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/scalar.h"

#include <fmt/format.h>

namespace brokersim {
namespace {

void check_condition(Meaning& m, const Condition& condition, const std::string& at) {
    const MeasureRow& row = *condition.row;
    const WorkloadSpec& workload = m.scenario.workload;
    if (row.of == MeasureRow::Of::group &&
        (row.measure != Measure::lag || !condition.subject.empty())) {
        check_group_name(m, condition.name, condition.subject, at);
    }
    if (row.measure == Measure::event || row.measure == Measure::own) {
        check_own_name(m, condition.name, at);
        check_group_event(m, condition.name, at);
    }
    check_offsets_partition(m, condition.subject, at);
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
    bool const needs_readers = row.measure == Measure::lag || row.measure == Measure::delivery_time;
    bool const needs_acks = row.measure <= Measure::lag && row.measure != Measure::delivery_time &&
                            row.measure != Measure::duplicates;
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
        check_cue(m, expectation.after, at + "/after");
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
