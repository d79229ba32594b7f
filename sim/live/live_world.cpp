// Wires the parts of a live run. Each turn of its loop plays the work that is due, then polls
// processes and clients.
#include "sim/live/live_world.h"

#include "faults/engine/reach.h"
#include "sim/clients/client_roster.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <thread>

namespace brokersim {
namespace {

constexpr Duration turn_max{2'000'000};  // the polling interval for clients and processes

bool is_next_message(const Work& work) {
    return work.kind == WorkKind::phase && work.target == Workload::step_produces;
}

}  // namespace

LiveWorld::LiveWorld(const LiveRound& played, Trace& to)
    : PhasedRun{played.adapted.config, clients_of(played.adapted.config), to},
      round{played},
      topics{config.topics, config.brokers, {}, true},
      recorder{config.run_id, topics, clients_of(config)},
      setting{context(), topics, recorder},
      observations{recorder, round.earlier},
      stage{round.build(setting, [this](std::uint32_t host) { hosts.on_arrival(host); })},
      hosts{setting, *stage.brokers, observations},
      cluster{setting, stage, hosts, observations, [this] { return clients.has_unanswered(); }},
      clients{setting, stage, observations, members},
      groups{setting, stage, observations},
      members{setting, stage.access, groups, round.earlier, observations} {
    connect({cluster, hosts, hosts, hosts, cluster, clients, network, scheduler, nullptr, nullptr,
             &cluster, config.members.empty() && !has_transactions(config) ? nullptr : &members},
            recorder.history());
    stage.brokers->during_commands([this] { turn_during_command(); });
}

bool LiveWorld::wait_for(Duration timeout, const std::function<bool()>& holds) {
    Time const until = scheduler.now() - in_commands_ + timeout;
    for (; !holds(); turn()) {
        if (scheduler.now() - in_commands_ >= until) {
            return false;
        }
    }
    return true;
}

void LiveWorld::wait_to_send() {
    while (scheduler.now() < stage.limit.next()) {
        turn();
    }
    stage.limit.count(real_time());
}

Time LiveWorld::real_time() const {
    using std::chrono::duration_cast, std::chrono::nanoseconds;
    return Time{duration_cast<nanoseconds>(std::chrono::steady_clock::now() - began_).count()};
}

void LiveWorld::turn() {
    play_until(real_time());
    hosts.look();
    poll_clients();
    if (conditions != nullptr) {
        conditions->look(0);
    }
    Duration const free = std::min(scheduler.next_time() - scheduler.now(), turn_max);
    if (stage.proxies != nullptr) {
        stage.proxies->work(free);
    } else {
        std::this_thread::sleep_for(std::chrono::nanoseconds{free.nanoseconds()});
    }
}

void LiveWorld::turn_during_command() {
    Time const now = real_time();
    // Postpone the schedule by the elapsed time plus a nanosecond, so that none of it is due now.
    Duration const passed = now - scheduler.now() + Duration{1};
    in_commands_ = in_commands_ + passed;
    scheduler.postpone(passed, [](const Work& work) { return !is_next_message(work); });
    faults.postpone(passed);
    while (scheduler.next_time() <= now) {
        Work const work = scheduler.pop();
        if (is_next_message(work)) {
            play_step(work);
        } else {  // defer other work, which the last message of a workload step has just triggered
            scheduler.push(now + Duration{1}, work);
        }
    }
    play_until(now);
    poll_clients();
    std::this_thread::sleep_for(std::chrono::nanoseconds{turn_max.nanoseconds()});
}

void LiveWorld::play_until(Time now) {
    if (round.interrupted()) {
        fail_with(ExitCode::interrupted, "interrupted");
    }
    while (scheduler.next_time() <= now) {
        Work const work = scheduler.pop();
        trace.event(0, scheduler.now(), 0);  // sets the timestamp of the next lines
        if (work.kind == WorkKind::fault_fire || work.kind == WorkKind::fault_end) {
            play_fault(work);
        } else if (work.kind == WorkKind::node_start) {
            hosts.start(work.target);
        } else {
            play_step(work);
        }
    }
    scheduler.pass_to(now);
    trace.event(0, scheduler.now(), 0);
}

void LiveWorld::play_fault(const Work& work) {
    const ElementState& state = faults.elements()[work.target];
    bool const was_active = state.active;
    bool const was_scheduled = state.fate == ElementFate::scheduled;
    play_script(work);
    bool const begins =
        was_scheduled && (state.fate == ElementFate::fired || state.fate == ElementFate::effective);
    if (begins || (was_active && state.done)) {
        trace.line([&] {
            return fmt::format("fault {} ({}) {}", state.element.id, name_of(state.element.kind),
                               begins ? "begins" : "ends");
        });
    }
}

void LiveWorld::play_step(const Work& work) {
    SendLimit& limit = stage.limit;
    if (scheduler.now() < limit.next()) {
        scheduler.push(limit.next(), work);
        return;
    }
    play_script(work);  // sends one message, also at the start of a step
    limit.count(real_time());
}

void LiveWorld::poll_clients() {
    cluster.look();
    if (stage.proxies == nullptr) {
        note_paused_replicas();
    }
    clients.work();
    members.work();
    groups.look();
    credit_links();
    observations.take_events();
}

// On a cluster without proxies, marks a pause as effective if a message to a partition of the
// paused broker is unanswered. The bytes that reach a broker cannot be seen there, but a message
// goes to all replicas of its partition.
void LiveWorld::note_paused_replicas() {
    auto const is_paused = [](const LiveHost& host) { return !host.pauses.empty(); };
    if (std::ranges::none_of(hosts.all(), is_paused)) {
        return;
    }
    for (std::uint32_t partition = 0; partition < cluster.partitions(); ++partition) {
        if (clients.awaits(partition)) {
            for (std::uint32_t const replica : cluster.voters_of(partition)) {
                hosts.on_arrival(replica);
            }
        }
    }
}

}  // namespace brokersim
