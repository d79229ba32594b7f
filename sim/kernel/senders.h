// Senders: the producers of a run, as the workload sees them.
#pragma once

#include <cstdint>

namespace brokersim {

class Senders {
public:
    Senders() = default;
    Senders(const Senders&) = delete;
    Senders& operator=(const Senders&) = delete;
    virtual ~Senders() = default;

    [[nodiscard]] virtual std::uint32_t senders() const = 0;
    /// Makes a producer send its next message to the partition.
    virtual void send_next(std::uint32_t producer, std::uint32_t partition) = 0;
    /// All producers contact this broker (0-based) first from now on.
    virtual void contact(std::uint32_t broker) = 0;
};

}  // namespace brokersim
