// Describes an answer that broke a rule: the request, the answer, and what was true.
#pragma once

#include "reports/terms/exhibit.h"
#include "sim/devices/connection.h"
#include "sim/oracle/invariants/checker.h"

#include <string_view>

namespace brokersim {

struct WrongAnswer {
    std::uint32_t node = 0;  // from 1
    const RequestTag& request;
    ByteSpan payload;            // the response, without its length
    std::string_view violation;  // its text; selects the partitions that it names
    const broker::Node& broker;
    Time clock;  // the broker's monotonic one
};

/// For a fetch, a look-up of offsets, or metadata. Other requests have no exhibit.
reports::Exhibit exhibit_of(const Evidence& evidence, const WrongAnswer& wrong);

/// "leader n1, replicas n1, n2, in sync n1".
std::string placement_text(const broker::Node::Placement& placement);

}  // namespace brokersim
