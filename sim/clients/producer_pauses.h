// ProducerPauses: when a producer pauses, for longer than brokers may remember it.
//
// The producer sends nothing new during a pause. Alternatively, another instance takes over
// (Producer::hand_over()). Most successors pause as well, after their first message, so that
// brokers may forget the epoch that should fence the first instance when it returns.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/base/time.h"

#include <algorithm>
#include <cstdint>

namespace brokersim {

class ProducerPauses {
public:
    /// length: the duration of each pause; 0 disables pauses.
    ProducerPauses(broker::Duration length, std::uint64_t seed, std::uint32_t producer)
        : length_{length}, random_{seed, "producer.pause", producer} {}

    /// Draws whether a pause begins after the current message.
    [[nodiscard]] bool is_due(broker::Time now) {
        constexpr std::uint64_t messages_between = 8;
        if (successor_pauses_) {
            successor_pauses_ = false;
            back_at_ = now + length_;
        }
        return length_ != broker::Duration{} && now >= back_at_ &&
               random_.below(messages_between) == 0;
    }
    /// Begins a pause. is_replaced: another instance takes over and keeps sending.
    void begin(broker::Time now, bool is_replaced) {
        successor_pauses_ = is_replaced && random_.below(4) != 0;
        back_at_ = is_replaced ? back_at_ : now + length_;
    }
    void end(broker::Time now) {
        length_ = {};
        successor_pauses_ = false;
        back_at_ = std::min(back_at_, now);
    }
    /// When a message that is accepted now can be sent.
    [[nodiscard]] broker::Time earliest(broker::Time now) const { return std::max(now, back_at_); }

private:
    broker::Duration length_;
    broker::Random random_;
    broker::Time back_at_;
    // The producer instance that took over pauses after its next message.
    bool successor_pauses_ = false;
};

}  // namespace brokersim
