// IndexSet: a set of small indexes, stored as a bitmap.
//
// A plan has thousands of elements and a client hundreds of partitions, each with a large state.
// The set lets an event visit only the few that it concerns.
#pragma once

#include <bit>
#include <cstdint>
#include <vector>

namespace brokersim {

class IndexSet {
public:
    void add(std::uint32_t index) {
        if (index / word_bits >= words_.size()) {
            words_.resize(index / word_bits + 1);
        }
        words_[index / word_bits] |= bit(index);
    }
    void remove(std::uint32_t index) {
        if (index / word_bits < words_.size()) {
            words_[index / word_bits] &= ~bit(index);
        }
    }

    /// Visits the indexes in ascending order. `visit` may add and remove indexes.
    template <class Visit>
    void for_each(Visit visit) const {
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
    static std::uint64_t bit(std::uint32_t index) {
        return std::uint64_t{1} << (index % word_bits);
    }

    std::vector<std::uint64_t> words_;
};

}  // namespace brokersim
