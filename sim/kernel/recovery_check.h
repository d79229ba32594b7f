// RecoveryCheck: the liveness rules of a system, once the faults are over.
//
// A node must acknowledge a new message (L2), each voter must commit it (L3), and a node must serve
// the log up to it (L2).
#pragma once

#include "sim/kernel/log_clients.h"

#include <optional>
#include <string>

namespace brokersim {

/// A liveness rule that the system has broken after the faults.
struct Unrecovered {
    std::string rule;
    std::string text;
    std::uint64_t event = 0;
    Time at;
};

class RecoveryCheck {
public:
    RecoveryCheck(const SystemContext& run, LogClients& clients) : run_{run}, clients_{clients} {}

    /// calm: when the last effect of a fault is over.
    void begin(Time calm);
    /// Asks for the next thing that the system must do. Returns the phase that the run is in now.
    Phase advance();
    [[nodiscard]] const std::optional<Unrecovered>& standstill() const { return standstill_; }

private:
    Phase settle(bool is_late);
    /// Empty if all voters have committed what the probe needed.
    [[nodiscard]] std::string lagging_voter() const;
    void give_up(std::string_view rule, std::string text);
    [[nodiscard]] Duration timeout() const { return Duration{run_.system.timeout.count()}; }

    const SystemContext& run_;
    LogClients& clients_;
    std::optional<Unrecovered> standstill_;
    std::optional<std::uint64_t> owed_commit_;  // the commit index when the probe was acknowledged
    Time deadline_;                             // of the present goal
    Time next_probe_;
};

}  // namespace brokersim
