// TakenOffsets: a set of offsets of one key, with a bit for each, as long as they lie close
// together.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

namespace brokersim::reports {

class TakenOffsets {
public:
    /// Adds an offset >= 0. Returns false if the set has it, or if it lies so far from the others
    /// that the bits would take more memory than a list.
    [[nodiscard]] bool take(std::int64_t offset) {
        if (index_of(offset) >= words_.size() && !widen(offset / word_bits)) {
            return false;
        }
        std::uint64_t& word = words_[index_of(offset)];
        if ((word & bit_of(offset)) != 0) {
            return false;
        }
        word |= bit_of(offset);
        ++count_;
        return true;
    }

    [[nodiscard]] bool has(std::int64_t offset) const {
        return index_of(offset) < words_.size() && (words_[index_of(offset)] & bit_of(offset)) != 0;
    }
    [[nodiscard]] std::uint64_t count() const { return count_; }

    // Both only of a set that is not empty.
    [[nodiscard]] std::int64_t lowest() const {
        auto const word = std::find_if(words_.begin(), words_.end(), is_used);
        return (first_word_ + (word - words_.begin())) * word_bits + std::countr_zero(*word);
    }
    [[nodiscard]] std::int64_t highest() const {
        auto const word = std::find_if(words_.rbegin(), words_.rend(), is_used);
        return (first_word_ + (words_.rend() - word - 1)) * word_bits +
               (word_bits - 1 - std::countl_zero(*word));
    }

private:
    static constexpr std::int64_t word_bits = 64;

    static bool is_used(std::uint64_t word) { return word != 0; }
    [[nodiscard]] std::uint64_t index_of(std::int64_t offset) const {
        return static_cast<std::uint64_t>(offset) / word_bits -
               static_cast<std::uint64_t>(first_word_);
    }
    static std::uint64_t bit_of(std::int64_t offset) {
        return std::uint64_t{1} << (static_cast<std::uint64_t>(offset) % word_bits);
    }

    /// At least doubles the words, towards the wanted one.
    [[gnu::noinline]] bool widen(std::int64_t wanted) {
        first_word_ = words_.empty() ? wanted : first_word_;
        std::int64_t const size = std::ssize(words_);
        std::int64_t const lacking =
            wanted < first_word_ ? first_word_ - wanted : wanted - (first_word_ + size) + 1;
        if (static_cast<std::uint64_t>(size + lacking) > count_ + word_bits) {
            return false;
        }
        std::int64_t const more = std::max(lacking, size);
        words_.insert(wanted < first_word_ ? words_.begin() : words_.end(),
                      static_cast<std::size_t>(more), 0);
        first_word_ -= wanted < first_word_ ? more : 0;
        return true;
    }

    std::vector<std::uint64_t> words_;
    std::int64_t first_word_ = 0;  // words_[0] begins at the offset first_word_ * word_bits
    std::uint64_t count_ = 0;
};

}  // namespace brokersim::reports
