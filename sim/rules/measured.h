// Measured: what a run has made of one expectation of its scenario.
#pragma once

#include "scenarios/src/format/condition.h"

#include <cstdint>
#include <optional>
#include <string>

namespace brokersim {

struct Measured {
    enum class Outcome : std::uint8_t { held, not_evaluated, broken };  // from good to bad

    Expectation expectation;
    Outcome outcome = Outcome::held;
    /// The value to compare with the bound: the last one, or the worst of the window. For `once`,
    /// the time until the condition held.
    std::optional<std::int64_t> value = {};
    MeasureUnit unit = MeasureUnit::count;
    /// Unless it held: "lag(billing) is 132, and at worst 410", or why it was not evaluated.
    std::string text = {};
    Time broken_at = {};
    std::uint64_t event = 0;  // the last one until then

    /// Whether this run alone decides about it.
    [[nodiscard]] bool is_binding() const {
        return !expectation.only_measures &&
               expectation.in_seeds.parts_per_billion == 1'000'000'000;
    }
    /// Whether a run in which nothing happens may break it, as it would "voters == n2, n3, n4".
    [[nodiscard]] bool is_demand() const {
        return expectation.condition.is_upper_bound() ==
               (expectation.when == Expectation::When::never);
    }
};

}  // namespace brokersim
