// RecoveryCheck: the liveness rules of a system, once the faults are over.
//
// In each log, a node must acknowledge a new message (L2), each voter must commit it (L3), and a
// node must serve the log up to it (L2).
#pragma once

#include "sim/kernel/system_node.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class RecoveryCheck {
public:
    explicit RecoveryCheck(const SystemContext& run) : run_{run}, clients_{*run.clients} {}

    /// calm: when the last effect of a fault is over.
    void begin(Time calm);
    /// Asks for the next thing that the system must do. Returns the phase that the run is in now.
    Phase advance();
    [[nodiscard]] bool is_drained() const;
    [[nodiscard]] const std::optional<Stuck>& standstill() const { return standstill_; }

private:
    Phase settle(bool is_late);
    /// Empty if all voters of the log have committed what its probe needed.
    [[nodiscard]] std::string lagging_voter(sys::LogId log) const;
    /// The first log of which `holds` is true.
    template <class Holds>
    [[nodiscard]] std::optional<sys::LogId> first_log(Holds holds) const;
    void give_up(std::string_view rule, sys::LogId log, std::string_view text,
                 std::source_location where = std::source_location::current());
    [[nodiscard]] Duration timeout() const { return Duration{run_.system.timeout.count()}; }

    const SystemContext& run_;
    SystemClients& clients_;
    std::optional<Stuck> standstill_;
    std::vector<std::uint64_t> owed_commits_;  // by log, when all probes were acknowledged
    Time deadline_;                            // of the present goal
    Time next_probe_;
};

}  // namespace brokersim
