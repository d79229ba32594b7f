// LiveParts: owns the components of a live run, and wires them together.
#pragma once

#include "sim/broker_faults/broker_faults.h"
#include "sim/faults/fault_engine.h"
#include "sim/kernel/workload.h"
#include "sim/live/live_clients.h"
#include "sim/live/live_cluster.h"
#include "sim/live/live_machines.h"
#include "sim/live/live_members.h"
#include "sim/live/live_processes.h"
#include "sim/live/live_run.h"
#include "sim/live/live_topics.h"
#include "sim/live/missing.h"
#include "sim/live/observations.h"
#include "sim/live/proxies.h"
#include "sim/world/announcements.h"
#include "sim/world/client_set.h"

#include <vector>

namespace brokersim {

/// Some members keep references to members that are constructed later, and use them only during the
/// run.
struct LiveParts {
    LiveParts(const LiveRound& round, const Phase& phase, TraceSink& timeline)
        : config{round.adapted.config},
          topics{config.topics, config.brokers, {}, true},
          trace{&timeline},
          scheduler{config.seed},
          network{config.seed,    config.brokers,        clients_of(config),
                  config.latency, config.client_latency, scheduler},
          recorder{config.run_id, topics, clients_of(config)},
          setting{{config, phase, trace, scheduler, network}, topics, recorder},
          observations{recorder, round.earlier},
          hosts(config.brokers),
          stage{
              round.build(setting, [this](std::uint32_t broker) { machines.on_arrival(broker); })},
          administrator{topics, stage.ports, hosts},
          cluster{setting, hosts, events, faults, [this] { return clients.has_unanswered(); }},
          processes{setting, *stage.brokers, hosts, events, faults, announcements},
          machines{setting, *stage.brokers, hosts, faults},
          clients{setting,
                  {stage.brokers->addresses(), stage.ids},
                  stage.proxies.get(),
                  announcements,
                  observations},
          groups{setting, stage},
          group_admin{setting, groups, observations, faults},
          members{setting,       stage.brokers->addresses(),
                  groups,        group_admin,
                  round.earlier, observations,
                  announcements},
          faults{config.plan,
                 config.limits,
                 config.seed,
                 FaultReach{cluster, processes, machines, no_disks, administrator, clients, network,
                            scheduler, &make_fault, &no_disks, &no_drills, &administrator,
                            config.members.empty() ? nullptr : &members},
                 trace,
                 [this](std::string_view event, std::uint32_t host, std::string_view fault) {
                     announcements.tell(event, host, 1, fault);
                 }},
          workload{setting, clients, administrator, faults,
                   [this](std::string_view step) { announcements.tell("step_done", 0, 1, step); }},
          announcements{config, faults, workload} {}

    const RunConfig& config;
    broker::Topics topics;
    Trace trace;
    Scheduler scheduler;
    VirtualNetwork network;  // only its link table is used; it carries no messages
    Recorder recorder;
    Setting setting;
    NoDisks no_disks;
    NoDrills no_drills;
    Observations observations;
    LiveHosts hosts;
    std::vector<LiveEvent> events;
    LiveStage stage;
    LiveTopics administrator;
    LiveCluster cluster;
    LiveProcesses processes;
    LiveMachines machines;
    LiveClients clients;
    LiveGroups groups;
    LiveGroupAdmin group_admin;
    LiveMembers members;
    FaultEngine faults;
    Workload workload;
    Announcements announcements;
};

}  // namespace brokersim
