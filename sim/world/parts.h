// Parts: owns the components of a run, and wires them together.
#pragma once

#include "faults/engine/fault_engine.h"
#include "sim/kernel/machines.h"
#include "sim/kernel/workload.h"
#include "sim/oracle/oracle.h"
#include "sim/oracle/progress.h"
#include "sim/oracle/settlement.h"
#include "sim/world/announcements.h"
#include "sim/world/client_set.h"
#include "sim/world/cluster.h"
#include "sim/world/delivery.h"
#include "sim/world/disks.h"
#include "sim/world/drills.h"
#include "sim/world/healed_core.h"
#include "sim/world/intervention.h"
#include "sim/world/processes.h"
#include "sim/world/steps.h"
#include "sim/world/topic_lives.h"

namespace brokersim {

/// Built in this order. Some parts keep references to later ones, and use them only during the run.
struct Parts {
    /// handler: receives the events that a paused or busy host had deferred.
    Parts(const Setting& setting, const Checks& enabled, EventHandler& handler);

    Oracle oracle;                // the truth about the run, and its rules
    Hosts hosts;                  // the machines, with their disks and processes
    Cluster cluster;              // what faults may ask about the hosts
    Machines machines;            // pauses, slow CPUs, stalled disks
    Disks disks;                  // power losses, replaced disks, the damage budget
    Processes processes;          // start, stop and crash
    Steps steps;                  // runs one step of a node, and applies its effects
    ProgressRules progress;       // what must hold during the faults
    TopicLives lives;             // topic creation and deletion, and admin requests
    Drills drills;                // an operator acts on a copy of the cluster
    ClientSet clients;            // producers and consumers
    FaultEngine faults;           // the plan of faults
    Workload workload;            // which message is sent when
    Announcements announcements;  // events that faults and steps of the workload wait for
    Delivery delivery;            // events that reach a host
    HealedCore core;              // which brokers heal
    Settlement settlement;        // what must hold after the faults
};

}  // namespace brokersim
