// Clock rates and offsets, and the conversion from a clock reading to virtual time.
#include "sim/engine/host_clock.h"

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::int32_t stands = -1'000'000;

}  // namespace

HostClock::HostClock(const NodeClock& clock)
    : clock_{clock},
      monotonic_{Time{}, Time{}, clock.drift_ppm},
      wall_{Time{}, Time{} + clock.offset, clock.drift_ppm} {}

void HostClock::Line::turn(Time now, std::int32_t to_ppm) {
    value = at(now);
    from = now;
    ppm = to_ppm;
}

void HostClock::Sum::add(const ClockChange& change, std::int32_t times) {
    wall_offset += change.wall_offset * times;
    wall_ppm += change.wall_ppm * times;
    monotonic_ppm += change.monotonic_ppm * times;
    wall_stops += change.wall_stands ? times : 0;
    monotonic_stops += change.monotonic_stands ? times : 0;
}

broker::Instant HostClock::changed_at(Time now) const {
    return broker::Instant{monotonic_.at(now),
                           sum_.wall_stops > 0 ? stood_at_ : wall_.at(now) + sum_.wall_offset};
}

bool HostClock::has_reached(Time monotonic, Time now) const {
    return monotonic_.ppm > stands && monotonic_.at(now) >= monotonic;
}

Time HostClock::when(Time monotonic) const {
    if (monotonic == Time::never() || monotonic_.ppm <= stands) {
        return Time::never();
    }
    if (monotonic_.ppm == 0) {
        return monotonic_.from + (monotonic - monotonic_.value);
    }
    std::int64_t const rate = million + monotonic_.ppm;
    std::int64_t const wanted = (monotonic - monotonic_.value).nanoseconds();
    // Rounding may leave the result a few nanoseconds off.
    Time time = monotonic_.from + Duration{scaled(wanted, million, rate)};
    while (monotonic_.at(time) >= monotonic) {
        time = time + Duration{-1};
    }
    while (monotonic_.at(time) < monotonic) {
        time = time + Duration{1};
    }
    return time;
}

void HostClock::turn(Time now) {
    std::int32_t const monotonic = clock_.drift_ppm + sum_.monotonic_ppm;
    std::int32_t const wall = clock_.drift_ppm + sum_.wall_ppm;
    // Several faults that slow a clock add up, but never make it run backwards.
    constexpr std::int32_t slowest = -900'000;
    monotonic_.turn(now, sum_.monotonic_stops > 0 ? stands : std::max(monotonic, slowest));
    wall_.turn(now, std::max(wall, slowest));
}

void HostClock::begin(Time now, const ClockChange& change) {
    if (change.wall_stands) {
        stood_at_ = at(now).wall;
    }
    // A jump also moves the wall clock while that is stopped.
    stood_at_ = stood_at_ + change.wall_offset;
    changes_.push_back(change);
    sum_.add(change, 1);
    turn(now);
}

void HostClock::end(Time now, std::uint32_t element) {
    for (std::size_t i = 0; i < changes_.size(); ++i) {
        if (changes_[i].element == element) {
            stood_at_ = stood_at_ + Duration{-changes_[i].wall_offset.nanoseconds()};
            credited_ -= i < credited_ ? 1U : 0U;
            sum_.add(changes_[i], -1);
            changes_.erase(&changes_[i]);
            break;
        }
    }
    turn(now);
}

}  // namespace brokersim
