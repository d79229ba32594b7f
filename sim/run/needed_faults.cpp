// Minimises the plan, and describes the faults that remain.
#include "sim/run/needed_faults.h"

#include "sim/run/ddmin.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

/// About two seconds of processor time.
constexpr std::uint64_t search_events_max = 1'500'000;

std::string fault_sentence(const reports::Fault& fault) {
    std::string text = fmt::format("{}{}{} at {}", fault.kind, fault.target.empty() ? "" : " on ",
                                   fault.target, reports::seconds_text(fault.time_ns));
    if (fault.end_ns > fault.time_ns) {
        text += " until " + reports::seconds_text(fault.end_ns);
    }
    return fmt::format("{} ({})", text, fault.meaning);
}

}  // namespace

reports::NeededFaults find_needed_faults(const RunResult& failed, const reports::Timeline& timeline,
                                         const FailsWithPlan& fails) {
    std::uint64_t events = 0;
    auto const is_spent = [&] { return events > search_events_max; };
    auto const holds = [&](const std::vector<Element>& plan) {
        return !is_spent() && fails(plan, events);
    };
    auto const story_of = [&](const Element& element) -> const reports::Fault* {
        auto const fault = std::ranges::find(timeline.faults, element.id, &reports::Fault::id);
        bool const has_struck = fault != timeline.faults.end() && fault->effective &&
                                fault->event > 0 && fault->event <= failed.diagnosis.event;
        return has_struck ? &*fault : nullptr;
    };
    std::vector<Element> plan = failed.plan;
    std::erase_if(plan, [&](const Element& element) { return story_of(element) == nullptr; });
    if (plan.size() < failed.plan.size() && !holds(plan)) {
        plan = failed.plan;
    }
    plan = ddmin(std::move(plan), is_spent, holds);

    std::vector<const reports::Fault*> needed;
    for (const Element& element : plan) {
        if (const reports::Fault* const fault = story_of(element)) {
            needed.push_back(fault);
        }
    }
    std::ranges::stable_sort(needed, {}, [](const auto& one) { return one->event; });
    reports::NeededFaults found{.planned = failed.plan.size(), .is_minimal = !is_spent()};
    for (const reports::Fault* const fault : needed) {
        found.sentences.push_back(fault_sentence(*fault));
        found.last_event = fault->event;
    }
    return found;
}

}  // namespace brokersim
