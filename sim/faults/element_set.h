// ElementSet: some elements of a plan, by their numbers.
//
// A plan has thousands of elements with a large state each, and an event concerns a few of them.
#pragma once

#include <bit>
#include <cstdint>
#include <vector>

namespace brokersim {

class ElementSet {
public:
    void add(std::uint32_t element) {
        if (element / word_bits >= words_.size()) {
            words_.resize(element / word_bits + 1);
        }
        words_[element / word_bits] |= bit(element);
    }
    void remove(std::uint32_t element) {
        if (element / word_bits < words_.size()) {
            words_[element / word_bits] &= ~bit(element);
        }
    }

    /// Visits them in the order of the plan. `visit` may add and remove elements.
    template <class Visit>
    void for_each(Visit visit) {
        for (std::uint32_t next = 0; next / word_bits < words_.size();) {
            std::uint64_t const rest = words_[next / word_bits] >> (next % word_bits);
            if (rest == 0) {
                next += word_bits - next % word_bits;
            } else {
                next += static_cast<std::uint32_t>(std::countr_zero(rest));
                visit(next++);
            }
        }
    }

private:
    static constexpr std::uint32_t word_bits = 64;
    static std::uint64_t bit(std::uint32_t element) {
        return std::uint64_t{1} << (element % word_bits);
    }

    std::vector<std::uint64_t> words_;
};

}  // namespace brokersim
