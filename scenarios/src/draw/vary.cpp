// One function for each kind of step.
#include "scenarios/src/draw/vary.h"

#include "broker_core/base/hash.h"
#include "faults/fault_type.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

/// Crosses two plans: the random faults after the moment become those of `others`. number: of the
/// step within its variation.
void replace_future(std::vector<Element>& plan, Duration moment, std::vector<Element> others,
                    std::size_t number) {
    auto const is_later = [moment](const Element& element) {
        return !element.scripted && element.trigger.earliest() - element[arg::age] > moment;
    };
    std::erase_if(plan, is_later);
    for (Element& element : others) {
        if (is_later(element)) {
            element.id += fmt::format(".v{}", number);
            plan.push_back(std::move(element));
        }
    }
}

/// Drops about a quarter of the kinds, or of the single faults.
void drop_faults(std::vector<Element>& plan, std::uint64_t seed) {
    bool const by_kind = broker::Random{seed, "variation"}.below(2) == 0;
    std::erase_if(plan, [&](const Element& element) {
        std::uint64_t const name =
            broker::hash_text(by_kind ? name_of(element.kind) : std::string_view{element.id});
        return !element.scripted && broker::mix64(broker::fold64(seed, name)) % 4 == 0;
    });
}

}  // namespace

void vary_plan(const Variation& variation, const FaultPhase& phase, const FaultsOfSeed& faults_of,
               RunConfig& run) {
    std::size_t number = 0;
    for (const VariationStep& step : variation) {
        ++number;
        if (step.kind == VariationStep::Kind::drop) {
            drop_faults(run.plan, step.seed);
        } else if (step.kind == VariationStep::Kind::future) {
            std::vector<Element> others = faults_of(step.seed);
            std::erase_if(others, [&](const Element& element) {
                return element.trigger.earliest() >= phase.end;
            });
            Duration const moment = std::max(Duration{}, (step.at - Time{}) - run.warm_up);
            replace_future(run.plan, moment, std::move(others), number);
            // A new future replaces the futures that earlier steps began after it.
            std::erase_if(run.reseeds, [&](const Reseed& each) { return each.at >= step.at; });
            run.reseeds.push_back({step.at, step.seed});
        }
    }
}

}  // namespace brokersim
