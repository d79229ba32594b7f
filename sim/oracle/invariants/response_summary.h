// ResponseSummary: why a request has stopped waiting, by its response.
#pragma once

#include <cstdint>

namespace brokersim {

struct ResponseSummary {
    bool found_nothing = false;       // a fetch has neither a record nor an error
    bool found_error = false;         // in some part of a fetch
    bool timed_out = false;           // some part of a produce request
    std::uint64_t fetched_bytes = 0;  // of all parts
};

}  // namespace brokersim
