// Prints how the failure rate depends on the event after which a run is re-randomised.
#include "reports/diagnosis/futures.h"

#include "reports/diagnosis/timeline.h"
#include "reports/finding.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim::reports {
namespace {

std::string decision_of(const FutureCurve& curve) {
    if (curve.step == 0 && curve.is_stopped) {
        return "no rise so far";
    }
    if (curve.step == 0) {
        bool const always = !curve.points.empty() &&
                            std::ranges::all_of(curve.points, [](const FuturesAfter& point) {
                                return point.runs > 0 && point.failed == point.runs;
                            });
        return always ? "no event decided it: it happens in every future"
                      : "no event decided it: chance explains each rise, and more futures may show "
                        "a small one";
    }
    const FuturesAfter& before = curve.points[curve.before];
    const FuturesAfter& after = curve.points[curve.step];
    return fmt::format("decided {} {}: it happens in {} % of the futures before, and in {} % after",
                       after.event - before.event == 1
                           ? "by event"
                           : fmt::format("between events {} and", before.event),
                       after.event, before.percent(), after.percent());
}

}  // namespace

bool rises(const FuturesAfter& before, const FuturesAfter& after) {
    // The threshold for a z-test of two failure rates: chance exceeds it once in a thousand tests.
    constexpr double significant = 3.1;
    if (after.failed * before.runs <= before.failed * after.runs) {
        return false;
    }
    auto const share = [](std::uint64_t part, std::uint64_t whole) {
        return static_cast<double>(part) / static_cast<double>(whole);
    };
    double const rise = share(after.failed, after.runs) - share(before.failed, before.runs);
    double const pooled = share(before.failed + after.failed, before.runs + after.runs);
    double const variance = pooled * (1 - pooled) * (share(1, before.runs) + share(1, after.runs));
    return rise * rise >= significant * significant * variance;
}

std::string futures_table(const FutureCurve& curve) {
    constexpr std::uint64_t percent_per_sign = 4;
    std::string text = fmt::format("{:>10}  {:>12}  happens in\n", "after event", "time");
    for (std::size_t i = 0; i < curve.points.size(); ++i) {
        const FuturesAfter& point = curve.points[i];
        std::string const bar(point.percent() / percent_per_sign, '#');
        text += fmt::format("{:>11}  {:>12}  {:>7} %  {}{}\n", point.event,
                            seconds_text(point.time_ns - curve.origin_ns), point.percent(), bar,
                            i == curve.step && i > 0 ? "  <-- here" : "");
    }
    return text;
}

std::string futures_sentence(const FutureCurve& curve) {
    return (curve.is_stopped ? "stopped early; " : "") + decision_of(curve) +
           (curve.unjudged == 0
                ? ""
                : fmt::format("; not counted: {} that hung or crashed", curve.unjudged));
}

std::string futures_json(const FutureCurve& curve) {
    std::vector<std::string> points;
    for (const FuturesAfter& point : curve.points) {
        points.push_back(fmt::format(R"({{"event":{},"virtual_ns":{},"runs":{},"failed":{}}})",
                                     point.event, point.time_ns, point.runs, point.failed));
    }
    std::string const rise =
        curve.step == 0 ? "null"
                        : fmt::format(R"({{"from":{},"to":{}}})", curve.points[curve.before].event,
                                      curve.points[curve.step].event);
    return fmt::format(R"({{"v":1,"type":"futures","failure":{},"points":[{}],"rise":{},)"
                       R"("unjudged":{},"finished":{}}})",
                       json_quoted(curve.failure), fmt::join(points, ","), rise, curve.unjudged,
                       !curve.is_stopped);
}

}  // namespace brokersim::reports
