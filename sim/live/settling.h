// Settling: waits after the faults until the cluster has recovered, and stops the clients.
#pragma once

#include "sim/live/live_loop.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <optional>

namespace brokersim {

/// Partitions that have vanished are left out of every wait.
class Settling {
public:
    Settling(const LiveRound& round, LiveParts& parts, LiveLoop& loop)
        : round_{round}, parts_{parts}, loop_{loop} {}

    /// Returns the first wait that timed out, or nullopt. Afterwards no further message is
    /// acknowledged, so the final read cannot miss one. Throws LiveError.
    std::optional<Stuck> settle();
    /// Whether the partition has acknowledged a fresh acks=all message, or has too few voters to
    /// accept one. Until then its high watermark may still be below acknowledged messages.
    [[nodiscard]] bool is_settled(std::uint32_t partition) const;
    /// Waits until every group has finished the records of the final read.
    std::optional<Stuck> await_groups(const FinalLogs& logs);
    /// Lets all members leave, and kills those that take too long.
    void end_members();

private:
    std::optional<Stuck> await_recovery();
    std::optional<Stuck> write_everywhere(Duration timeout);
    void give_up();
    [[nodiscard]] bool has_recovered() const;
    /// The number (from 1) of a producer that waits for a response; 0: none does.
    [[nodiscard]] std::uint32_t waiting_producer() const;
    [[nodiscard]] bool lacks_voters(std::uint32_t partition) const;

    const LiveRound& round_;
    LiveParts& parts_;
    LiveLoop& loop_;
};

}  // namespace brokersim
