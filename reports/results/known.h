// Known findings: failures that are tolerated until a given date.
#pragma once

#include "reports/results/bugs.h"

#include <string>
#include <string_view>

namespace brokersim::reports {

/// Names either a signature or a bug.
struct KnownFinding {
    std::string signature;
    std::string issue;
    std::string until;  // "2026-03-31": the last day on which it is tolerated
    std::string note;
    std::string scenario = {};  // the scenario that showed it; empty: not given
    BugMarks bug = {};

    [[nodiscard]] bool has_expired(std::string_view today) const { return until < today; }
    [[nodiscard]] const std::string& name() const {
        return signature.empty() ? bug.name : signature;
    }
};

/// The entry for the file of known findings that tolerates a bug for two weeks, on one line.
std::string known_entry(const BugMarks& bug, std::string_view scenario, std::string_view today);

}  // namespace brokersim::reports
