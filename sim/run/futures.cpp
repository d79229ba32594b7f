// Starts with evenly spaced branch points, then bisects the largest rise of the failure rate while
// that rise is statistically significant.
#include "sim/run/futures.h"

#include "broker_core/base/hash.h"
#include "sim/observer.h"
#include "sim/run/play.h"

#include <algorithm>

namespace brokersim {
namespace {

using reports::FutureCurve;
using reports::FuturesAfter;

constexpr std::uint64_t first_points = 12;
constexpr std::size_t points_max = 40;

/// Records the time of every event.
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
        auto const fails = [&](std::uint64_t future, RunWatch* watch) {
            std::uint64_t const drawn = broker::fold64(seed_, future + 1);
            std::vector<Element> const plan = plan_after(point, drawn);
            RunOptions options;
            options.plan = &plan;
            options.watch = watch;
            options.branch = Branch{event, drawn, past_.plan.size()};
            return options_.fails(play(scenario_, seed_, options, nullptr));
        };
        if (options_.count) {
            options_.count(point, fails);
            return point;
        }
        for (std::uint64_t future = 0; future < point.runs; ++future) {
            point.failed += fails(future, nullptr) ? 1U : 0U;
        }
        return point;
    }

private:
    /// The faults of a continuation from `point`: the original plan, which reproduces the run so
    /// far, plus the later random faults of the seed `drawn`. At `point`, the original's pending
    /// random faults are cancelled.
    [[nodiscard]] std::vector<Element> plan_after(const FuturesAfter& point,
                                                  std::uint64_t drawn) const {
        Duration const now = Duration{point.time_ns} - begins_;
        std::vector<Element> plan = past_.plan;
        for (Element& element : draw_other_faults(scenario_, seed_, drawn)) {
            if (element.trigger.earliest() - element[arg::age] > now &&
                !changes_past(element.kind)) {
                element.id = "later-" + element.id;
                plan.push_back(std::move(element));
            }
        }
        return plan;
    }

    /// Whether adding this kind of fault would change the past: brokers are told at their start
    /// whether the plan may make a sync lie.
    [[nodiscard]] bool changes_past(FaultKind kind) const {
        return kind->has(Trait::false_syncs) &&
               std::ranges::find(past_.plan, kind, &Element::kind) == past_.plan.end();
    }

    const Scenario& scenario_;
    std::uint64_t seed_;
    const FutureOptions& options_;
    RunResult past_;
    std::vector<std::int64_t> times_;
    Duration begins_;
};

/// Builds a FutureCurve by choosing and measuring branch points.
class Points {
public:
    Points(const Futures& futures, const FutureOptions& options)
        : futures_{futures}, options_{options} {}

    /// Adds `count` evenly spaced points after the last one, up to the event `last`.
    void extend(std::uint64_t last, std::uint64_t count) {
        std::vector<FuturesAfter>& points = curve_.points;
        if (points.empty() && !stops()) {
            add(0, 0);
        }
        std::uint64_t const first = points.empty() ? 0 : points.back().event;
        for (std::uint64_t i = 1; i <= count && !stops(); ++i) {
            std::uint64_t const event = first + (last - first) * i / count;
            if (event > points.back().event) {
                add(points.size(), event);
            }
        }
    }
    [[nodiscard]] bool ends_certain() const {
        return curve_.points.empty() || curve_.points.back().failed == curve_.points.back().runs;
    }
    /// Finds the largest rise, and adds points inside it.
    void narrow() {
        std::vector<FuturesAfter>& points = curve_.points;
        choose_rise();
        while (curve_.step == curve_.before + 1 && points.size() < points_max && !stops()) {
            std::uint64_t const from = points[curve_.before].event;
            std::uint64_t const to = points[curve_.step].event;
            if (to - from < 2) {
                break;
            }
            add(curve_.step, from + (to - from) / 2);
            choose_rise();
        }
    }
    FutureCurve take() {
        curve_.is_stopped = stops();
        return std::move(curve_);
    }

private:
    [[nodiscard]] bool stops() const { return options_.stops && options_.stops(); }

    /// Measures and inserts a point, unless a stop request interrupts its futures.
    void add(std::size_t place, std::uint64_t event) {
        FuturesAfter const point = futures_.after(event);
        if (!stops()) {
            curve_.points.insert(curve_.points.begin() + static_cast<std::ptrdiff_t>(place), point);
            curve_.unjudged += options_.runs - point.runs;
        }
    }

    /// Finds the largest significant rise, among the closest pairs of points that have one.
    void choose_rise() {
        const std::vector<FuturesAfter>& points = curve_.points;
        // Scales a point's failure count to `options_.runs` continuations, because some of its
        // continuations may have had no verdict.
        auto const failed = [&](const FuturesAfter& point) {
            return point.runs == 0 ? 0 : point.failed * options_.runs / point.runs;
        };
        std::uint64_t most = 0;
        for (std::size_t apart = 1; most == 0 && apart < points.size(); ++apart) {
            for (std::size_t i = 0; i + apart < points.size(); ++i) {
                const FuturesAfter& after = points[i + apart];
                if (reports::rises(points[i], after) && failed(after) - failed(points[i]) > most) {
                    most = failed(after) - failed(points[i]);
                    curve_.before = i;
                    curve_.step = i + apart;
                }
            }
        }
    }

    const Futures& futures_;
    const FutureOptions& options_;
    FutureCurve curve_;
};

}  // namespace

reports::FutureCurve draw_futures(const Scenario& scenario, std::uint64_t seed,
                                  const FutureOptions& options) {
    Futures const futures{scenario, seed, options};
    Points points{futures, options};
    points.extend(std::min(options.last, futures.events()), first_points);
    // If failure is not yet certain at the last point, measure up to the end of the run: clients
    // can lose a message long after the first broken rule.
    if (!points.ends_certain()) {
        points.extend(futures.events(), first_points / 2);
    }
    points.narrow();
    return points.take();
}

}  // namespace brokersim
