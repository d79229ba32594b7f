// A value of a scenario: fixed, or a distribution from which each run or each use draws.
#pragma once

#include "broker_core/base/random.h"

#include <cstdint>
#include <vector>

namespace brokersim {

/// A fixed or random integer, which can be a duration in nanoseconds, a size in bytes, or the index
/// of a word. All draws use integer arithmetic, so that every compiler gives the same values.
class Distribution {
public:
    enum class Kind : std::uint8_t { fixed, uniform, log_uniform, exponential, choice };

    Distribution() = default;
    static Distribution fixed(std::int64_t value);
    /// Both bounds are inclusive.
    static Distribution uniform(std::int64_t low, std::int64_t high);
    /// 1 <= low <= high.
    static Distribution log_uniform(std::int64_t low, std::int64_t high);
    static Distribution exponential(std::int64_t mean, std::int64_t max);
    /// Weights: empty (equal), or one positive integer each.
    static Distribution choice(std::vector<std::int64_t> values,
                               std::vector<std::uint32_t> weights);
    /// A choice that is not drawn: the clients take its values in turn.
    static Distribution in_turn(std::vector<std::int64_t> values) {
        Distribution made = choice(std::move(values), {});
        made.is_in_turn_ = true;
        return made;
    }
    [[nodiscard]] bool is_in_turn() const { return is_in_turn_; }
    /// Multiplies every value by `factor` >= 1.
    [[nodiscard]] Distribution times(std::int64_t factor) const;

    /// Draws one value; a fixed value uses no randomness.
    [[nodiscard]] std::int64_t draw(broker::Random& random) const {
        // Inline, since runs draw for every message and this library is hardly optimised.
        switch (kind_) {
            case Kind::fixed:
                break;
            [[likely]] case Kind::uniform:
                return random.between(low_, high_);
            case Kind::log_uniform:
                return random.log_uniform(low_, high_);
            case Kind::exponential:
                return random.exponential(low_, high_);
            case Kind::choice:
                return draw_choice(random);
        }
        return low_;
    }
    [[nodiscard]] Kind kind() const { return kind_; }
    /// The smallest and the largest value that can be drawn.
    [[nodiscard]] std::int64_t smallest() const;
    [[nodiscard]] std::int64_t largest() const;
    // The parameters of the distribution, for writing it to a file.
    [[nodiscard]] std::int64_t low() const { return low_; }    // exponential: the mean
    [[nodiscard]] std::int64_t high() const { return high_; }  // exponential: the largest
    [[nodiscard]] const std::vector<std::int64_t>& values() const { return values_; }
    [[nodiscard]] const std::vector<std::uint32_t>& weights() const { return weights_; }

    friend bool operator==(const Distribution&, const Distribution&) = default;

private:
    [[nodiscard]] std::int64_t draw_choice(broker::Random& random) const;

    Kind kind_ = Kind::fixed;
    bool is_in_turn_ = false;
    std::int64_t low_ = 0;   // fixed: the value; exponential: the mean
    std::int64_t high_ = 0;  // upper bound, also of an exponential distribution
    std::vector<std::int64_t> values_;
    std::vector<std::uint32_t> weights_;
};

}  // namespace brokersim
