// FaultReach: the interfaces through which faults act on a run. Hosts and clients are 0-based.
#pragma once

#include "sim/devices/virtual_network.h"
#include "sim/engine/scheduler.h"
#include "sim/faults/admin_control.h"
#include "sim/faults/client_control.h"
#include "sim/faults/cluster_view.h"
#include "sim/faults/disk_control.h"
#include "sim/faults/drill_control.h"
#include "sim/faults/machine_control.h"
#include "sim/faults/member_control.h"
#include "sim/faults/process_control.h"
#include "sim/faults/topic_control.h"

#include <memory>

namespace brokersim {

class ActiveFault;

struct FaultReach {
    ClusterView& cluster;
    ProcessControl& processes;
    MachineControl& machines;
    DiskControl& disks;
    TopicControl& topics;
    ClientControl& clients;
    VirtualNetwork& network;
    Scheduler& scheduler;
    std::unique_ptr<ActiveFault> (*make)(FaultKind kind);
    // nullptr: the plan has no fault that needs it.
    DamageControl* damage = nullptr;
    DrillControl* drills = nullptr;
    AdminControl* admin = nullptr;
    MemberControl* members = nullptr;
};

}  // namespace brokersim
