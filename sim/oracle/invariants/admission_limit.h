// AdmissionLimit: the produce bytes that a broker has in flight. Checks L8.admission.
//
// They stay within broker.admission_bytes, except that a single request may exceed it.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>

namespace brokersim {

class AdmissionLimit {
public:
    AdmissionLimit(Violations& violations, std::uint64_t limit_bytes)
        : violations_{violations}, allowed_bytes_{limit_bytes} {}

    /// The node (from 1) has handled a request, and now has `admitted_bytes` in flight.
    void on_request(std::uint32_t node, std::uint64_t request_bytes, std::uint64_t admitted_bytes) {
        allowed_bytes_ = std::max(allowed_bytes_, request_bytes);
        if (admitted_bytes > allowed_bytes_) {
            violations_.add("L8.admission", node, [this, node, admitted_bytes] {
                return fmt::format("n{} has {} bytes of batches in flight; it may have {}", node,
                                   admitted_bytes, allowed_bytes_);
            });
        }
    }

private:
    Violations& violations_;
    std::uint64_t allowed_bytes_;  // the limit, or the largest request
};

}  // namespace brokersim
