// LinkDelays: the faults in force that add a fixed time to messages.
//
// Delays that last until the heal phase pile up in a long run. Those that strike the same messages
// share one sum and one counter, so a message costs the same however many there are.
#pragma once

#include "broker_core/base/time.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace brokersim {

using broker::Duration;

/// The messages that a fault strikes.
struct MessageFilter {
    std::uint32_t brokers = UINT32_MAX;  // one bit each: what leaves or reaches them
    std::uint32_t only = 0;              // bits of MessageWord; 0: all messages

    /// ends: the brokers between which the message travels. word: a bit of MessageWord, or 0.
    [[nodiscard]] bool matches(std::uint32_t ends, std::uint32_t word) const {
        return (brokers & ends) != 0 && (only == 0 || (only & word) != 0);
    }
    friend bool operator==(const MessageFilter&, const MessageFilter&) = default;
};

class LinkDelays {
public:
    [[nodiscard]] bool empty() const { return sums_.empty(); }
    /// Requires that the element has no delay in force.
    void begin(std::uint32_t element, MessageFilter filter, Duration by);
    /// Returns whether it was in force.
    bool end(std::uint32_t element);
    /// The messages that it has struck; nullopt: it is not in force.
    [[nodiscard]] std::optional<std::uint64_t> chances(std::uint32_t element) const;

    /// The delay of a message. Calls `on_first` with each element that delays its first one.
    template <class OnFirst>
    Duration strike(std::uint32_t ends, std::uint32_t word, OnFirst on_first) {
        Duration added;
        for (Sum& sum : sums_) {
            if (!sum.filter.matches(ends, word)) {
                continue;
            }
            added += sum.by;
            ++sum.struck;
            for (; !sum.untried.empty(); sum.untried.pop_back()) {
                on_first(sum.untried.back());
            }
        }
        return added;
    }
    /// The most that any message between these brokers is delayed.
    [[nodiscard]] Duration largest(std::uint32_t ends) const;

private:
    /// Of all delays with one filter.
    struct Sum {
        MessageFilter filter;
        Duration by = {};
        std::uint32_t delays = 0;
        std::uint64_t struck = 0;                 // messages
        std::vector<std::uint32_t> untried = {};  // elements above zero that have struck none
    };
    struct Delay {
        MessageFilter filter;
        Duration by;
        std::uint64_t struck_before = 0;  // by its sum
    };

    std::vector<Sum> sums_;
    std::map<std::uint32_t, Delay> delays_;  // by element
};

}  // namespace brokersim
