// Starts with evenly spaced branch points, then bisects the largest rise of the failure rate while
// that rise is statistically significant.
#include "sim/run/futures.h"

#include "broker_core/base/hash.h"
#include "faults/fault_type.h"
#include "scenarios/src/format/run_config.h"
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

/// Builds a FutureCurve by choosing and measuring branch points.
class Futures {
public:
    Futures(const Scenario& scenario, std::uint64_t seed, const FutureOptions& options)
        : scenario_{scenario},
          seed_{seed},
          options_{options},
          plan_{play(scenario, seed, {.plan = options.plan}, &past_).plan},
          begins_{draw_run(scenario, seed).warm_up} {}

    FutureCurve draw() && {
        std::uint64_t const events = past_.times.size();
        extend(std::min(options_.last, events), first_points);
        // If failure is not yet certain at the last point, measure up to the end of the run:
        // clients can lose a message long after the first broken rule.
        if (!curve_.points.empty() && curve_.points.back().failed != curve_.points.back().runs) {
            extend(events, first_points / 2);
        }
        narrow();
        curve_.is_stopped = stops();
        curve_.origin_ns = begins_.nanoseconds();
        return std::move(curve_);
    }

private:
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

    [[nodiscard]] bool stops() const { return options_.stops && options_.stops(); }

    /// Measures and inserts a point, unless a stop request interrupts its futures.
    void add(std::size_t place, std::uint64_t event) {
        FuturesAfter point{event, event == 0 ? 0 : past_.times[event - 1], options_.runs};
        options_.count(point, [&](std::uint64_t future, RunWatch* watch) {
            std::uint64_t const drawn = broker::fold64(seed_, future + 1);
            std::vector<Element> const plan = plan_after(point, drawn);
            return play(scenario_, seed_,
                        {.plan = &plan, .branch = {event, drawn, plan_.size()}, .watch = watch},
                        nullptr);
        });
        if (!stops()) {
            curve_.points.insert(curve_.points.begin() + static_cast<std::ptrdiff_t>(place), point);
            curve_.unjudged += options_.runs - point.runs;
        }
    }

    /// The faults of a continuation from `point`: the original plan, which reproduces the run so
    /// far, plus the later random faults of the seed `drawn`. At `point`, the original's pending
    /// random faults are cancelled.
    [[nodiscard]] std::vector<Element> plan_after(const FuturesAfter& point,
                                                  std::uint64_t drawn) const {
        Duration const now = Duration{point.time_ns} - begins_;
        std::vector<Element> plan = plan_;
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
               std::ranges::find(plan_, kind, &Element::kind) == plan_.end();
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

    const Scenario& scenario_;
    std::uint64_t seed_;
    const FutureOptions& options_;
    Times past_;
    std::vector<Element> plan_;  // of the original run, which fills past_
    Duration begins_;
    FutureCurve curve_;
};

}  // namespace

reports::FutureCurve draw_futures(const Scenario& scenario, std::uint64_t seed,
                                  const FutureOptions& options) {
    return Futures{scenario, seed, options}.draw();
}

}  // namespace brokersim
