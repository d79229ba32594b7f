// AdminControl: how faults send Kafka requests through the administrator's client.
#pragma once

#include "faults/fault.h"
#include "faults/move_order.h"

#include <cstdint>

namespace brokersim {

class AdminControl {
public:
    AdminControl() = default;
    AdminControl(const AdminControl&) = delete;
    AdminControl& operator=(const AdminControl&) = delete;
    virtual ~AdminControl() = default;

    /// pending: the client keeps asking, and reports the effect of the fault itself.
    enum class Reply : std::uint8_t { refused, pending, accepted };
    virtual Reply reassign(const MoveOrder& order) = 0;
    /// Sends the host one request, drawn from the seed. The element takes effect when the broker
    /// reads it. word: not `any`.
    virtual void request(std::uint32_t element, std::uint32_t host, RequestWord word,
                         std::uint64_t seed) = 0;
};

}  // namespace brokersim
