// Finds the window of each expectation, and compares the values in it with the bound.
#include "sim/kernel/condition_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace brokersim {
namespace {

/// "Another broker than n1" is neither met nor missed while there is no broker at all.
bool is_open(const Condition& condition, std::int64_t value) {
    return condition.relation == Relation::differs && value == 0 && condition.brokers &&
           (!condition.brokers->empty() || condition.other);
}

/// Both sides of a condition at one moment.
struct Reading {
    std::int64_t value = 0;
    std::int64_t bound = 0;
    bool is_rounded_down = false;  // the bound is a little more
};

bool holds_for(const Condition& condition, const Reading& reading) {
    auto const [value, bound, is_rounded_down] = reading;
    if (is_rounded_down && value == bound) {
        return condition.is_upper_bound() || condition.relation == Relation::differs;
    }
    switch (condition.relation) {
        case Relation::at_most:
            return value <= bound;
        case Relation::at_least:
            return value >= bound;
        case Relation::equal:
            return value == bound;
        case Relation::differs:
            return value != bound && !is_open(condition, value);
        case Relation::below:
            return value < bound;
        case Relation::above:
            return value > bound;
        case Relation::in:
            return value != 0 && (value & ~bound) == 0;
        case Relation::has:
            return bound != 0 && (bound & ~value) == 0;
    }
    return false;
}

/// Reads both sides of a condition, for one partition, group or broker.
class Gauge {
public:
    /// One for each meter of the left side. The condition must outlive them.
    static std::vector<Gauge> all_for(const Condition& condition, const MeteredRun& of) {
        std::vector<Metered> left = meters_for(condition, of);
        std::vector<Metered> earlier =
            condition.is_against_before ? meters_for(condition, of) : std::vector<Metered>{};
        std::vector<Gauge> gauges;
        for (std::size_t i = 0; i < left.size(); ++i) {
            Gauge gauge{condition, std::move(left[i]), of.run.faults};
            if (condition.is_against_before) {
                gauge.right_.push_back(std::move(earlier[i]));
            } else if (condition.other) {
                gauge.right_ = meters_for(*condition.other, of);
            }
            if (!condition.other || !gauge.right_.empty()) {
                gauges.push_back(std::move(gauge));
            }
        }
        return gauges;
    }

    /// before: the time before the window.
    void add(const reports::History::Op& op, const TimeWindow& window, const TimeWindow& before) {
        left.meter->add(op, window);
        for (const Metered& one : right_) {
            one.meter->add(op, condition_->is_against_before ? before : window);
        }
    }

    void finish(const TimeWindow& window, const TimeWindow& before) {
        left.meter->finish(window);
        for (const Metered& one : right_) {
            one.meter->finish(condition_->is_against_before ? before : window);
        }
    }

    /// Returns nullopt unless both sides have a value. The meters of summaries rest until
    /// `is_last`.
    std::optional<Reading> read(Time now, const TimeWindow& window, const TimeWindow& before,
                                bool is_last = false) {
        const Condition& condition = *condition_;
        if (condition.other) {
            follow(right_, *condition.other->row, now,
                   condition.is_against_before ? before : window, is_last, right_value_);
        }
        bool const is_new = follow({&left, 1}, *condition.row, now, window, is_last, left_value_);
        if (!left_value_ || !(is_new || is_last) || (condition.other && !right_value_)) {
            return std::nullopt;
        }
        Reading reading{*left_value_, condition.bound};
        if (condition.other) {
            __extension__ auto const product = static_cast<__int128>(*right_value_) * reading.bound;
            __extension__ auto const whole = std::min<__int128>(product / 1'000'000'000, INT64_MAX);
            reading.bound = static_cast<std::int64_t>(whole);
            reading.is_rounded_down = product % 1'000'000'000 != 0;
        } else if (condition.brokers) {
            broker::Random unused{0, "condition"};  // the targets are definite
            for (const Target& target : *condition.brokers) {
                for (std::uint32_t const host : faults_->resolve(target, unused)) {
                    reading.bound |= std::int64_t{1} << host;
                }
            }
        }
        return reading;
    }

    Metered left;

private:
    Gauge(const Condition& condition, Metered metered, FaultEngine& faults)
        : left{std::move(metered)}, condition_{&condition}, faults_{&faults} {}

    /// Stores the sum of the meters if it counts now, and returns whether it does. A state counts
    /// within its window, and a total also later, since a message may be answered then.
    static bool follow(std::span<const Metered> meters, const MeasureRow& row, Time now,
                       const TimeWindow& window, bool is_last, std::optional<std::int64_t>& value) {
        if (row.kind == MeasureRow::Kind::summary && !is_last) {
            return false;
        }
        std::optional<std::int64_t> sum;
        for (const Metered& one : meters) {
            if (std::optional<std::int64_t> const part = one.meter->read(now, window)) {
                sum = sum.value_or(0) + *part;
            }
        }
        bool const counts = sum && (row.kind == MeasureRow::Kind::level
                                        ? window.has(now)
                                        : now >= window.from && window.from < window.until);
        value = counts ? sum : value;
        return counts;
    }

    const Condition* condition_;
    FaultEngine* faults_;
    std::vector<Metered> right_;
    std::optional<std::int64_t> left_value_;
    std::optional<std::int64_t> right_value_;
};

/// Calls `visit` with one trigger for each condition that the faults and steps wait for.
template <class Visit>
void for_each_awaiting(const RunConfig& config, Visit visit) {
    std::set<std::string_view> seen;
    auto const take = [&](const Trigger& trigger) {
        if (trigger.kind == Trigger::Kind::when && is_condition(trigger.event) &&
            seen.insert(trigger.event).second) {
            visit(trigger);
        }
    };
    std::ranges::for_each(config.plan, take, &Element::trigger);
    std::ranges::for_each(config.steps, take, &StepConfig::trigger);
}

}  // namespace

struct ConditionWatch::Awaited {
    Condition condition;
    std::vector<Gauge> gauges = {};

    /// Calls `visit` with each meter for which it holds. Counts begin at `since`.
    template <class Visit>
    void look(std::span<const reports::History::Op> ops, Time now, Time since, Visit visit) {
        TimeWindow const open{since, Time::never()};
        for (Gauge& gauge : gauges) {
            for (const reports::History::Op& op : ops) {
                gauge.add(op, open, {});
            }
            if (std::optional<Reading> const reading = gauge.read(now, open, {});
                reading && holds_for(condition, *reading)) {
                visit(*gauge.left.meter);
            }
        }
    }
};

/// Finds the time of a cue.
class ConditionWatch::Cued {
public:
    Cued(const ConditionWatch& watch, const Cue& cue) : cue_{cue}, faults_{watch.run_.faults} {
        auto const fault = std::ranges::find_if(
            faults_.elements(), [&](const ElementState& one) { return one.element.id == cue.id; });
        if (fault != faults_.elements().end()) {
            fault_ = &*fault;
        } else if (cue.condition) {
            awaited_ = {*cue.condition};
            awaited_.gauges = Gauge::all_for(*cue.condition, watch.of_);
        } else if (!cue.id.empty()) {
            step_listener_ = faults_.listen(step_done_, random_, {WorkKind::phase, 0, 0, 0});
        }
    }

    /// A condition counts only from `since` on.
    void look(std::span<const reports::History::Op> ops, Time now, Time since) {
        if (at_ == Time::never()) {
            std::size_t holding = 0;  // as in an expectation, it must hold for each subject
            awaited_.look(ops, now, since, [&](const Meter&) { ++holding; });
            at_ = holding > 0 && holding == awaited_.gauges.size() ? now : at_;
            at_ = step_listener_ && faults_.heard_by(*step_listener_) > 0 ? now : at_;
        }
    }

    /// Time::never() until it has come.
    [[nodiscard]] Time at() const {
        bool const has_struck = fault_ != nullptr && (fault_->fate == ElementFate::fired ||
                                                      fault_->fate == ElementFate::effective);
        return !has_struck ? at_ : cue_.is_end ? fault_->ended_at : fault_->fired_at;
    }

    [[nodiscard]] std::string why_missing() const {
        return cue_.condition   ? cue_.text + " never held"
               : step_listener_ ? fmt::format("the step {} did not end", cue_.id)
                                : fmt::format("the fault {} did not strike", cue_.id);
    }

private:
    const Cue& cue_;
    FaultEngine& faults_;
    const ElementState* fault_ = nullptr;
    Awaited awaited_;
    Trigger step_done_{
        .kind = Trigger::Kind::when, .event = "step_done", .of = cue_.id, .nth = UINT64_MAX};
    broker::Random random_{0, "cue"};
    std::optional<std::size_t> step_listener_;
    Time at_ = Time::never();
};

/// One expectation, for one of its meters.
class ConditionWatch::Tracker {
public:
    /// slice: its number from 0, if the expectation has slices.
    Tracker(const ConditionWatch& watch, const Expectation& of, Gauge gauge, std::int64_t slice)
        : expectation{of},
          gauge_{std::move(gauge)},
          slice_{slice},
          faults_{watch.run_.faults},
          settled_{watch.settled_},
          after_{watch, of.after},
          then_{watch, of.then},
          until_{watch, of.until_cue} {}

    /// ops: those since the last call.
    void look(std::span<const reports::History::Op> ops, Time now) {
        after_.look(ops, now, faults_.began());
        then_.look(ops, now, after_.at());
        until_.look(ops, now, whole_window().from);
        if (is_replayed_) {
            return;
        }
        if (expectation.condition.is_mixed()) {
            for (const reports::History::Op& op : ops) {
                gauge_.add(op, window(), before());
            }
        }
        step(now);
    }

    /// Reads the history, if only the history matters, and then the summaries.
    void finish(const reports::History& history, Time end) {
        TimeWindow const open = window();
        TimeWindow const earlier = before();
        if (is_replayed_) {
            std::array edges{earlier.until - Duration{1}, open.from, open.until - Duration{1}};
            Time last;
            auto const pass_to = [&](Time now) {
                for (Time const edge : edges) {  // a window need not have an op at its ends
                    if (last < edge && edge < now) {
                        step(edge);
                    }
                }
                last = now;
            };
            for (const reports::History::Op& op : history.ops()) {
                // A fault and its op share their instant with the ops before them.
                if (Time{op.time} > last) {
                    step(last);
                    pass_to(Time{op.time});
                }
                gauge_.add(op, open, earlier);
            }
            step(last);
            pass_to(end);
        }
        if (is_replayed_ || expectation.condition.is_mixed()) {
            gauge_.finish(open, earlier);
            step(end);
        }
        if (expectation.condition.is_summary() && open.from < std::min(open.until, end)) {
            last_ = worst_ = gauge_.read(end, open, earlier, true);
        }
    }

    [[nodiscard]] Measured outcome(Time end) const {
        using enum Measured::Outcome;
        TimeWindow const open = window();
        Measured measured{expectation, held,
                          (when_ == When::at_end ? last_ : worst_).transform([](Reading one) {
                              return one.value;
                          }),
                          unit_};
        const std::string& name = gauge_.left.name;
        auto const conclude = [&](Measured::Outcome outcome, std::string text, Time at = {}) {
            measured.outcome = outcome;
            measured.text = std::move(text);
            measured.broken_at = at;
            return measured;
        };
        if (when_ == When::once) {
            measured.unit = MeasureUnit::duration;
            measured.value =
                first_.transform([&](auto& one) { return (one.at - open.from).nanoseconds(); });
        }
        if (first_ && when_ != When::once) {
            return conclude(broken,
                            fmt::format("{} is {}{}", name, text_of(first_->reading),
                                        worst_->value == first_->reading.value
                                            ? ""
                                            : ", and at worst " + text_of(*worst_)),
                            first_->at);
        }
        bool const is_cut = settled_ == Time::never() && open.until > end;
        if (!last_ || (!first_ && is_cut) || (expectation.every && open.from == open.until)) {
            return conclude(not_evaluated,
                            open.from == Time::never()
                                ? (after_.at() == Time::never() ? after_ : then_).why_missing()
                            : until_.at() <= open.from
                                ? "the end of its window had come when it began"
                            : is_cut || open.from >= open.until ? "the run ended too early"
                            : expectation.condition.other ? "one of its sides had no value"
                                                          : name + " had no value in its window");
        }
        if (when_ == When::once && !first_) {
            return expectation.until && open.until == settled_
                       ? conclude(not_evaluated, "the run ended before its window did")
                       : conclude(broken, fmt::format("{} is still {}", name, text_of(*last_)),
                                  open.until);
        }
        return when_ != When::at_end || holds_for(expectation.condition, *last_)
                   ? measured
                   : conclude(broken, fmt::format("{} is {}", name, text_of(*last_)),
                              std::min(open.until, end));
    }

    const Expectation& expectation;

private:
    using When = Expectation::When;

    [[nodiscard]] TimeWindow window() const {
        TimeWindow const whole = whole_window();
        if (!expectation.every || whole.from == Time::never()) {
            return whole;
        }
        Time const from = whole.from + *expectation.every * slice_;
        return {from, from + *expectation.every <= whole.until ? from + *expectation.every : from};
    }

    [[nodiscard]] TimeWindow whole_window() const {
        Time const origin = expectation.after.text.empty() ? faults_.began()
                            : expectation.then.condition   ? then_.at()
                                                           : after_.at();
        if (origin == Time::never()) {
            return {origin, origin};
        }
        Time const from = origin + expectation.from;
        const Condition& condition = expectation.condition;
        // A group may skip or repeat records only once the faults have ended.
        bool const is_of_readers = condition.row->measure >= Measure::received &&
                                   condition.row->measure <= Measure::commit_rewinds &&
                                   condition.row->kind == MeasureRow::Kind::total;
        bool const is_patient =
            (is_of_readers && !expectation.every && !condition.is_against_before) ||
            when_ == When::once || expectation.is_for_whole_run || from >= faults_.ended() ||
            !expectation.until_cue.text.empty() ||
            (when_ == When::at_end && !expectation.every &&
             (condition.row->kind == MeasureRow::Kind::level ||
              (condition.other && !condition.is_against_before)));
        Time const until = expectation.until ? origin + *expectation.until
                           : is_patient      ? settled_
                                             : faults_.ended();
        return {from, std::min({until, until_.at(), settled_})};
    }

    /// From the start of the run phase until `after`, or without it until the window begins.
    [[nodiscard]] TimeWindow before() const {
        return {faults_.began(),
                expectation.after.text.empty() ? whole_window().from : after_.at()};
    }

    void step(Time now) {
        TimeWindow const open = window();
        std::optional<Reading> const reading = gauge_.read(now, open, before());
        if (reading && (open.has(now) || when_ != When::once)) {
            take(*reading, now);
        }
    }

    void take(const Reading& reading, Time now) {
        const Condition& condition = expectation.condition;
        last_ = reading;
        bool const is_ordered = unit_ != MeasureUnit::brokers &&
                                condition.relation != Relation::equal &&
                                condition.relation != Relation::differs;
        bool const higher_is_worse = condition.is_upper_bound() != (when_ == When::never);
        if (!worst_ || (is_ordered ? higher_is_worse == (reading.value - reading.bound >
                                                         worst_->value - worst_->bound)
                                   : !first_)) {
            worst_ = reading;
        }
        if (!first_ && when_ != When::at_end &&
            holds_for(condition, reading) == (when_ != When::always) &&
            !is_open(condition, reading.value)) {
            // A gap grows between the ops that show it.
            std::int64_t const grown =
                condition.row->measure == Measure::ack_gap && reading.value > reading.bound
                    ? reading.value - reading.bound - 1
                    : 0;
            first_ = {now - Duration{grown}, {reading.value - grown, reading.bound}};
        }
    }

    [[nodiscard]] std::string text_of(const Reading& reading) const {
        return value_text(unit_, reading.value) +
               (expectation.condition.other ? " against " + value_text(unit_, reading.bound) : "");
    }

    struct Moment {
        Time at;
        Reading reading;
    };

    Gauge gauge_;
    std::int64_t slice_;
    FaultEngine& faults_;
    const Time& settled_;
    Cued after_;
    Cued then_;
    Cued until_;
    When when_ = expectation.when;
    MeasureUnit unit_ = expectation.condition.unit();
    bool is_replayed_ =
        is_in_history(expectation.condition.row->measure) && !expectation.condition.is_mixed();
    std::optional<Reading> last_;
    std::optional<Reading> worst_;
    std::optional<Moment> first_;  // at which `always` or `never` broke, or `once` held
};

ConditionWatch::ConditionWatch(const MeteredRun& of) : of_{of} {
    const RunContext& run = of.run;
    for (const Expectation& expectation : run.config.expectations) {
        std::int64_t const slices =
            expectation.every
                ? run.config.virtual_time.nanoseconds() / expectation.every->nanoseconds() + 1
                : 1;
        for (std::int64_t slice = 0; slice < slices; ++slice) {
            for (Gauge& gauge : Gauge::all_for(expectation.condition, of)) {
                trackers_.push_back(
                    std::make_unique<Tracker>(*this, expectation, std::move(gauge), slice));
            }
        }
    }
    for_each_awaiting(run.config, [&](const Trigger& trigger) {
        Awaited& awaited =
            *awaited_.emplace_back(std::make_unique<Awaited>(condition_of(trigger, run.config)));
        awaited.gauges = Gauge::all_for(awaited.condition, of);
    });
}

ConditionWatch::~ConditionWatch() = default;

std::vector<Condition> ConditionWatch::conditions_of(const RunConfig& config) {
    std::vector<Condition> all;
    for (const Expectation& expectation : config.expectations) {
        all.push_back(expectation.condition);
        for (const Cue* const cue :
             {&expectation.after, &expectation.then, &expectation.until_cue}) {
            if (cue->condition) {
                all.push_back(*cue->condition);
            }
        }
    }
    for_each_awaiting(config,
                      [&](const Trigger& one) { all.push_back(condition_of(one, config)); });
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (std::shared_ptr const other = all[i].other) {
            all.push_back(*other);
        }
    }
    return all;
}

void ConditionWatch::look(std::uint64_t event) {
    Time const now = run_.now();
    event_times_.resize(event, now);
    if (run_.phase == Phase::drain) {
        settled_ = std::min(settled_, now);
    }
    std::span const ops =
        std::span{of_.history.ops()}.subspan(std::exchange(ops_seen_, of_.history.ops().size()));
    for (const auto& tracker : trackers_) {
        tracker->look(ops, now);
    }
    if (run_.phase > Phase::run) {
        return;
    }
    for (const auto& awaited : awaited_) {
        awaited->look(ops, now, run_.faults.began(), [&](const Meter& meter) {
            run_.faults.tell(awaited->condition.text, meter.host);
        });
    }
}

std::vector<Measured> ConditionWatch::finish() {
    std::vector<Measured> all;
    for (const Expectation& expectation : run_.config.expectations) {
        std::optional<Measured> worst;
        for (const auto& tracker : trackers_) {
            if (&tracker->expectation != &expectation) {
                continue;
            }
            tracker->finish(of_.history, run_.now());
            Measured one = tracker->outcome(run_.now());
            one.event = static_cast<std::uint64_t>(
                std::ranges::upper_bound(event_times_, one.broken_at) - event_times_.begin());
            // The worst outcome, then the earliest breach, then the value nearest to one.
            auto const badness = [](const Measured& of) {
                bool const is_lower =
                    of.is_demand() && of.expectation.when != Expectation::When::once;
                // A slice without a value says nothing about the others.
                bool const counts =
                    !of.expectation.every || of.outcome != Measured::Outcome::not_evaluated;
                return std::tuple{counts, of.outcome, -of.broken_at.nanoseconds(),
                                  of.value.value_or(0) * (is_lower ? -1 : 1)};
            };
            if (!worst || badness(one) > badness(*worst)) {
                worst = std::move(one);
            }
        }
        all.push_back(worst.value_or(Measured{.expectation = expectation,
                                              .outcome = Measured::Outcome::not_evaluated,
                                              .text = "the cluster lacks what it names"}));
    }
    return all;
}

}  // namespace brokersim
