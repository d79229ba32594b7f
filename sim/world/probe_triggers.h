// ProbeTriggers: turns the probes and facts of brokers into the events that triggers wait for.
//
// A fault or a step can wait for a probe of the broker ("wal_append_done"), for a fact about one
// partition ("leader_elected" of orders/0), or for an event of the run ("node_up").
//
// The event "rare_probe" is the hit of a probe that no broker has hit for a while. A fault that
// waits for it strikes while a broker does something unusual, such as installing a snapshot,
// without the scenario naming that work.
#pragma once

#include "sim/oracle/host.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim {

class ProbeTriggers {
public:
    explicit ProbeTriggers(const RunContext& run);

    /// Fires the triggers that wait for a probe which this incarnation of a host (0-based) has hit
    /// since the last call.
    void look(std::uint32_t host, std::uint32_t incarnation, const broker::Probes& probes);
    /// Fires the triggers that wait for the probes or facts of the host's last step.
    void on_step(const Host& host, Time now) {
        if (!rare_from_.empty()) {
            tell_rare_probe(host, now);
        }
        if (!awaited_.empty()) {
            look(host.index(), host.incarnation, host.node()->probes());
        }
        if (awaits_facts_) {
            tell_facts(host);
        }
    }

private:
    /// The probe counts of a host's process at the last look.
    struct Seen {
        std::uint32_t incarnation = 0;
        std::array<std::uint64_t, broker::probe_count> counts{};

        /// Begins at 0 for a new process.
        Seen& of(std::uint32_t present) {
            return incarnation == present ? *this : *this = {.incarnation = present};
        }
    };

    void tell_rare_probe(const Host& host, Time now);
    void tell_facts(const Host& host);

    FaultEngine& faults_;
    std::vector<broker::Probe> awaited_;
    std::vector<Seen> seen_awaited_;  // by host
    std::vector<Seen> seen_all_;      // by host, for rare probes
    std::vector<Time> rare_from_;     // by probe; empty: no trigger waits for rare probes
    bool awaits_facts_ = false;       // a fault or a step waits for an event of one partition
};

}  // namespace brokersim
