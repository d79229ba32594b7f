// The clock with which a simulated client stamps its records, which may be wrong.
#pragma once

#include "broker_core/base/time.h"
#include "scenarios/src/format/scenario.h"

#include <cstdint>

namespace brokersim {

/// The record timestamp in ms that a client with the given `clock` writes at `now`. `now` counts
/// from the start of the run, or from 1970 in a run on real brokers.
constexpr std::int64_t shown_ms(Timestamps clock, Time now) {
    constexpr std::int64_t day_ms = 86'400'000;
    std::int64_t const now_ms = now.nanoseconds() / 1'000'000;
    switch (clock) {
        case Timestamps::now:
        case Timestamps::log_append:
            return now_ms;
        case Timestamps::seconds:
            return now_ms / 1'000;
        case Timestamps::microseconds:
            return now_ms * 1'000;
        case Timestamps::ahead:
            return now_ms + 2 * day_ms;
        case Timestamps::skewed:
            return now_ms + 1'500;
        case Timestamps::days_ahead:
            return now_ms + 30 * day_ms;
        case Timestamps::past:
            return now_ms - 3'650 * day_ms;
    }
    return now_ms;
}

}  // namespace brokersim
