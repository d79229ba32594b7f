// The two clocks of a host against virtual time, and how faults change them.
//
// Monotonic and wall clock each run at its own rate and may be made to stand. The wall clock can
// also be set to another time. The monotonic clock never goes back, whatever happens. When a fault
// ends, time gained through a rate stays; an offset is removed.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/env/instant.h"
#include "scenarios/src/draw/run_config.h"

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

    /// Whether it changes what any clock shows.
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
        // Both lines begin at the same time and have the same rate.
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
    /// Calls `mark` with every element that changes what is shown; once per element.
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

    /// Of the active changes. Jumps last until the heal phase, so a long run has thousands.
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
    Time stood_at_;  // what the wall clock shows while it is stopped
};

}  // namespace brokersim
