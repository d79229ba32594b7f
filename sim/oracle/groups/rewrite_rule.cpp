// Loads the log as the next coordinator would.
#include "sim/oracle/groups/rewrite_rule.h"

#include "broker_core/groups/coordinator.h"

#include <fmt/core.h>

namespace brokersim {

namespace groups = broker::groups;

void check_rewrite(std::uint32_t node, const groups::Coordinator& coordinator,
                   const broker::Replica& replica, Violations& violations) {
    const broker::raft::Log& log = replica.raft().log();
    groups::OffsetTable offsets;
    groups::GenerationTable generations{UINT64_MAX};
    for (broker::LogIndex index = log.first_index(); index <= replica.raft().commit(); ++index) {
        const broker::raft::Entry& entry = log.at(index);
        if (entry.control || replica.offsets().end_of(index) <= replica.records().log_start()) {
            continue;
        }
        if (!log.is_whole(index)) {
            return;
        }
        offsets.apply(broker::partition::RecordBatchView{entry.payload});
        generations.load(broker::partition::RecordBatchView{entry.payload});
    }
    auto const report = [&](const std::string& group, const char* what) {
        violations.add("G3.dropped", node, [&] {
            return fmt::format(
                "n{} deleted its log of offsets below {}, and with it {} of group {}", node,
                replica.records().log_start().value(), what, group);
        });
    };
    violations.checked(Rule::g3);
    for (const auto& [name, committed] : coordinator.offsets().groups()) {
        if (const auto* const kept = offsets.find(name); kept == nullptr || *kept != committed) {
            report(name, "an offset");
        }
    }
    auto const kept = generations.generations();
    for (const auto& [name, group] : coordinator.groups()) {
        if (group.state() == groups::GroupState::stable && !kept.contains(name)) {
            report(name, "the generation");
        }
    }
}

}  // namespace brokersim
