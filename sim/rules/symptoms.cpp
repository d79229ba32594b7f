// Tells a new symptom from a known one.
#include "sim/rules/symptoms.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// The mechanisms from `first` to `last`, and the rules that check what they get wrong.
struct Layer {
    Mechanism first;
    Mechanism last;
    std::array<std::string_view, 10> rules;
};

constexpr std::array layers = {
    Layer{Mechanism::write_error_ignored,
          Mechanism::hard_state_not_synced,
          {"R7", "R12", "R16", "R17", "R24", "R25", "B1", "B2", "B15", "B16"}},
    Layer{Mechanism::entry_altered,
          Mechanism::other_entry_committed,
          {"R3", "R4", "R5", "R6", "R13", "R17", "R22", "B2", "B5", "B12"}},
    Layer{Mechanism::confirmed_ahead_of_log,
          Mechanism::quorum_miscounted,
          {"R7", "R12", "R16", "R17", "R20", "B1"}},
    Layer{Mechanism::producer_clock_ahead,
          Mechanism::producer_table_differs,
          {"R22", "B3", "B9", "B10"}},
    Layer{Mechanism::size_miscounted, Mechanism::size_miscounted, {"B11"}}};

/// Keeps the differences that can break this rule. Any of them can end in a failed CHECK, a stuck
/// cluster or a code of the judge, whose names have no number.
Mechanisms able_to_break(std::string_view id, const Mechanisms& differences) {
    std::string_view const rule = id.substr(0, id.find('.'));
    if (rule.find_first_of("0123456789") == std::string_view::npos) {
        return differences;
    }
    Mechanisms able;
    for (Mechanism const one : differences.all()) {
        able.add_if(std::ranges::any_of(layers,
                                        [&](const Layer& layer) {
                                            return layer.first <= one && one <= layer.last &&
                                                   std::ranges::contains(layer.rules, rule);
                                        }),
                    one);
    }
    return able;
}

Symptom symptom_of(std::string_view rule, const Mechanisms& differences, std::uint64_t event) {
    Mechanisms const able = able_to_break(rule, differences);
    return {std::string{rule}, able.empty() ? able : Mechanisms{able.first()}, able, event};
}

}  // namespace

void add_symptom(std::vector<Symptom>& symptoms, std::string_view rule,
                 const Mechanisms& differences, std::uint64_t event) {
    Symptom const added = symptom_of(rule, differences, event);
    for (Symptom& symptom : symptoms) {
        if (event != 0 && symptom.event == event && symptom.mechanisms.empty()) {
            symptom = symptom_of(symptom.rule, differences, event);
        }
        if (symptom.name() == added.name()) {
            return;
        }
    }
    symptoms.push_back(added);
}

}  // namespace brokersim
