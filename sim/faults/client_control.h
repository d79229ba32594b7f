// ClientControl: how faults break the connections of clients.
#pragma once

#include "broker_core/base/random.h"
#include "faults/fault.h"

#include <cstdint>
#include <optional>

namespace brokersim {

class ClientControl {
public:
    ClientControl() = default;
    ClientControl(const ClientControl&) = delete;
    ClientControl& operator=(const ClientControl&) = delete;
    virtual ~ClientControl() = default;

    /// Clients are numbered producers first, then consumers, members and the harness's own.
    [[nodiscard]] virtual std::uint32_t count() const = 0;
    [[nodiscard]] virtual std::uint32_t producers_count() const = 0;
    /// Breaks the client's connections that have requests in flight, and returns their number.
    /// point: when the reset happens; if empty, the connections become half-open, so that data
    /// vanishes and neither side is notified. random: for the choices that `point` leaves open.
    virtual std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                            broker::Random& random) = 0;
};

}  // namespace brokersim
