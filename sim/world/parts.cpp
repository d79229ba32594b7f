// The wiring of a run.
#include "sim/world/parts.h"

#include "sim/broker_faults/broker_faults.h"

namespace brokersim {

Parts::Parts(const Setting& setting, const Checks& enabled, EventHandler& handler)
    : checks{setting.config,   setting.topics, setting.network,
             setting.recorder, setting.trace,  enabled},
      cluster{setting, checks, faults},
      machines{setting, cluster.hosts(), faults, handler},
      disks{setting, checks, cluster, lives, processes, faults},
      processes{setting, checks, cluster, disks, machines, steps, faults, announcements},
      steps{setting, checks, cluster, processes, lives, faults, announcements},
      progress{setting, checks, cluster, lives},
      lives{setting, checks, cluster, steps, clients, progress},
      drills{setting, checks, cluster, disks, lives},
      clients{setting, checks, cluster, lives, progress, faults, announcements},
      administrator{cluster, lives, clients, progress},
      faults{setting.config.plan,
             setting.config.limits,
             setting.config.seed,
             FaultReach{cluster, processes, machines, disks, lives, clients, setting.network,
                        setting.scheduler, &make_fault, &disks, &drills, &administrator,
                        clients.members()},
             setting.trace,
             [this](std::string_view event, std::uint32_t host, std::string_view fault) {
                 announcements.tell(event, host, 1, fault);
             }},
      workload{setting, clients, lives, faults,
               [this](std::string_view step) { announcements.tell("step_done", 0, 1, step); }},
      announcements{setting.config, faults, workload},
      delivery{setting, checks, cluster, disks, machines, steps, clients, faults, announcements},
      core{setting, cluster, lives, machines, processes},
      standstill{setting, cluster, checks.losses(), lives, core, faults},
      settlement{setting, checks, cluster, processes, clients, lives, core, standstill} {
    checks.violations().examine_with([this] {
        Mechanisms found;
        for (const Host& host : cluster.hosts()) {
            found = found | differences(checks.model(), host.scene());
        }
        return found;
    });
}

}  // namespace brokersim
