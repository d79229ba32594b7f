// Finds the window of each expectation, and compares the values in it with the bound.
#include "sim/kernel/condition_watch.h"

#include "sim/kernel/meters.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace brokersim {
namespace {

/// "Another broker than n1" is neither met nor missed while there is no broker at all.
bool is_open(const Condition& condition, std::int64_t value) {
    return condition.relation == Relation::differs && value == 0 && condition.brokers &&
           !condition.brokers->empty();
}

bool holds_for(const Condition& condition, std::int64_t value, FaultEngine& faults) {
    std::int64_t bound = condition.bound;
    if (condition.brokers) {
        broker::Random unused{0, "condition"};  // the targets are definite
        for (const Target& target : *condition.brokers) {
            for (std::uint32_t const host : faults.resolve(target, unused)) {
                bound |= std::int64_t{1} << host;
            }
        }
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
    std::vector<Metered> meters = {};

    /// Calls `visit` with each meter for which it holds. Counts begin at `since`.
    template <class Visit>
    void look(std::span<const reports::History::Op> ops, Time now, Time since, FaultEngine& faults,
              Visit visit) const {
        TimeWindow const open{since, Time::never()};
        for (const auto& [name, meter] : meters) {
            for (const reports::History::Op& op : ops) {
                meter->add(op, open);
            }
            if (std::optional<std::int64_t> const value = meter->read(now, open);
                value && open.has(now) && holds_for(condition, *value, faults)) {
                visit(*meter);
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
            awaited_.meters = meters_for(*cue.condition, watch.run_, watch.history_);
        } else if (!cue.id.empty()) {
            step_listener_ = faults_.listen(step_done_, random_, {WorkKind::phase, 0, 0, 0});
        }
    }

    /// A condition counts only from `since` on.
    void look(std::span<const reports::History::Op> ops, Time now, Time since) {
        if (at_ == Time::never()) {
            awaited_.look(ops, now, since, faults_, [&](const Meter&) { at_ = now; });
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
    Tracker(const ConditionWatch& watch, const Expectation& of, Metered metered)
        : expectation{of},
          name_{std::move(metered.name)},
          meter_{std::move(metered.meter)},
          faults_{watch.run_.faults},
          settled_{watch.settled_},
          after_{watch, of.after},
          until_{watch, of.until_cue} {}

    /// ops: those since the last call.
    void look(std::span<const reports::History::Op> ops, Time now) {
        after_.look(ops, now, faults_.began());
        until_.look(ops, now, window().from);
        if (!is_in_history(row_.measure)) {
            step(now);
        }
    }

    void step(Time now) {
        TimeWindow const open = window();
        if (row_.kind == Kind::summary) {
            return;
        }
        std::optional<std::int64_t> const value = meter_->read(now, open);
        // A message of the window may still wait when the window ends.
        bool const is_growing = row_.kind == Kind::total && when_ != When::once && now >= open.from;
        if (value && (open.has(now) || (is_growing && open.from < open.until))) {
            take(*value, now);
        }
    }

    void replay(const reports::History& history, Time end) {
        TimeWindow const open = window();
        Time last;
        auto const pass_to = [&](Time now) {
            // The window need not have an op at its ends.
            for (Time const edge : {open.from, open.until - Duration{1}}) {
                if (last < edge && edge < now) {
                    step(edge);
                }
            }
            last = now;
        };
        for (const reports::History::Op& op : history.ops()) {
            pass_to(std::max(last, Time{op.time}));
            meter_->add(op, open);
            step(last);
        }
        pass_to(end);
        step(end);
        if (row_.kind == Kind::summary && open.from < std::min(open.until, end)) {
            last_ = worst_ = meter_->read(end, open);
        }
    }

    [[nodiscard]] Measured outcome(Time end) const {
        using enum Measured::Outcome;
        TimeWindow const open = window();
        Measured measured{expectation, held, when_ == When::at_end ? last_ : worst_, unit_};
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
            return conclude(
                broken,
                fmt::format(
                    "{} is {}{}", name_, value_text(unit_, first_->value),
                    *worst_ == first_->value ? "" : ", and at worst " + value_text(unit_, *worst_)),
                first_->at);
        }
        bool const is_cut = settled_ == Time::never() && open.until > end;
        if (!last_ || (!first_ && is_cut)) {
            return conclude(not_evaluated, open.from == Time::never() ? after_.why_missing()
                                           : until_.at() <= open.from
                                               ? "the end of its window had come when it began"
                                           : is_cut || open.from >= open.until
                                               ? "the run ended too early"
                                               : name_ + " had no value in its window");
        }
        if (when_ == When::once && !first_) {
            return expectation.until && open.until == settled_
                       ? conclude(not_evaluated, "the run ended before its window did")
                       : conclude(broken,
                                  fmt::format("{} is still {}", name_, value_text(unit_, *last_)),
                                  open.until);
        }
        return when_ != When::at_end || is_met_at_end()
                   ? measured
                   : conclude(broken, fmt::format("{} is {}", name_, value_text(unit_, *last_)),
                              std::min(open.until, end));
    }

    const Expectation& expectation;

private:
    using Kind = MeasureRow::Kind;
    using When = Expectation::When;

    [[nodiscard]] TimeWindow window() const {
        Time const origin = expectation.after.text.empty() ? faults_.began() : after_.at();
        if (origin == Time::never()) {
            return {origin, origin};
        }
        Time const from = origin + expectation.from;
        bool const is_patient = when_ == When::once || expectation.is_for_whole_run ||
                                from >= faults_.ended() || !expectation.until_cue.text.empty() ||
                                (when_ == When::at_end && row_.kind == Kind::level);
        Time const until = expectation.until ? origin + *expectation.until
                           : is_patient      ? settled_
                                             : faults_.ended();
        return {from, std::min({until, until_.at(), settled_})};
    }

    void take(std::int64_t value, Time now) {
        const Condition& condition = expectation.condition;
        bool const holds = holds_for(condition, value, faults_);
        last_ = value;
        held_last_ = holds;
        bool const is_ordered = unit_ != MeasureUnit::brokers &&
                                condition.relation != Relation::equal &&
                                condition.relation != Relation::differs;
        bool const higher_is_worse = condition.is_upper_bound() != (when_ == When::never);
        if (!worst_ || (is_ordered ? higher_is_worse == (value > *worst_) : !first_)) {
            worst_ = value;
        }
        if (!first_ && when_ != When::at_end && holds == (when_ != When::always) &&
            !is_open(condition, value)) {
            // A gap grows between the ops that show it.
            bool const has_grown = row_.measure == Measure::ack_gap && value > condition.bound;
            first_ = {now - Duration{has_grown ? value - condition.bound - 1 : 0},
                      has_grown ? condition.bound + 1 : value};
        }
    }

    /// Roles in the condition mean the brokers of the moment at which it was read.
    [[nodiscard]] bool is_met_at_end() const {
        return row_.kind == Kind::summary ? holds_for(expectation.condition, *last_, faults_)
                                          : held_last_;
    }

    struct Moment {
        Time at;
        std::int64_t value;
    };

    std::string name_;
    std::unique_ptr<Meter> meter_;
    FaultEngine& faults_;
    const Time& settled_;
    Cued after_;
    Cued until_;
    const MeasureRow& row_ = *expectation.condition.row;
    When when_ = expectation.when;
    MeasureUnit unit_ = expectation.condition.unit();
    std::optional<std::int64_t> last_;
    bool held_last_ = false;
    std::optional<std::int64_t> worst_;
    std::optional<Moment> first_;  // at which `always` or `never` broke, or `once` held
};

ConditionWatch::ConditionWatch(const RunContext& run, const reports::History& history)
    : run_{run}, history_{history} {
    for (const Expectation& expectation : run.config.expectations) {
        for (Metered& metered : meters_for(expectation.condition, run, history)) {
            trackers_.push_back(std::make_unique<Tracker>(*this, expectation, std::move(metered)));
        }
    }
    for_each_awaiting(run.config, [&](const Trigger& trigger) {
        Awaited& awaited =
            *awaited_.emplace_back(std::make_unique<Awaited>(condition_of(trigger, run.config)));
        awaited.meters = meters_for(awaited.condition, run, history);
    });
}

ConditionWatch::~ConditionWatch() = default;

std::vector<Condition> ConditionWatch::conditions_of(const RunConfig& config) {
    std::vector<Condition> all;
    for (const Expectation& expectation : config.expectations) {
        all.push_back(expectation.condition);
        for (const Cue* const cue : {&expectation.after, &expectation.until_cue}) {
            if (cue->condition) {
                all.push_back(*cue->condition);
            }
        }
    }
    for_each_awaiting(config,
                      [&](const Trigger& one) { all.push_back(condition_of(one, config)); });
    return all;
}

void ConditionWatch::look(std::uint64_t event) {
    Time const now = run_.now();
    event_times_.resize(event, now);
    if (run_.phase == Phase::drain) {
        settled_ = std::min(settled_, now);
    }
    std::span const ops =
        std::span{history_.ops()}.subspan(std::exchange(ops_seen_, history_.ops().size()));
    for (const auto& tracker : trackers_) {
        tracker->look(ops, now);
    }
    if (run_.phase > Phase::run) {
        return;
    }
    for (const auto& awaited : awaited_) {
        awaited->look(ops, now, run_.faults.began(), run_.faults, [&](const Meter& meter) {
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
            if (is_in_history(expectation.condition.row->measure)) {
                tracker->replay(history_, run_.now());
            }
            Measured one = tracker->outcome(run_.now());
            one.event = static_cast<std::uint64_t>(
                std::ranges::upper_bound(event_times_, one.broken_at) - event_times_.begin());
            // The worst outcome, then the earliest breach, then the value nearest to one.
            auto const badness = [](const Measured& of) {
                bool const is_lower =
                    of.is_demand() && of.expectation.when != Expectation::When::once;
                return std::tuple{of.outcome, -of.broken_at.nanoseconds(),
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
