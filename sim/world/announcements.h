// Announcements: named events that a script or a step of the workload may wait for.
//
// A fault or a step can wait for a probe of the broker ("wal_append_done"), for a fact about one
// partition ("leader_elected" of orders/0), or for an event of the run ("node_up").
#pragma once

#include "sim/world/host.h"
#include "sim/world/probe_watch.h"
#include "sim/world/rare_probes.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim {

class FaultEngine;
class Workload;

class Announcements {
public:
    Announcements(const RunConfig& config, FaultEngine& faults, Workload& workload);

    /// Fires the triggers that wait for `event`. host: 0-based. of: the id of the fault or workload
    /// step that the event is about.
    void tell(std::string_view event, std::uint32_t host, std::uint64_t times = 1,
              std::string_view of = {}, std::optional<std::uint32_t> partition = {});
    /// Fires the triggers that wait for a probe which this incarnation of a host (0-based) has hit
    /// since the last call.
    void look(std::uint32_t host, std::uint32_t incarnation, const broker::Probes& probes);
    /// Fires the triggers that wait for the probes or facts of the host's last step.
    void on_step(const Host& host, Time now) {
        if (rare_probes_ &&
            rare_probes_->look(host.index(), host.incarnation, host.node()->probes(), now)) {
            tell(rare_probe_event, host.index());
        }
        if (!probes_.empty()) {
            poll_probes(host);
        }
        if (awaits_facts_) {
            tell_facts(host);
        }
    }
    /// Fires the triggers that wait for a probe which the host's current process has hit since the
    /// last call.
    void poll_probes(const Host& host);

private:
    void tell_facts(const Host& host);

    FaultEngine& faults_;
    Workload& workload_;
    ProbeWatch probes_;
    std::optional<RareProbes> rare_probes_;  // only if a trigger waits for them
    bool awaits_facts_ = false;  // a fault or a step waits for an event of one partition
};

}  // namespace brokersim
