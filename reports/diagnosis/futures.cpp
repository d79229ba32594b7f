// Prints and charts how the failure rate depends on the event after which a run is re-randomised.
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
        text +=
            fmt::format("{:>11}  {:>12}  {:>7} %  {}{}\n", point.event, seconds_text(point.time_ns),
                        point.percent(), bar, i == curve.step && i > 0 ? "  <-- here" : "");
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

std::string futures_chart(const FutureCurve& curve) {
    constexpr std::uint64_t width = 1'000;
    constexpr std::uint64_t height = 145;
    constexpr std::uint64_t left = 50;
    std::uint64_t const last =
        curve.points.empty() ? 1 : std::max<std::uint64_t>(curve.points.back().event, 1);
    std::string line;
    std::string points;
    for (std::size_t i = 0; i < curve.points.size(); ++i) {
        const FuturesAfter& point = curve.points[i];
        std::uint64_t const x = left + point.event * (width - left - 20) / last;
        std::uint64_t const y = 10 + (100 - point.percent());
        line += fmt::format("{},{} ", x, y);
        bool const decides = i == curve.step && i > 0;
        points += fmt::format(
            "<a href=\"#event={0}\"><circle class=\"station\" cx=\"{1}\" cy=\"{2}\" r=\"{3}\">"
            "<title>after event {0}, {4}: {5} %</title></circle></a>\n",
            point.event, x, y, decides ? 7 : 4, seconds_text(point.time_ns), point.percent());
        if (decides) {
            points += fmt::format("<text class=\"bad-text\" x=\"{}\" y=\"{}\">event {}</text>\n",
                                  x > width / 2 ? x - 90 : x + 10, y + 20, point.event);
        }
    }
    constexpr std::uint64_t label_width = 150;
    std::uint64_t free_from = 0;
    for (const FuturesAfter& point : curve.points) {
        std::uint64_t const x = left + point.event * (width - left - 20) / last;
        if (x >= free_from && x + label_width <= width) {
            points += fmt::format("<text class=\"soft\" x=\"{}\" y=\"140\">event {}, {}</text>\n",
                                  x, point.event, seconds_text(point.time_ns));
            free_from = x + label_width;
        }
    }
    return fmt::format(
        "<div class=\"wide\"><svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"share of futures "
        "in which the failure happens, over events\">\n<text class=\"soft\" x=\"4\" "
        "y=\"16\">100 %</text><text class=\"soft\" x=\"4\" y=\"113\">0 %</text>\n"
        "<polyline class=\"commit\" points=\"{}\"/>\n{}</svg></div>\n",
        width, height, line, points);
}

}  // namespace brokersim::reports
