// OrderedDeletions: a leader that accepts a deletion of records orders it in its log. Checks
// B11.ignored.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

class OrderedDeletions : Checker {
public:
    explicit OrderedDeletions(const Evidence& evidence) : Checker{evidence} {}

    void on(const AdminAccepted& event) {
        const auto& [node, leader, request] = event;
        const auto* const deletion = std::get_if<broker::DeleteRecords>(&request.what);
        if (deletion == nullptr || logs_.has_ended(request.partition)) {
            return;
        }
        const InfoLog& memory = logs_.memory(node, request.partition);
        const EntryInfo* const last = memory.at(memory.last_index());
        std::int64_t const start =
            std::max(leader.records().log_start().value(), last == nullptr ? 0 : last->log_start);
        violations_.checked(Rule::b11);
        if (start < deletion->before.value()) {
            violations_.add("B11.ignored", node, [&] {
                return fmt::format(
                    "n{} accepts to delete {} below offset {}, and keeps it from {} on", node,
                    topics_.label(request.partition), deletion->before.value(), start);
            });
        }
    }
};

}  // namespace brokersim
