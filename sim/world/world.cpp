// Heals the cluster, waits for it to settle, reads it to its end, and collects the result.
#include "sim/world/world.h"

#include "broker_core/base/hash.h"
#include "sim/observer.h"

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

World::World(const RunConfig& drawn, const Checks& checks, Trace& to, Intervention intervention)
    : EventLoop{drawn, clients_of(drawn), to, intervention.branch, intervention.watch},
      intervention_{std::move(intervention)},
      topics_{config.topics, config.brokers, disks_of(config), config.movable},
      recorder_{config.run_id, topics_, clients_of(config)},
      cluster_{Setting{context(), topics_, recorder_}, checks.invariants},
      metrics_{(config.warm_up + config.virtual_time) /
               static_cast<std::int64_t>(MetricsSampler::samples_max)} {
    recorder_.history().config.retention = deletes_records(config);
    if (std::optional<Duration> const retention = shortest_offsets_retention(config)) {
        recorder_.history().config.offsets_retention_ms = retention->nanoseconds() / 1'000'000;
    }
}

// ---------------------------------------------------------------------------------------------
// Events

World::Driven World::begin() {
    if (trace.observer() != nullptr) {
        trace.observer()->begin(topics_, oracle_.truth());
    }
    cluster_.clients.begin();
    return {
        oracle_.violations(),
        cluster_,
        {cluster_, cluster_, cluster_, cluster_.disks, cluster_.lives, cluster_.clients, network,
         scheduler, &cluster_.disks, this, &cluster_.lives, cluster_.clients.members()},
        recorder_.history()};
}

bool World::makes_progress() {
    spill_if_due();
    return scheduler.events() % livelock_check_every != 0 ||
           cluster_events() <= livelock_margin * expected_events();
}

void World::before_event() {
    if (metrics_.due(scheduler.now())) {
        metrics_.add(scheduler.now(), metrics_of(oracle_.hosts));
    }
    if (oracle_.enabled() && phase == Phase::run && progress_.due(scheduler.now())) {
        progress_.look();
    }
}

void World::after_event() {
    if (intervention_.power_cut != nullptr || intervention_.disk_events != nullptr) {
        watch_power();
    }
    if (!cluster_.start_failure().empty()) {
        end(End::complete);
    }
}

// ---------------------------------------------------------------------------------------------
// Phases

std::optional<Duration> World::advance() {
    if (phase == Phase::settle && settles()) {
        enter(Phase::drain);
        begin_final_read();
    }
    bool const is_over = phase == Phase::drain && (cluster_.clients.drain().complete() ||
                                                   scheduler.now() >= drain_deadline_);
    return is_over ? std::nullopt : std::optional{look_every};
}

void World::end_warm_up() {
    for (const Host& host : oracle_.hosts) {
        if (host.up()) {
            // Consume the probe hits of the warm-up. No trigger is active yet, so they fire
            // nothing.
            cluster_.triggers.look(host.index(), host.incarnation, host.node()->probes());
        }
    }
}

void World::heal() {
    cluster_.lives.notify_deletions();
    if (config.heal == HealMode::core) {
        core_.choose();
    }
    end_faults(core_.behind());
    core_.heal();
    for (Producer* const producer : cluster_.clients.producers()) {
        producer->end_pauses();
    }
    if (AdminClient* const admin = cluster_.clients.admin()) {
        admin->stop();
    }
    settlement_.begin();
}

bool World::settles() {
    auto const heal_all = [this] {
        core_.heal_all();
        settlement_.restart_deadline();
    };
    if (core_.lacks_quorum()) {
        heal_all();
    }
    cluster_.lives.repeat_requests();
    for (const Host& host : oracle_.hosts) {
        if (host.state == HostState::down) {
            // A graceful stop was under way when the faults ended, or the broker had refused to
            // start.
            cluster_.start(host.index());
        }
    }
    Settlement::State const state = settlement_.check();
    if (state == Settlement::State::needs_all_hosts) {
        heal_all();
    }
    return state == Settlement::State::over;
}

void World::begin_final_read() {
    if (!settlement_.stuck() && !core_.chosen()) {
        cluster_.clients.set_calm_since(scheduler.now());
    }
    settlement_.conclude();
    // Stop all other clients before the final read samples its end offsets. A consumer could
    // otherwise read past them, since retention may still move the high watermark. And in a stuck
    // cluster or an excused partition, producers still wait for responses: a message acknowledged
    // past the sampled end would look lost.
    cluster_.clients.stop();
    // Every fetch brings at least one batch; a request may have to be repeated after a time-out.
    std::uint64_t batches = 0;
    Reader& drain = cluster_.clients.drain();
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        batches += oracle_.model()[info.id].committed.last_index().value();
        if (settlement_.standstill.is_excused(info.id)) {
            drain.leave_out(info.id.value());
        }
    }
    // The leader may have to read the batch back from its disk.
    Duration const read = slowest(config, read_times(config));
    Duration const round = network.largest_latency() * 2 + read + Duration{20'000'000};
    drain_deadline_ = scheduler.now() + harness_timeout(oracle_) * 30 +
                      round * static_cast<std::int64_t>(batches);
    drain.begin();
}

void World::finish(End /*how*/, Phase reached) {
    bool const reached_drain = reached == Phase::drain;
    cluster_.clients.set_calm_since(std::nullopt);
    cluster_.clients.stop();
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        if (reached_drain && oracle_.enabled() && settlement_.standstill.is_excused(info.id) &&
            info.id.value() != config.offsets_partition) {
            oracle_.drain_from_disks(info.id);
        }
    }
    oracle_.on_end(cluster_events(), expected_events());
    // Hash the committed logs too, so that two runs cannot differ there and have the same trace
    // hash.
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        const InfoLog& committed = oracle_.model()[info.id].committed;
        const EntryInfo* const last = committed.at(committed.last_index());
        trace.fold(committed.last_index().value());
        trace.fold(last == nullptr ? 0 : last->chain);
    }
}

// ---------------------------------------------------------------------------------------------
// Outcome

Ending World::report(End how, RunResult& result) const {
    result.stuck = settlement_.stuck();
    std::ranges::remove_copy(settlement_.standstill.excuses(), std::back_inserter(result.excuses),
                             "");
    result.excesses = oracle_.losses().excesses();
    if (!cluster_.start_failure().empty()) {
        result.add_void(VoidReason::start_failed, cluster_.start_failure());
    }
    result.failed_starts = cluster_.failed_starts();
    result.recoveries = cluster_.recoveries();
    result.lives = lives_of(oracle_.hosts);
    result.after_cut = after_cut_;
    result.metrics = summarize(metrics_, metrics_of(oracle_.hosts));
    result.progress_windows = progress_.windows();
    return {
        .drained = cluster_.clients.drain().complete(),
        .hung = how != End::complete && (scheduler.empty() || cluster_events() > expected_events()),
        .all_excused = !result.excuses.empty() &&
                       result.excuses.size() == cluster_.lives.user_partitions().size(),
        .imbalance = [this, how] { return how == End::complete ? imbalance() : ""; }};
}

}  // namespace brokersim
