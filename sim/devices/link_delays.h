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
    std::uint64_t brokers = UINT64_MAX;  // bit mask: messages from or to these members
    std::uint32_t only = 0;              // bits of MessageWord; 0: all messages
    std::uint64_t others = UINT64_MAX;   // and with one of these at the other end

    [[nodiscard]] bool spans(std::uint64_t ends) const {
        return (brokers & ends) != 0 && (others & ends) != 0;
    }
    /// ends: bit mask of the sender and the receiver. word: the message type, as a bit of
    /// MessageWord, or 0.
    [[nodiscard]] bool matches(std::uint64_t ends, std::uint32_t word) const {
        return spans(ends) && (only == 0 || (only & word) != 0);
    }
    friend bool operator==(const MessageFilter&, const MessageFilter&) = default;
};

class LinkDelays {
public:
    [[nodiscard]] bool empty() const { return sums_.empty(); }
    /// Requires that the element has no delay in force.
    void begin(std::uint32_t element, MessageFilter filter, Duration by);
    /// Ends the delay of this fault. Returns whether it was active.
    bool end(std::uint32_t element);
    /// The number of messages that this fault has delayed; nullopt if it is not active.
    [[nodiscard]] std::optional<std::uint64_t> chances(std::uint32_t element) const;

    /// Returns the total delay of a message. Calls `on_first` for each delay fault that had not
    /// delayed any message before.
    template <class OnFirst>
    Duration strike(std::uint64_t ends, std::uint32_t word, OnFirst on_first) {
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
    /// An upper bound on the delay of any message between these brokers.
    [[nodiscard]] Duration largest(std::uint64_t ends) const;

private:
    /// The total of all delays that share one filter.
    struct Sum {
        MessageFilter filter;
        Duration by = {};
        std::uint32_t delays = 0;
        std::uint64_t struck = 0;                 // the number of matching messages so far
        std::vector<std::uint32_t> untried = {};  // nonzero delays that have hit no message yet
    };
    struct Delay {
        MessageFilter filter;
        Duration by;
        // The message count of the delay's Sum when the delay began.
        std::uint64_t struck_before = 0;
    };

    std::vector<Sum> sums_;
    std::map<std::uint32_t, Delay> delays_;  // by element
};

}  // namespace brokersim
