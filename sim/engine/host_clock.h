// HostClock: maps virtual time to a host's monotonic and wall clocks, including clock faults.
//
// Each clock runs at its own rate and can be stopped. The wall clock can also be set to another
// time; the monotonic clock never goes back. When a fault ends, its offset is removed, but time
// that a clock gained or lost by drift stays.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/env/instant.h"
#include "scenarios/src/format/run_config.h"

#include <cstdint>

namespace brokersim {

using broker::Duration;
using broker::Time;

/// An active fault of a clock.
struct ClockChange {
    std::uint32_t element = 0;
    Duration wall_offset;            // added to the wall clock
    std::int32_t wall_ppm = 0;       // added to the wall clock's rate
    std::int32_t monotonic_ppm = 0;  // added to the monotonic clock's rate
    bool wall_stands = false;
    bool monotonic_stands = false;

    /// Whether this change affects either clock at all.
    [[nodiscard]] bool matters() const {
        return wall_offset != Duration{} || wall_ppm != 0 || monotonic_ppm != 0 || wall_stands ||
               monotonic_stands;
    }
};

class HostClock {
public:
    explicit HostClock(const NodeClock& clock);

    [[nodiscard]] broker::Instant at(Time now) const {
        if (changed()) [[unlikely]] {
            return changed_at(now);
        }
        // Without faults, both clocks have the same rate, so their difference is constant.
        Time const monotonic = monotonic_.at(now);
        return broker::Instant{monotonic, monotonic + (wall_.value - monotonic_.value)};
    }
    /// The first virtual time at which the monotonic clock shows `monotonic` or more, at its
    /// current rate. Time::never() if it is stopped.
    [[nodiscard]] Time when(Time monotonic) const;

    /// Whether when(monotonic) <= now.
    [[nodiscard]] bool has_reached(Time monotonic, Time now) const;
    /// Whether a fault changes the clock now.
    [[nodiscard]] bool changed() const { return !changes_.empty(); }
    void begin(Time now, const ClockChange& change);
    void end(Time now, std::uint32_t element);
    /// Calls `mark` once for each active fault that affects a clock and was not reported before.
    template <class Mark>
    void credit(Mark mark) {
        for (; credited_ < changes_.size(); ++credited_) {
            if (changes_[credited_].matters()) {
                mark(changes_[credited_].element);
            }
        }
    }

private:
    static constexpr std::int64_t million = 1'000'000;

    /// nanoseconds * factor / divisor, rounded towards zero, without overflow for any run.
    static std::int64_t scaled(std::int64_t nanoseconds, std::int64_t factor,
                               std::int64_t divisor) {
        std::int64_t product = 0;
        if (__builtin_mul_overflow(nanoseconds, factor, &product)) {
            return nanoseconds / divisor * factor + nanoseconds % divisor * factor / divisor;
        }
        return product / divisor;
    }

    /// A clock that shows `value` at `from`, and 1 + ppm / 10^6 nanoseconds more per nanosecond.
    struct Line {
        Time from;
        Time value;
        std::int32_t ppm = 0;

        [[nodiscard]] Time at(Time now) const {
            Duration const passed = now - from;
            return value + passed + Duration{scaled(passed.nanoseconds(), ppm, million)};
        }
        void turn(Time now, std::int32_t to_ppm);
    };

    /// The sum of the active changes, cached because a long run has thousands: clock jumps stay
    /// active until the heal phase.
    struct Sum {
        Duration wall_offset;
        std::int32_t wall_ppm = 0;
        std::int32_t monotonic_ppm = 0;
        std::int32_t wall_stops = 0;
        std::int32_t monotonic_stops = 0;

        void add(const ClockChange& change, std::int32_t times);
    };

    [[nodiscard, gnu::noinline]] broker::Instant changed_at(Time now) const;
    void turn(Time now);

    NodeClock clock_;
    Line monotonic_;
    Line wall_;
    broker::Fifo<ClockChange> changes_;
    Sum sum_;
    std::size_t credited_ = 0;
    Time stood_at_;  // the reading of the wall clock while it is stopped
};

}  // namespace brokersim
