// Symptoms: the different ways in which one run went wrong, in the order in which they showed.
#pragma once

#include "sim/oracle/post_mortem/mechanism.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

struct Symptom {
    std::string rule;         // that showed it first, with its detail or file: "R9.vote"
    Mechanisms mechanisms;    // that explain each of its violations; empty: none is known
    Mechanisms at_first;      // that explained the first one
    std::uint64_t event = 0;  // of the first one; 0: the end of the run

    /// That of its most specific mechanism, or else the rule.
    [[nodiscard]] std::string_view name() const {
        return mechanisms.empty() ? std::string_view{rule} : name_of(mechanisms.first());
    }
};

/// Adds a violation. If one mechanism can explain both it and an earlier symptom, it belongs to
/// that symptom, and only such mechanisms remain there. Its mechanisms also explain a symptom of
/// the same event that has none: one step can break several rules.
void add_symptom(std::vector<Symptom>& symptoms, std::string_view rule,
                 const Mechanisms& mechanisms, std::uint64_t event = 0);

}  // namespace brokersim
