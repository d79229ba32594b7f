// Begins with points at equal distances, then halves the distance at the largest rise.
#include "sim/run/futures.h"

#include "broker_core/base/hash.h"
#include "sim/oracle/observer.h"
#include "sim/run/play.h"

#include <algorithm>

namespace brokersim {
namespace {

using reports::FutureCurve;
using reports::FuturesAfter;

constexpr std::uint64_t first_points = 12;
constexpr std::size_t points_max = 40;

/// The time of every event.
class Times final : public RunObserver {
public:
    void on_event(std::uint64_t /*number*/, Time time, const Work& /*work*/) override {
        times.push_back(time.nanoseconds());
    }
    std::vector<std::int64_t> times;  // by event - 1
};

class Futures {
public:
    Futures(const Scenario& scenario, std::uint64_t seed, const FutureOptions& options)
        : scenario_{scenario}, seed_{seed}, options_{options} {
        Times times;
        RunOptions once;
        once.plan = options.plan;
        past_ = play(scenario, seed, once, &times);
        times_ = std::move(times.times);
        begins_ = draw_run(scenario, seed).warm_up;
    }

    [[nodiscard]] std::uint64_t events() const { return times_.size(); }

    [[nodiscard]] FuturesAfter after(std::uint64_t event) const {
        FuturesAfter point;
        point.event = event;
        point.time_ns = event == 0 ? 0 : times_[event - 1];
        point.runs = options_.runs;
        auto const fails = [&](std::uint64_t future) {
            std::uint64_t const drawn = broker::fold64(seed_, future + 1);
            std::vector<Element> const plan = plan_after(point, drawn);
            RunOptions options;
            options.checks = options_.checks;
            options.plan = &plan;
            options.branch = Branch{event, drawn};
            return options_.fails(play(scenario_, seed_, options, nullptr));
        };
        if (options_.sum) {
            point.failed = options_.sum(point.runs, fails);
            return point;
        }
        for (std::uint64_t future = 0; future < point.runs; ++future) {
            point.failed += fails(future) ? 1U : 0U;
        }
        return point;
    }

private:
    /// The plan up to there, then random faults of another seed. An element that has not begun
    /// keeps its place and gets a time that never comes, so that the others keep their numbers.
    [[nodiscard]] std::vector<Element> plan_after(const FuturesAfter& point,
                                                  std::uint64_t drawn) const {
        constexpr Duration never{std::int64_t{1'000'000} * 1'000'000'000};
        Duration const now = Duration{point.time_ns} - begins_;
        std::vector<Element> plan = past_.plan;
        for (Element& element : plan) {
            auto const line =
                std::find_if(past_.faults.begin(), past_.faults.end(),
                             [&](const FaultLine& fault) { return fault.id == element.id; });
            bool const began =
                line != past_.faults.end() &&
                (line->fate == ElementFate::fired || line->fate == ElementFate::effective) &&
                line->fired_at.nanoseconds() <= point.time_ns;
            if (!element.scripted && !began) {
                element.trigger = Trigger{};
                element.trigger.at = never;
            }
        }
        for (Element& element : draw_other_faults(scenario_, seed_, drawn)) {
            if (element.trigger.at > now) {
                element.id = "later-" + element.id;
                plan.push_back(std::move(element));
            }
        }
        return plan;
    }

    const Scenario& scenario_;
    std::uint64_t seed_;
    const FutureOptions& options_;
    RunResult past_;
    std::vector<std::int64_t> times_;
    Duration begins_;
};

/// The point behind the largest rise; 0: none rises by a fifth of the runs.
std::size_t largest_rise(const std::vector<FuturesAfter>& points) {
    std::size_t best = 0;
    std::uint64_t most = 0;
    for (std::size_t i = 1; i < points.size(); ++i) {
        std::uint64_t const rise =
            points[i].failed - std::min(points[i].failed, points[i - 1].failed);
        if (rise > most) {
            best = i;
            most = rise;
        }
    }
    return !points.empty() && most * 5 >= points.front().runs ? best : 0;
}

}  // namespace

reports::FutureCurve draw_futures(const Scenario& scenario, std::uint64_t seed,
                                  const FutureOptions& options) {
    Futures const futures{scenario, seed, options};
    std::uint64_t const last = std::min(options.last, futures.events());
    auto const stops = [&] { return options.stops && options.stops(); };
    FutureCurve curve;
    for (std::uint64_t i = 0; i <= first_points && !stops(); ++i) {
        std::uint64_t const event = last * i / first_points;
        if (curve.points.empty() || event > curve.points.back().event) {
            curve.points.push_back(futures.after(event));
        }
    }
    curve.step = largest_rise(curve.points);
    while (curve.step > 0 && curve.points.size() < points_max && !stops()) {
        std::uint64_t const from = curve.points[curve.step - 1].event;
        std::uint64_t const to = curve.points[curve.step].event;
        if (to - from < 2) {
            break;
        }
        curve.points.insert(curve.points.begin() + static_cast<std::ptrdiff_t>(curve.step),
                            futures.after(from + (to - from) / 2));
        curve.step = largest_rise(curve.points);
    }
    return curve;
}

}  // namespace brokersim
