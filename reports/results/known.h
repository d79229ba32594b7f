// Known findings: failures that are tolerated until a given date.
#pragma once

#include <string>
#include <string_view>

namespace brokersim::reports {

struct KnownFinding {
    std::string signature;
    std::string issue;
    std::string until;  // "2026-03-31": the last day on which it is tolerated
    std::string note;
    std::string scenario = {};  // the scenario that showed it; empty: not given

    [[nodiscard]] bool has_expired(std::string_view today) const { return until < today; }
};

}  // namespace brokersim::reports
