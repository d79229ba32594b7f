// The wiring of a run.
#include "sim/world/parts.h"

#include "faults/engine/reach.h"

namespace brokersim {

Parts::Parts(const Setting& setting, const Checks& enabled, EventHandler& handler)
    : oracle{setting, hosts, enabled.invariants},
      cluster{oracle, hosts, faults},
      machines{setting, hosts, faults, handler},
      disks{setting, oracle, cluster, lives, processes, faults},
      processes{setting, oracle, cluster, disks, machines, steps, faults, announcements},
      steps{oracle, processes, lives, faults, announcements},
      progress{oracle},
      lives{oracle, hosts, steps, clients},
      drills{setting, oracle, cluster, disks, lives},
      clients{oracle, faults, announcements},
      faults{setting.config.plan,
             setting.config.limits,
             setting.config.seed,
             FaultReach{cluster, processes, machines, disks, lives, clients, setting.network,
                        setting.scheduler, &disks, &drills, &lives, clients.members()},
             setting.trace,
             [this](std::string_view event, std::uint32_t host, std::string_view fault) {
                 announcements.tell(event, host, 1, fault);
             }},
      workload{setting, clients, lives, faults,
               [this](std::string_view step) { announcements.tell("step_done", 0, 1, step); }},
      announcements{setting.config, faults, workload},
      delivery{oracle, hosts, disks, machines, steps, clients, faults, announcements},
      core{oracle, hosts, machines, processes},
      settlement{oracle, clients, faults} {}

}  // namespace brokersim
