// Symptoms: the different ways in which one run went wrong, in the order in which they showed.
#pragma once

#include "sim/rules/mechanism.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

struct Symptom {
    std::string rule;         // that showed it first, with its detail or file: "R9.vote"
    Mechanisms mechanisms;    // the first difference alone; empty: there was none
    Mechanisms at_first;      // all differences at its first violation
    std::uint64_t event = 0;  // of the first one; 0: the end of the run

    /// That of its mechanism, or else the rule.
    [[nodiscard]] std::string_view name() const {
        return mechanisms.empty() ? std::string_view{rule} : name_of(mechanisms.first());
    }
};

/// Adds a violation with the differences at that moment, unless the run has such a symptom already.
/// They also explain a symptom of the same event that has none: one step can break several rules.
void add_symptom(std::vector<Symptom>& symptoms, std::string_view rule,
                 const Mechanisms& mechanisms, std::uint64_t event = 0);

}  // namespace brokersim
