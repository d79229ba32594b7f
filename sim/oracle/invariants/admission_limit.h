// AdmissionLimit: the produce bytes that a broker has in flight. Checks L8.admission.
//
// They stay within broker.admission_bytes, except that a single request may exceed it.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>

namespace brokersim {

class AdmissionLimit : Checker {
public:
    AdmissionLimit(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, allowed_bytes_{tuning.broker.admission_bytes} {}

    void on(const StepEnded& event) {
        const auto* const request = std::get_if<broker::RequestReceived>(&event.cause);
        if (request == nullptr) {
            return;
        }
        std::uint64_t const admitted_bytes = event.broker.admitted_bytes();
        allowed_bytes_ = std::max<std::uint64_t>(allowed_bytes_, request->frame.size());
        if (admitted_bytes > allowed_bytes_) {
            violations_.add("L8.admission", event.node, [&] {
                return fmt::format("n{} has {} bytes of batches in flight; it may have {}",
                                   event.node, admitted_bytes, allowed_bytes_);
            });
        }
    }

private:
    std::uint64_t allowed_bytes_;  // the limit, or the largest request
};

}  // namespace brokersim
