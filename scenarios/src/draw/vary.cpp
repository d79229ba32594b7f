// One function for each kind of step.
#include "scenarios/src/draw/vary.h"

#include "broker_core/base/hash.h"
#include "faults/kinds.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

class PlanEditor {
public:
    /// number: of the step within its variation.
    PlanEditor(const VariationStep& step, std::size_t number, const FaultPhase& phase,
               RunConfig& run)
        : step_{step},
          number_{number},
          phase_{phase},
          plan_{run.plan},
          moment_{std::max(Duration{}, (step.at - Time{}) - run.warm_up)},
          random_{step.seed, "variation"} {}

    void replace_future(std::vector<Element> others) {
        auto const is_later = [this](const Element& element) {
            return !element.scripted && element.trigger.earliest() - element.age > moment_;
        };
        std::erase_if(plan_, is_later);
        for (Element& element : others) {
            if (is_later(element) && element.trigger.earliest() < phase_.end) {
                adopt(std::move(element));
            }
        }
    }

    /// Gives each kind of fault the same chance, however often the scenario draws it.
    void add_fault(std::vector<Element> others) {
        std::vector<FaultKind> kinds;
        for (const Element& element : others) {
            if (std::ranges::count(kinds, element.kind) == 0) {
                kinds.push_back(element.kind);
            }
        }
        Duration const at = moment_ + draw_delay();
        if (kinds.empty() || at >= phase_.end) {
            return;
        }
        FaultKind const kind = kinds[random_.below(kinds.size())];
        std::erase_if(others, [kind](const Element& element) { return element.kind != kind; });
        Element& element = others[random_.below(others.size())];
        element.trigger = {.at = at};
        bool const may_be_any =
            element.target.kind == TargetKind::one || element.target.kind == TargetKind::source;
        if (may_be_any) {
            element.target = step_.broker > 0 && step_.broker <= phase_.brokers && !one_in(4)
                                 ? Target{.kind = TargetKind::node,
                                          .number = step_.broker,
                                          .text = fmt::format("n{}", step_.broker)}
                                 : Target{.kind = TargetKind::one, .text = "one"};
        }
        adopt(std::move(element));
    }

    void move_fault() {
        constexpr std::size_t last_few = 4;
        std::vector<Element*> before;
        for (Element& element : plan_) {
            if (!element.scripted && element.trigger.earliest() <= moment_) {
                before.push_back(&element);
            }
        }
        if (before.empty()) {
            return;
        }
        std::ranges::stable_sort(before, std::greater{},
                                 [](const Element* each) { return each->trigger.earliest(); });
        Trigger& trigger = before[random_.below(std::min(last_few, before.size()))]->trigger;
        Duration const by = draw_delay();
        Duration const to = one_in(2) ? trigger.earliest() - by : trigger.earliest() + by;
        Duration const latest = trigger.not_after.value_or(trigger.earliest()) + trigger.after;
        if (to >= Duration{} && latest + (to - trigger.earliest()) < phase_.end) {
            trigger.set_earliest(to);
        }
    }

    /// Drops about a quarter of the kinds, or of the single faults.
    void drop_faults() {
        bool const by_kind = one_in(2);
        std::erase_if(plan_, [&](const Element& element) {
            std::uint64_t const name =
                broker::hash_text(by_kind ? name_of(element.kind) : std::string_view{element.id});
            return !element.scripted && broker::mix64(broker::fold64(step_.seed, name)) % 4 == 0;
        });
    }

private:
    bool one_in(std::uint64_t times) { return random_.below(times) == 0; }

    /// From less than a write to an election.
    Duration draw_delay() {
        constexpr std::int64_t shortest = 10'000;
        return Duration{
            random_.log_uniform(shortest, std::max(shortest, phase_.timeout.nanoseconds()))};
    }

    void adopt(Element element) {
        element.id += fmt::format(".v{}", number_);
        plan_.push_back(std::move(element));
    }

    const VariationStep& step_;
    std::size_t number_;
    const FaultPhase& phase_;
    std::vector<Element>& plan_;
    Duration moment_;  // since the start of the run phase
    broker::Random random_;
};

}  // namespace

void vary_plan(const Variation& variation, const FaultPhase& phase, const FaultsOfSeed& faults_of,
               RunConfig& run) {
    using Kind = VariationStep::Kind;
    std::size_t number = 0;
    for (const VariationStep& step : variation) {
        PlanEditor editor{step, ++number, phase, run};
        switch (step.kind) {
            case Kind::settings:
                break;
            case Kind::future:
                editor.replace_future(faults_of(step.seed));
                [[fallthrough]];
            case Kind::timing:
                // A new future replaces the futures that earlier steps began after it.
                std::erase_if(run.reseeds, [&](const Reseed& each) { return each.at >= step.at; });
                run.reseeds.push_back({step.at, step.seed});
                break;
            case Kind::add:
                editor.add_fault(faults_of(step.seed));
                break;
            case Kind::move:
                editor.move_fault();
                break;
            case Kind::drop:
                editor.drop_faults();
                break;
        }
    }
}

}  // namespace brokersim
