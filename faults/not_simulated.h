// The list of faults that a report's runs did not include.
#pragma once

#include "faults/fault.h"

#include <string>
#include <string_view>

namespace brokersim {

/// Faults that the simulator does not support.
inline constexpr std::string_view not_simulated =
    "brokers or clients that lie, bit errors on the wire or in memory, brokers of mixed versions, "
    "TCP congestion, DNS, TLS and authentication, transactions";

/// The above, plus the fault kinds that were never planned. planned: tells whether a kind was.
template <class Planned>
std::string what_is_missing(Planned planned) {
    std::string off;
    for (std::size_t i = 0; i < fault_kind_count; ++i) {
        auto const kind = static_cast<FaultKind>(i);
        if (kind != FaultKind::heal && !planned(kind)) {
            off += (off.empty() ? "" : " ") + std::string{name_of(kind)};
        }
    }
    return std::string{not_simulated} + (off.empty() ? "" : "; off here: " + off);
}

}  // namespace brokersim
