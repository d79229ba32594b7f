// The event loop of a run, and the changes between its phases.
#include "sim/world/world.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "sim/engine/check_tripped.h"
#include "sim/engine/observer.h"
#include "sim/engine/work_text.h"
#include "sim/world/accounting.h"
#include "sim/world/disk_drain.h"
#include "sim/world/memory_rule.h"
#include "sim/world/settle_budget.h"
#include "sim/world/space_rule.h"
#include "sim/world/usual_events.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr Duration look_every{25'000'000};  // while settling and draining
// The number of events between two checks for a livelock.
constexpr std::uint64_t livelock_check_every = 1U << 17U;
constexpr std::uint64_t spill_check_every = 32;  // events

/// occasion_of() as a table by WorkKind. A switch would cost each event a mispredicted branch.
constexpr auto occasions = [] {
    std::array<const char*, work_kinds> all{};
    for (std::size_t kind = 0; kind < all.size(); ++kind) {
        all[kind] = occasion_of(static_cast<WorkKind>(kind));
    }
    return all;
}();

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
    : config_{config},
      topics_{config.topics, config.brokers, disks_of(config), config.movable},
      trace_{trace},
      switches_{config.reseeds, intervention.branch},
      watch_{intervention.watch},
      scheduler_{config.seed},
      network_{config.seed,    config.brokers,        clients_of(config),
               config.latency, config.client_latency, scheduler_},
      recorder_{config.run_id, topics_, clients_of(config)},
      setting_{{config_, phase_, trace_, scheduler_, network_}, topics_, recorder_},
      parts_{setting_, checks, *this},
      power_cuts_{setting_,         parts_.checks,          parts_.cluster,
                  parts_.processes, intervention.power_cut, intervention.disk_events},
      spiller_{intervention.spilling, parts_.cluster.hosts(), parts_.checks},
      metrics_{(config.warm_up + config.virtual_time) /
               static_cast<std::int64_t>(MetricsSampler::samples_max)} {
    recorder_.history().config.retention = deletes_records(config_);
    if (std::optional<Duration> const retention = shortest_offsets_retention(config_)) {
        recorder_.history().config.offsets_retention_ms = retention->nanoseconds() / 1'000'000;
    }
    if (config_.queue_capacity > 0) {
        network_.datagrams().limit_queues(config_.queue_capacity);
    }
}

// ---------------------------------------------------------------------------------------------
// The loop

void World::run() {
    TripOnCheck const installed;
    begin();
    while (phase_ != Phase::done) {
        if (watch_ != nullptr) {
            const Violations& violations = parts_.checks.violations();
            if (!violations.empty() && violations.list().front().event == scheduler_.events()) {
                watch_->on_first_violation(violations.list().front().id);
            }
            ended_by_watch_ = watch_->ends_run();
        }
        bool const is_check_due = scheduler_.events() >= next_check_;
        if (scheduler_.empty() || ended_by_watch_ || (is_check_due && has_too_many_events())) {
            cut_off_ = !scheduler_.empty() && cluster_events() <= expected_events();
            hung_ = !cut_off_;
            finish();
            break;
        }
        if (is_check_due) {
            spill_and_branch();
        }
        next_event();
        if (!parts_.processes.start_failure().empty() && phase_ != Phase::done) {
            finish();
        }
    }
    if (watch_ != nullptr) {
        watch_->on_end();
    }
    trace_.finish();
}

void World::begin() {
    if (trace_.observer() != nullptr) {
        trace_.observer()->begin(topics_, parts_.checks.truth());
    }
    for (const NodeStart& start : config_.starts) {
        scheduler_.push(Time{} + start.at, Work{WorkKind::node_start, start.broker - 1, 0, 0});
    }
    schedule(Phase::run, config_.warm_up);
    parts_.clients.begin();
}

std::uint64_t World::expected_events() const {
    return usual_events(setting_, parts_.cluster.hosts(), parts_.workload.turns());
}

bool World::has_too_many_events() const {
    return scheduler_.events() >= config_.max_events ||
           (scheduler_.events() % livelock_check_every == 0 &&
            is_livelocked(cluster_events(), expected_events()));
}

void World::reseed(std::uint64_t seed) {
    scheduler_.reseed_ties(seed);
    network_.reseed_latencies(seed);
}

void World::spill_and_branch() {
    std::uint64_t const events = scheduler_.events();
    if (events % spill_check_every == 0) {
        spiller_.spill_if_due();
        while (std::optional<std::uint64_t> const seed = switches_.take_reseed(scheduler_.now())) {
            reseed(*seed);
        }
    }
    if (std::optional<Branch> const branch = switches_.take_branch(events)) {
        reseed(branch->seed);
        parts_.faults.withdraw_random(branch->withdrawn);
    }
    static_assert(livelock_check_every % spill_check_every == 0);
    next_check_ = std::min({events - events % spill_check_every + spill_check_every,
                            config_.max_events, switches_.branch_event()});
}

[[gnu::always_inline]] inline void World::next_event() {
    Work const work = scheduler_.pop();
    Time const now = scheduler_.now();
    trace_.event(scheduler_.events(), now,
                 (static_cast<std::uint64_t>(work.kind) << 56U) |
                     (static_cast<std::uint64_t>(work.target) << 32U) | work.incarnation);
    parts_.checks.violations().at(scheduler_.events(), now,
                                  occasions[static_cast<std::size_t>(work.kind)]);
    if (watch_ != nullptr) {
        watch_->on_event(scheduler_.events(), now, work);
    }
    if (trace_.observer() != nullptr) {
        trace_.observer()->on_event(scheduler_.events(), now, work);
    }
    if (metrics_.due(now)) {
        metrics_.add(now, metrics_of(parts_.cluster.hosts()));
    }
    if (parts_.checks.enabled() && phase_ == Phase::run && parts_.progress.due()) {
        parts_.progress.look();
    }
    parts_.machines.count(work);
    handle(work);
    power_cuts_.after_event();
}

void World::handle(const Work& work) {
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
            parts_.machines.on_resume(parts_.cluster[work.target]);
            break;
        case WorkKind::backlog:
            parts_.machines.on_backlog(parts_.cluster[work.target]);
            break;
        case WorkKind::fault_fire:
            ++harness_events_;
            parts_.faults.on_fire(work.target);
            break;
        case WorkKind::fault_end:
            ++harness_events_;
            parts_.faults.on_end(work.target);
            break;
        case WorkKind::phase:
            on_phase_event(work);
            break;
    }
    if (network_.links().has_effective()) {
        for (std::uint32_t const element : network_.links().take_effective()) {
            parts_.faults.mark_effective(element);
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Phases

void World::enter(Phase phase, std::string_view name) {
    phase_ = phase;
    trace_.line([&] { return "-- " + std::string{name}; });
    if (trace_.observer() != nullptr) {
        trace_.observer()->on_phase(name);
    }
}

void World::schedule(Phase phase, Duration after) {
    scheduler_.push(scheduler_.now() + after,
                    Work{WorkKind::phase, 0, 0, static_cast<std::uint32_t>(phase)});
}

void World::look_again() {
    ++harness_events_;
    schedule(phase_, look_every);
}

void World::on_phase_event(const Work& work) {
    if (work.target == Workload::step_begins) {
        parts_.workload.start_step(work.payload);
        return;
    }
    if (work.target == Workload::step_produces) {
        parts_.workload.produce_next(work.payload);
        return;
    }
    auto const next = static_cast<Phase>(work.payload);
    if (next == Phase::run) {
        begin_run();
        return;
    }
    if (phase_ == Phase::run) {
        heal();
    }
    CHECK(phase_ == next);
    if (phase_ == Phase::settle) {
        if (parts_.settlement.check()) {
            begin_drain();
        } else {
            look_again();
        }
    } else if (phase_ == Phase::drain) {
        if (parts_.clients.drain().complete() || scheduler_.now() >= drain_deadline_) {
            finish();
        } else {
            look_again();
        }
    }
}

void World::begin_run() {
    for (const Host& host : parts_.cluster.hosts()) {
        if (host.up()) {
            // Consume the probe hits of the warm-up. No trigger is active yet, so they fire
            // nothing.
            parts_.announcements.poll_probes(host);
        }
    }
    enter(Phase::run, "run");
    schedule(Phase::settle, config_.virtual_time);
    parts_.faults.begin(scheduler_.now());
    parts_.workload.begin();
}

void World::heal() {
    enter(Phase::settle, "heal");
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

template <class Visit>
void World::for_each_replica(Visit visit) {
    for (const Host& host : parts_.cluster.hosts()) {
        for (const broker::PartitionInfo& info : topics_.partitions()) {
            const broker::Replica* const replica = host.serving(info.id);
            if (replica != nullptr && parts_.lives.exists(info.id)) {
                visit(host.number, *replica);
            }
        }
    }
}

void World::begin_drain() {
    enter(Phase::drain, "drain");
    if (!parts_.settlement.stuck() && !parts_.core.chosen()) {
        parts_.clients.set_calm_since(scheduler_.now());
    }
    for_each_replica([this](std::uint32_t node, const broker::Replica& replica) {
        const Host& host = parts_.cluster[node - 1];
        bool const is_excused = parts_.settlement.stuck() || !host.runs_freely(scheduler_.now()) ||
                                host.left_behind ||
                                parts_.standstill.is_excused(replica.partition());
        broker::Instant const clock = host.clock.at(scheduler_.now());
        AtPartition const at{node, parts_.checks.model()[replica.partition()], clock.monotonic};
        parts_.checks.publish(ReplicaSettled{
            {at, *host.node(), replica}, is_excused ? std::nullopt : std::optional{clock.wall}});
    });
    check_leaks();
    // Stop all other clients before the final read samples its end offsets. A consumer could
    // otherwise read past them, since retention may still move the high watermark. And in a stuck
    // cluster or an excused partition, producers still wait for responses: a message acknowledged
    // past the sampled end would look lost.
    parts_.clients.stop();
    // Every fetch brings at least one batch; a request may have to be repeated after a time-out.
    std::uint64_t batches = 0;
    Reader& drain = parts_.clients.drain();
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        batches += parts_.checks.model()[info.id].committed.last_index().value();
        if (parts_.standstill.is_excused(info.id)) {
            drain.leave_out(info.id.value());
        }
    }
    // The leader may have to read the batch back from its disk.
    Duration const read = slowest(config_, read_times(config_));
    Duration const round = network_.largest_latency() * 2 + read + Duration{20'000'000};
    drain_deadline_ = scheduler_.now() + harness_timeout(setting_) * 30 +
                      round * static_cast<std::int64_t>(batches);
    drain.begin();
    on_phase_event(Work{WorkKind::phase, 0, 0, static_cast<std::uint32_t>(Phase::drain)});
}

void World::check_leaks() {
    for (const Host& host : parts_.cluster.hosts()) {
        bool const settled = !parts_.settlement.stuck() && host.runs_freely(scheduler_.now());
        if (parts_.checks.enabled() && settled && !host.disk->faults().damage.any()) {
            check_space(host, parts_.checks.model(), setting_, parts_.checks.violations());
            check_memory(host, parts_.checks.model(), setting_, parts_.checks.violations());
            parts_.checks.publish(BrokerSettled{host.at(scheduler_.now())});
        }
    }
}

void World::finish() {
    bool const reached_drain = phase_ == Phase::drain;
    phase_ = Phase::done;
    parts_.clients.set_calm_since(std::nullopt);
    parts_.clients.stop();
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        if (reached_drain && parts_.checks.enabled() && parts_.standstill.is_excused(info.id) &&
            info.id.value() != config_.offsets_partition) {
            drain_from_disks(setting_, parts_.checks, parts_.cluster.hosts(), info.id);
        }
    }
    for_each_replica([this](std::uint32_t node, const broker::Replica& replica) {
        if (replica.partition().value() != config_.offsets_partition) {
            parts_.checks.on_end(node, replica, scheduler_.now());
        }
    });
    check_work(setting_, parts_.cluster.hosts(), parts_.checks);
    charge(parts_.checks.violations(), config_.tuning, budgets::events,
           {.count = cluster_events(), .units = expected_events()});
    // Hash the committed logs too, so that two runs cannot differ there and have the same trace
    // hash.
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        const InfoLog& committed = parts_.checks.model()[info.id].committed;
        const EntryInfo* const last = committed.at(committed.last_index());
        trace_.fold(committed.last_index().value());
        trace_.fold(last == nullptr ? 0 : last->chain);
    }
    enter(Phase::done, "done");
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
    outcome.excuses = parts_.standstill.excuses();
    outcome.excesses = parts_.checks.losses().excesses();
    outcome.start_failure = parts_.processes.start_failure();
    outcome.failed_starts = parts_.processes.failed_starts();
    outcome.recoveries = parts_.processes.recoveries();
    outcome.lives = lives_of(parts_.cluster.hosts());
    outcome.after_cut = power_cuts_.after_cut();
    outcome.metrics = summarize(metrics_, metrics_of(parts_.cluster.hosts()));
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
    return brokersim::imbalance(setting_, parts_.checks, parts_.clients);
}

}  // namespace brokersim
