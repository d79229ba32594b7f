// Faults of clocks.
//
// The wall clock belongs to the machine and survives its process. When the heal phase ends a fault,
// rates become correct again and offsets stay, because a cluster may not rely on synchronized
// clocks.
#include "faults/kinds/kinds.h"
#include "sim/engine/host_clock.h"

namespace brokersim {
namespace arg {

constexpr auto offset = Argument<Duration>{"offset", "how far the wall clock is ahead"}
                            .range(hour * -24, hour * 24)
                            .needed(R"("10m")");

}  // namespace arg

namespace {

template <ClockChange (*change_of)(const Element&)>
FaultType wrong_clock(FaultType type) {
    type.traits = {Trait::lasts};
    type.impact = Impact::after_chances;
    type.make = each_host(
        [](FaultScene& scene, std::uint32_t host) {
            ClockChange change = change_of(scene.element);
            change.element = scene.index;
            scene.machines.clock(host).begin(scene.now(), change);
            scene.machines.clock_changed(host);
        },
        [](FaultScene& scene, std::uint32_t host) {
            if (scene.running || change_of(scene.element).wall_offset == Duration{}) {
                scene.machines.clock(host).end(scene.now(), scene.index);
                scene.machines.clock_changed(host);
            }
        },
        [](const FaultScene&, const Activity& host) { return host.steps; });
    return type;
}

void draw_skew(SwarmDraw& d) {
    std::int64_t const sign = d.one_in(2) ? 1 : -1;
    d.log_uniform(arg::offset, ms, ms * 600'000);
    d.set(arg::offset, d.element[arg::offset] * sign);
}

/// By default every clock drifts by up to 200 ppm, so a fault must drift more.
void draw_drift(SwarmDraw& d) {
    std::int32_t const sign = d.one_in(2) ? 1 : -1;
    d.log_uniform(arg::ppm, 1'000, 50'000);
    d.set(arg::ppm, d.element[arg::ppm] * sign);
}

}  // namespace

std::vector<FaultType> clock_kinds() {
    using Fault = const Element&;
    return {
        wrong_clock<+[](Fault f) { return ClockChange{.wall_offset = f[arg::offset]}; }>(
            {.name = "clock_skew",
             .text = "the wall clock of a machine is wrong by a fixed time",
             .args = {arg::offset},
             .swarm = {30, 100, 10, 200},
             .draw = draw_skew}),
        wrong_clock<+[](Fault f) {
            return ClockChange{.wall_ppm = f[arg::ppm], .monotonic_ppm = f[arg::ppm]};
        }>({.name = "clock_drift",
            .text = "both clocks of a machine run too fast or too slow",
            .args = {arg::ppm.needed("50000")},
            .swarm = {30, 100, 10, 200},
            .draw = draw_drift}),
        wrong_clock<+[](Fault f) { return ClockChange{.wall_offset = f[arg::by]}; }>(
            {.name = "clock_forward",
             .text = "the wall clock jumps ahead",
             .args = {arg::by.means("size of the jump").or_else(hour)},
             .swarm = {30, 60, 10, 200},
             .draw = [](SwarmDraw& d) { d.log_uniform(arg::by, ms * 1'000, hour * 24); }}),
        wrong_clock<+[](Fault f) { return ClockChange{.wall_offset = f[arg::by] * -1}; }>(
            {.name = "clock_back",
             .text = "the wall clock jumps back",
             .args = {arg::by.means("size of the jump").or_else(ms * 1'000)},
             .swarm = {30, 60, 10, 200},
             .draw = [](SwarmDraw& d) { d.log_uniform(arg::by, ms, hour); }}),
        wrong_clock<+[](Fault) { return ClockChange{.wall_stands = true}; }>(
            {.name = "clock_freeze", .text = "the wall clock stops", .swarm = {30, 60, 10, 200}}),
        wrong_clock<+[](Fault f) { return ClockChange{.monotonic_ppm = f[arg::ppm]}; }>(
            {.name = "monotonic_drift",
             .text = "only the monotonic clock runs too fast or too slow",
             .args = {arg::ppm.needed("50000")},
             .swarm = {30, 100, 10, 200},
             .draw =
                 [](SwarmDraw& d) {
                     draw_drift(d);
                     if (d.one_in(10)) {
                         d.set(arg::ppm, 1'000'000);  // twice as fast
                     }
                 }}),
    };
}

}  // namespace brokersim
