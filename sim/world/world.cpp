// Routes the events of brokers and clients, and checks the cluster when a phase changes.
#include "sim/world/world.h"

#include "broker_core/base/hash.h"
#include "sim/observer.h"
#include "sim/world/accounting.h"

namespace brokersim {
namespace {

constexpr Duration look_every{25'000'000};  // while settling and draining
// The number of events between two checks for a livelock.
constexpr std::uint64_t livelock_check_every = 1U << 17U;
// A generous factor, so that a burst of events early in a run is not taken for a livelock.
constexpr std::uint64_t livelock_margin = 4;

/// The disks that the cluster is formed with.
std::vector<broker::DiskUuid> disks_of(const RunConfig& config) {
    std::vector<broker::DiskUuid> disks;
    for (std::uint32_t broker = 1; broker <= config.brokers; ++broker) {
        disks.emplace_back(broker::fold64(config.run_id, broker));
    }
    return disks;
}

}  // namespace

World::World(const RunConfig& config, const Checks& checks, Trace& trace,
             const Intervention& intervention)
    : EventLoop{config, clients_of(config), trace, intervention.branch, intervention.watch},
      topics_{config.topics, config.brokers, disks_of(config), config.movable},
      recorder_{config.run_id, topics_, clients_of(config)},
      setting_{context(), topics_, recorder_},
      parts_{setting_, checks, *this},
      power_cuts_{setting_,         parts_.oracle,          parts_.cluster,
                  parts_.processes, intervention.power_cut, intervention.disk_events},
      spiller_{intervention.spilling, parts_.oracle},
      metrics_{(config.warm_up + config.virtual_time) /
               static_cast<std::int64_t>(MetricsSampler::samples_max)} {
    recorder_.history().config.retention = deletes_records(config_);
    if (std::optional<Duration> const retention = shortest_offsets_retention(config_)) {
        recorder_.history().config.offsets_retention_ms = retention->nanoseconds() / 1'000'000;
    }
}

// ---------------------------------------------------------------------------------------------
// Events

World::Driven World::begin() {
    if (trace_.observer() != nullptr) {
        trace_.observer()->begin(topics_, parts_.oracle.truth());
    }
    parts_.clients.begin();
    return {parts_.oracle.violations(), parts_.machines, parts_.faults, parts_.workload};
}

std::uint64_t World::expected_events() const {
    return parts_.oracle.usual_events(parts_.workload.turns());
}

bool World::makes_progress() {
    spiller_.spill_if_due();
    return scheduler_.events() % livelock_check_every != 0 ||
           cluster_events() <= livelock_margin * expected_events();
}

void World::before_event() {
    if (metrics_.due(scheduler_.now())) {
        metrics_.add(scheduler_.now(), metrics_of(parts_.hosts));
    }
    if (parts_.oracle.enabled() && phase() == Phase::run && parts_.progress.due(scheduler_.now())) {
        parts_.progress.look();
    }
}

void World::after_event() {
    power_cuts_.after_event();
    if (!parts_.processes.start_failure().empty()) {
        end(End::complete);
    }
}

void World::deliver(const Work& work) {
    switch (work.kind) {
        case WorkKind::node_start:
            parts_.processes.start(work.target);
            break;
        case WorkKind::node_timer:
            parts_.delivery.on_timer(work);
            break;
        case WorkKind::disk_done:
            parts_.delivery.on_disk_done(work);
            break;
        case WorkKind::datagram:
            parts_.delivery.on_datagram(work);
            break;
        case WorkKind::request:
            parts_.delivery.on_request(work);
            break;
        case WorkKind::unread:
            parts_.delivery.on_unread(work);
            break;
        case WorkKind::room:
            parts_.delivery.on_room(work);
            break;
        case WorkKind::response:
            parts_.clients.on_response(work);
            break;
        case WorkKind::connected:
            parts_.delivery.on_connected(work);
            break;
        case WorkKind::refused:
        case WorkKind::closed_client:
            parts_.clients.on_closed(work.target);
            break;
        case WorkKind::closed_node:
            parts_.delivery.on_closed(work);
            break;
        case WorkKind::client_timer:
            parts_.clients.on_timer(work.target);
            break;
        case WorkKind::resume:
        case WorkKind::backlog:
        case WorkKind::fault_fire:
        case WorkKind::fault_end:
        case WorkKind::phase:
            break;  // the loop handles these
    }
}

// ---------------------------------------------------------------------------------------------
// Phases

std::optional<Duration> World::advance() {
    if (phase() == Phase::settle && settles()) {
        begin_drain();
        begin_final_read();
    }
    bool const is_over = phase() == Phase::drain &&
                         (parts_.clients.drain().complete() || scheduler_.now() >= drain_deadline_);
    return is_over ? std::nullopt : std::optional{look_every};
}

void World::end_warm_up() {
    for (const Host& host : parts_.hosts) {
        if (host.up()) {
            // Consume the probe hits of the warm-up. No trigger is active yet, so they fire
            // nothing.
            parts_.announcements.look(host.index(), host.incarnation, host.node()->probes());
        }
    }
}

void World::heal() {
    parts_.lives.notify_deletions();
    if (config_.heal == HealMode::core) {
        parts_.core.choose();
    }
    parts_.faults.end(parts_.core.behind());
    network_.lift_all();
    parts_.core.heal();
    for (Producer* const producer : parts_.clients.producers()) {
        producer->end_pauses();
    }
    if (AdminClient* const admin = parts_.clients.admin()) {
        admin->stop();
    }
    parts_.settlement.begin();
}

bool World::settles() {
    auto const heal_all = [this] {
        parts_.core.heal_all();
        parts_.settlement.restart_deadline();
    };
    if (parts_.core.lacks_quorum()) {
        heal_all();
    }
    parts_.lives.repeat_requests();
    for (const Host& host : parts_.hosts) {
        if (host.state == HostState::down) {
            // A graceful stop was under way when the faults ended, or the broker had refused to
            // start.
            parts_.processes.start(host.index());
        }
    }
    Settlement::State const state = parts_.settlement.check();
    if (state == Settlement::State::needs_all_hosts) {
        heal_all();
    }
    return state == Settlement::State::over;
}

void World::begin_final_read() {
    if (!parts_.settlement.stuck() && !parts_.core.chosen()) {
        parts_.clients.set_calm_since(scheduler_.now());
    }
    parts_.settlement.conclude();
    // Stop all other clients before the final read samples its end offsets. A consumer could
    // otherwise read past them, since retention may still move the high watermark. And in a stuck
    // cluster or an excused partition, producers still wait for responses: a message acknowledged
    // past the sampled end would look lost.
    parts_.clients.stop();
    // Every fetch brings at least one batch; a request may have to be repeated after a time-out.
    std::uint64_t batches = 0;
    Reader& drain = parts_.clients.drain();
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        batches += parts_.oracle.model()[info.id].committed.last_index().value();
        if (parts_.settlement.standstill.is_excused(info.id)) {
            drain.leave_out(info.id.value());
        }
    }
    // The leader may have to read the batch back from its disk.
    Duration const read = slowest(config_, read_times(config_));
    Duration const round = network_.largest_latency() * 2 + read + Duration{20'000'000};
    drain_deadline_ = scheduler_.now() + harness_timeout(setting_) * 30 +
                      round * static_cast<std::int64_t>(batches);
    drain.begin();
}

void World::finish(End how, Phase reached) {
    ended_by_watch_ = how == End::by_watch;
    cut_off_ = how != End::complete && !scheduler_.empty() && cluster_events() <= expected_events();
    hung_ = how != End::complete && !cut_off_;
    bool const reached_drain = reached == Phase::drain;
    parts_.clients.set_calm_since(std::nullopt);
    parts_.clients.stop();
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        if (reached_drain && parts_.oracle.enabled() &&
            parts_.settlement.standstill.is_excused(info.id) &&
            info.id.value() != config_.offsets_partition) {
            parts_.oracle.drain_from_disks(info.id);
        }
    }
    parts_.oracle.on_end(cluster_events(), expected_events());
    // Hash the committed logs too, so that two runs cannot differ there and have the same trace
    // hash.
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        const InfoLog& committed = parts_.oracle.model()[info.id].committed;
        const EntryInfo* const last = committed.at(committed.last_index());
        trace_.fold(committed.last_index().value());
        trace_.fold(last == nullptr ? 0 : last->chain);
    }
}

// ---------------------------------------------------------------------------------------------
// Outcome

RunOutcome World::outcome() const {
    RunOutcome outcome;
    outcome.events = scheduler_.events();
    outcome.trace_hash = trace_.hash();
    outcome.ended_at = scheduler_.now();
    outcome.hung = hung_;
    outcome.cut_off = cut_off_;
    outcome.ended_by_watch = ended_by_watch_;
    outcome.stuck = parts_.settlement.stuck();
    outcome.drained = parts_.clients.drain().complete();
    outcome.excuses = parts_.settlement.standstill.excuses();
    outcome.excesses = parts_.oracle.losses().excesses();
    outcome.start_failure = parts_.processes.start_failure();
    outcome.failed_starts = parts_.processes.failed_starts();
    outcome.recoveries = parts_.processes.recoveries();
    outcome.lives = lives_of(parts_.hosts);
    outcome.after_cut = power_cuts_.after_cut();
    outcome.metrics = summarize(metrics_, metrics_of(parts_.hosts));
    outcome.asked = parts_.workload.asked();
    outcome.unstarted_steps = parts_.workload.unstarted();
    outcome.never_sent = parts_.workload.left_over();
    for (const Producer* const producer : parts_.clients.producers()) {
        outcome.never_sent += producer->counts().never_sent;
        outcome.failed += producer->counts().failed;
        outcome.too_large += producer->counts().too_large;
        outcome.retries += producer->counts().retries;
    }
    outcome.progress_windows = parts_.progress.windows();
    outcome.partitions = parts_.lives.user_partitions().size();
    return outcome;
}

std::string World::imbalance() const {
    return brokersim::imbalance(parts_.oracle, parts_.clients);
}

}  // namespace brokersim
