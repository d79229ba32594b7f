// Samples hosts, links and logs, and says how long each kind of progress may take.
#include "sim/oracle/progress.h"

#include "broker_core/base/hash.h"

#include <algorithm>

namespace brokersim {
namespace {

// L6 tries every subset of the hosts as a quorum, so it skips larger clusters.
constexpr std::size_t quorum_hosts_max = 10;

/// A write, a sync and a read on the slowest disk. The configured maximum of an exponential
/// distribution is far above almost every draw, so eight times the mean stands for it.
Duration usual_disk_time(const RunConfig& config) {
    auto const usual = [&](const Distribution& operation) {
        bool const has_tail = operation.kind() == Distribution::Kind::exponential;
        return slowest(
            config, Distribution::fixed(has_tail ? std::min(operation.low() * 8, operation.high())
                                                 : operation.largest()));
    };
    return usual(config.disk_write) + usual(config.disk_sync) + usual(read_times(config));
}

/// How long a healthy quorum may take to commit one entry. delay: the latency that faults add to
/// each message.
Duration window_of(const Setting& setting, Duration delay = {}) {
    // Allow ten elections, more if collecting votes takes long compared with the election jitter,
    // so that one almost certainly succeeds. Then allow 32 round trips over the slowest link and
    // disk.
    const broker::Tuning& tuning = setting.config.tuning;
    Duration const link = setting.network.largest_latency() + delay;
    Duration const disk = usual_disk_time(setting.config);
    std::int64_t const collisions = std::min<std::int64_t>(
        1 + (link * 4 + disk).nanoseconds() * 2 / tuning.raft.election_jitter.nanoseconds(), 1'000);
    return (tuning.raft.election_timeout + tuning.raft.election_jitter) * 10 * collisions +
           (link * 2 + disk + tuning.wal.group_window) * 32;
}

Duration extension_by(const Setting& setting, Duration delay) {
    return delay == Duration{} ? delay : window_of(setting, delay) - window_of(setting);
}

/// A generous bound on the reserve space that the entries after `index` need: each of them may
/// begin a new segment, and the last segment has spare room.
std::uint64_t reserve_needed_after(const broker::raft::Log& log, LogIndex index) {
    std::uint64_t bytes = 0;
    for (LogIndex at = std::max(index, log.start()).next(); at <= log.last_index(); ++at) {
        bytes += 2 * log.at(at).size_bytes() + 2048;
    }
    return bytes == 0 ? 0 : bytes + 64 * 1024;
}

/// The same for the copy that a follower must keep of the entries that its leader contradicts.
std::uint64_t reserve_needed_for_copy(const broker::raft::Log& own,
                                      const broker::raft::Log& leader) {
    LogIndex agreed = own.start();
    while (agreed < own.last_index() &&
           leader.may_match(agreed.next(), own.term_at(agreed.next()))) {
        ++agreed;
    }
    return reserve_needed_after(own, agreed);
}

/// A number that changes whenever the replica stores entries or sends snapshot chunks.
std::uint64_t progress_of(const broker::Replica& replica) {
    std::uint64_t progress = replica.wal().progress().stored().value();
    if (const auto* const leader = std::get_if<broker::raft::Leader>(&replica.raft().role())) {
        for (const broker::raft::Peer& peer : leader->peers()) {
            progress += peer.progress.chunk_offset();
        }
    }
    return progress;
}

/// Whether a quorum could store the leader's uncommitted entries, if need be in its reserves.
bool could_commit(const Oracle& oracle, const Host& leader, PartitionId partition) {
    const broker::raft::Raft& raft = leader.serving(partition)->raft();
    std::uint64_t const needed = reserve_needed_after(raft.log(), raft.commit());
    auto const could_store = [&](const broker::Member& voter) {
        const Host& host = oracle.host_of(voter);
        const broker::Replica* const own = host.serving(partition);
        if (own == nullptr || !host.is(voter)) {
            return false;
        }
        LogIndex const stored = own->wal().progress().stored();
        std::uint64_t const copy = reserve_needed_for_copy(own->raft().log(), raft.log());
        bool const has_space =
            !own->wal().is_short_of_space() && (copy == 0 || has_room(*host.disk, copy));
        return own->raft().commit() >= raft.commit() && stored >= raft.commit() &&
               (has_space || host.disk->spare_reserve_bytes() >=
                                 needed + copy + reserve_needed_after(own->raft().log(), stored));
    };
    return could_store(leader.member()) && has_quorum(raft.configuration(), could_store);
}

/// Whether the replica needs none of its records, and its disk has the space to drop them.
bool could_empty_log(const Oracle& oracle, const Host& host, const broker::Replica& replica) {
    // The broker needs space for the entries that it has not stored yet, and then for a snapshot
    // file and the smallest segment.
    const broker::raft::Log& log = replica.raft().log();
    std::uint64_t needed = 2 * log.snapshot_bytes().size() + 16 * 1024 +
                           reserve_needed_after(log, replica.wal().progress().stored());
    bool needs_no_records = oracle.model()[replica.partition()].has_ended || replica.deleted();
    for (const Host& other : oracle.hosts) {
        if (const broker::Replica* const leader = other.leading(replica.partition())) {
            const broker::raft::Raft& raft = leader->raft();
            needed += reserve_needed_for_copy(log, raft.log());
            // If the leader's snapshot has replaced all records, the follower can install it.
            needs_no_records =
                needs_no_records ||
                (raft.configuration().contains(host.member()) && raft.log().start() != LogIndex{} &&
                 raft.anchor() == raft.log().last_index() &&
                 leader->offsets().end_of(raft.log().start()) == leader->offsets().log_end());
        }
    }
    return needs_no_records &&
           (has_room(*host.disk, needed) || host.disk->spare_reserve_bytes() >= needed);
}

}  // namespace

ProgressRules::ProgressRules(Oracle& oracle)
    : oracle_{oracle},
      round_{oracle.network.largest_latency() * 2 + usual_disk_time(oracle.config) +
             oracle.config.tuning.wal.group_window},
      window_{window_of(oracle)},
      watch_{oracle.config.brokers, oracle.topics.partitions().size(), window_},
      replicas_{oracle.topics},
      shutdowns_(oracle.config.brokers),
      refusals_(oracle.config.brokers) {
    auto const can_fill = [](const DiskOfBroker& disk) { return disk.capacity > 0; };
    if (oracle.config.tuning.wal.preallocate &&
        std::ranges::any_of(oracle.config.disks, can_fill)) {
        full_disks_.resize(oracle.topics.partitions().size());
    }
}

void ProgressRules::look() {
    Time const now = oracle_.now();
    watch_.begin_look(now);
    for (const Host& host : oracle_.hosts) {
        look_at_host(host);
    }
    if (!full_disks_.empty()) {
        bool is_calm = !watch_.is_lossy(now);
        for (const Host& host : oracle_.hosts) {
            is_calm = is_calm && host.is_free_of_faults(now);
            for (std::uint32_t other = 0; other < host.index(); ++other) {
                is_calm = is_calm && watch_.exchange(host.index(), other, now);
            }
        }
        for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
            check_full_disks(info.id, is_calm);
        }
    }
    for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
        if (oracle_.life(info.id).exists) {
            for (const Host& host : oracle_.hosts) {
                check_stall(host, info.id);
            }
            check_catch_up(info.id);
            check_commits(info.id);
        }
    }
}

void ProgressRules::look_at_host(const Host& host) {
    Time const now = oracle_.now();
    if (host.running.stopping) {
        check_shutdown(host);
    }
    // A disk with room for segments may still have none for a large entry.
    std::uint64_t const refusals = trouble_of(*host.disk).refusals;
    bool const has_refused = std::exchange(refusals_[host.index()], refusals) != refusals;
    watch_.look_at_host(host.index(), oracle_.is_healthy(host) && !has_refused, host.incarnation,
                        now);
    // The largest delay at which a link still counts as working: heartbeats must arrive within the
    // election timeout, even if a punctual one is followed by a late one.
    const broker::RaftTuning& raft = oracle_.config.tuning.raft;
    Duration const delay_max = (raft.election_timeout - raft.heartbeat) / 4;
    for (std::uint32_t other = 0; other < oracle_.config.brokers; ++other) {
        LinkState const state = oracle_.network.state_of(host.index(), other, delay_max);
        watch_.look_at_link(host.index(), other, state, now);
        Duration const delay = oracle_.network.delay_of(host.index(), other);
        if (delay > Duration{} && state != LinkState::fails && other != host.index()) {
            watch_.look_at_delay(host.index(), other, delay, extension_by(oracle_, delay), now);
        }
    }
}

void ProgressRules::report(std::string_view id, std::uint32_t node, PartitionId partition,
                           std::string text) {
    Violations& violations = oracle_.violations();
    std::size_t const earlier = violations.list().size();
    violations.add(id, node, [&] { return text; });
    violations.add_exhibits(earlier, [&](const auto&) { return oracle_.replica_table(partition); });
}

// L11. A broker that waits out its grace period exits without its clean-shutdown mark, and loses no
// record by that, so no other rule notices. Faults of its disk and links excuse nothing.
void ProgressRules::check_shutdown(const Host& host) {
    Time const now = oracle_.now();
    // Allow a quarter more than each timeout, since the broker's clock may drift. Allow several
    // samples more, since a fault may begin and end between two of them.
    auto const allowing = [this](Duration timer) { return timer + timer / 4 + window_ / 8; };
    constexpr Duration retry_on_full_disk{500'000'000};  // longer than the broker's retry interval
    ShutdownWatch::Windows const windows{
        .stop = allowing(oracle_.config.tuning.broker.shutdown_grace),
        .handover = allowing(oracle_.config.tuning.raft.transfer_timeout),
        .idle_disk = allowing(retry_on_full_disk)};
    auto const has_open_batches = [&](const broker::PartitionInfo& info) {
        const broker::Replica* const own = host.serving(info.id);
        return own != nullptr && (own->has_waiters() || own->wal().writer().has_open_group());
    };
    ShutdownWatch::View const view{
        .incarnation = host.incarnation,
        .state = host.node()->state(),
        .is_delayed = host.is_delayed(now) || now < host.running.busy_until,
        .disk_ops = host.disk->operations().submitted(),
        .is_disk_busy = !host.disk->operations().none_in_flight(),
        .has_open_batches = std::ranges::any_of(oracle_.topics.partitions(), has_open_batches)};
    oracle_.violations().checked(Rule::l11, view.is_delayed ? 0 : 1);
    using enum ShutdownWatch::Overdue;
    ShutdownWatch::Overdue const overdue = shutdowns_[host.index()].look(view, windows, now);
    if (overdue == idle_disk) {
        oracle_.report("L11.idle", host.number, "is stopping, and has waited for {} for {}",
                       view.state <= broker::NodeState::draining ? "requests that wait for nothing"
                                                                 : "its idle disk",
                       windows.idle_disk);
    } else if (overdue == handover) {
        oracle_.report("L11.handover", host.number,
                       "is stopping, and has waited for a successor for {}", windows.handover);
    } else if (overdue == stop) {
        oracle_.report("L11.grace", host.number, "is stopping, and has not exited for {}",
                       windows.stop);
    }
}

// L7. Heartbeats need no disk, so a leader that stores nothing could keep a healthy majority from
// electing another one. The rule applies while a quorum of healthy, connected voters has stored the
// entry that the leader's disk lacks. If their disks have stalled too, no leader could do better.
void ProgressRules::check_stall(const Host& leader, PartitionId partition) {
    StallWatch& stall = replicas_.at(leader.number, partition).stall;
    const broker::Replica* const replica = leader.leading(partition);
    if (replica == nullptr) {
        stall = {};
        return;
    }
    Time const now = oracle_.now();
    const broker::raft::Raft& raft = replica->raft();
    LogIndex const waiting = raft.stable().next();
    const EntryInfo* const entry = oracle_.model()[partition].log_of(leader.number).at(waiting);
    auto const stores_it = [&](const broker::Member& voter) {
        const Host& host = oracle_.host_of(voter);
        return &host != &leader && host.is(voter) && watch_.works(host.index(), now) &&
               watch_.exchange(leader.index(), host.index(), now) &&
               oracle_.truth().stored_log(host.number, partition).holds(waiting, entry->chain);
    };
    // runs_freely() is tested last, because it visits all replicas.
    bool const should_leave =
        entry != nullptr && has_quorum(raft.configuration(), stores_it) && leader.runs_freely(now);
    stall.look(raft.term(), raft.stable(), should_leave, now);
    if (!should_leave) {
        return;
    }
    oracle_.violations().checked(Rule::l7);
    std::uint32_t replicas = 0;
    for (const Host& other : oracle_.hosts) {
        replicas |= other.serving(partition) != nullptr ? 1U << other.index() : 0U;
    }
    // A leader measures its stall in heartbeats, each of which may be a little late; then one
    // transfer may fail. That spans at least eight samples, since a host or link may fail briefly
    // between two of them. Add the link delays of four round trips, and double the sum on a lossy
    // network, as L6 does.
    const broker::Tuning& tuning = oracle_.config.tuning;
    Duration const patience = tuning.wal.group_window + tuning.raft.stall_timeout;
    Duration const usual =
        std::max(patience + patience / 8 + tuning.raft.heartbeat * 4 +
                     tuning.raft.transfer_timeout + oracle_.network.largest_latency() * 8,
                 window_ / 8);
    Duration const window =
        (usual + watch_.delay_among(replicas, now) * 8) * (watch_.is_lossy(now) ? 2 : 1);
    if (stall.stalled.lasted(window, now)) {
        report("L7", leader.number, partition,
               fmt::format("n{} has led {} for {} although its own disk stores nothing after index "
                           "{}, which a quorum of the others does",
                           leader.number, oracle_.name_of(partition), window, raft.stable()));
    }
}

// L9. While leader and follower are healthy and connected, a follower that lacks committed entries
// must store further ones. Its window allows for two transfers of the leader's snapshot: a leader
// that compacts faster than it sends would never have a second copy of anything new.
void ProgressRules::check_catch_up(PartitionId partition) {
    Time const now = oracle_.now();
    auto const leads = [=](const Host& host) { return host.leading(partition) != nullptr; };
    auto const leader = std::ranges::find_if(oracle_.hosts, leads);
    // Of two leaders, the deposed one may not have noticed yet.
    bool const has_leader = leader != oracle_.hosts.end() &&
                            std::none_of(leader + 1, oracle_.hosts.end(), leads) &&
                            watch_.works(leader->index(), now) &&
                            leader->serving(partition)->watermark_known() && !watch_.is_lossy(now);
    const InfoLog& committed = oracle_.model()[partition].committed;
    for (const Host& host : oracle_.hosts) {
        Lag& lag = replicas_.at(host.number, partition).lag;
        const FoldedLog& disk = oracle_.truth().stored_log(host.number, partition);
        if (!has_leader || disk.last_index() >= committed.last_index() || &host == &*leader ||
            host.serving(partition) == nullptr ||
            !broker::raft::is_among(leader->serving(partition)->raft().configuration().voters,
                                    host.member()) ||
            !watch_.works(host.index(), now) ||
            !watch_.exchange(leader->index(), host.index(), now)) {
            lag = {};
            continue;
        }
        const broker::raft::Raft& leading = leader->serving(partition)->raft();
        LogIndex const lacks = first_disagreement(committed.last_index(), [&](LogIndex index) {
            return disk.holds(index, committed[index].chain);
        });
        if (std::tuple const state{lacks, leading.term(), host.incarnation}; state != lag.state) {
            lag = {now, state};
        }
        lag.delay = std::max(lag.delay, oracle_.network.delay_of(leader->index(), host.index()));
        // The follower may write all that it has received in one go. At worst each entry needs the
        // five operations of a new segment.
        LogIndex const received = host.serving(partition)->raft().log().last_index();
        lag.unstored = std::max(lag.unstored, received - std::min(received, lacks));
        // Each message may be lost in a short link queue, which costs a heartbeat interval.
        const broker::RaftTuning& tuning = oracle_.config.tuning.raft;
        auto const rounds = static_cast<std::int64_t>(
            2 * leading.log().snapshot_bytes().size() / tuning.snapshot_chunk + 32);
        oracle_.violations().checked(Rule::l9);
        if (now - lag.since > window_ + (round_ + lag.delay * 2 + tuning.heartbeat) * rounds +
                                  round_ * static_cast<std::int64_t>(5 * lag.unstored)) {
            report("L9", host.number, partition,
                   fmt::format("n{} follows n{} in {} and has stored nothing for {}, though both "
                               "worked all the time; its log ends at {}, the committed one at {}",
                               host.number, leader->number, oracle_.name_of(partition),
                               now - lag.since, disk.last_index(), committed.last_index()));
        }
    }
}

// L8. The heal phase removes the capacity limit, so no later rule would notice these cases.
// L8.blocked and L8.full apply once a whole window has passed without another fault and without a
// change to any log of the partition. Only a committed entry deletes records.
void ProgressRules::check_full_disks(PartitionId partition, bool is_calm) {
    std::uint64_t state = 0;
    bool is_short = false;
    for (const Host& host : oracle_.hosts) {
        if (std::optional<ReserveMisuse> const misuse = host.disk->files().space().misuse()) {
            oracle_.report("L8.reserve", host.number, "{}",
                           misuse == ReserveMisuse::withheld
                               ? "refused an essential file space that its reserve held"
                               : "gave records space that belongs to its reserve");
        }
        if (const broker::Replica* const replica = host.serving(partition)) {
            is_short = is_short || replica->wal().is_short_of_space();
            state = broker::fold64(state, progress_of(*replica));
        }
        // Any change of the disk's usage counts as progress, since another partition may have freed
        // the space that this partition needs.
        state = broker::fold64(state, host.disk->files().contents().allocated_bytes());
        state = broker::fold64(state, host.incarnation);
    }
    // A leader compacts an idle log after 16 election timeouts, and only then sends the snapshot
    // that frees a follower. A log retries allocating a segment ten times a second, halving the
    // size each time.
    Duration const window =
        window_ + oracle_.config.tuning.raft.election_timeout * 16 + Duration{2'000'000'000};
    FullDisks& seen = full_disks_[partition.value()];
    bool const is_unchanged = std::exchange(seen.state, state) == state;
    seen.unchanged.look(is_calm && is_short && is_unchanged, oracle_.now());
    if (!seen.unchanged.lasted(window, oracle_.now())) {
        return;
    }
    seen.unchanged = {};
    oracle_.violations().checked(Rule::l8);
    for (const Host& host : oracle_.hosts) {
        const broker::Replica* const replica = host.serving(partition);
        if (replica == nullptr) {
            continue;
        }
        std::uint64_t const entries =
            replica->raft().log().last_index().value() - replica->raft().commit().value();
        if (replica->leads() && !oracle_.model()[partition].has_ended && entries > 0 &&
            could_commit(oracle_, host, partition)) {
            oracle_.report("L8.blocked", host.number,
                           "has not committed {} entries of {} for {}, although the reserves of "
                           "the full disks could hold them",
                           entries, oracle_.name_of(partition), window);
        }
        if (replica->wal().is_short_of_space() && could_empty_log(oracle_, host, *replica)) {
            oracle_.report("L8.full", host.number,
                           "has had no space for {} for {}, although all its records are deleted",
                           oracle_.name_of(partition), window);
        }
    }
}

// L6: progress_watch.h defines it.
void ProgressRules::check_commits(PartitionId id) {
    Time const now = oracle_.now();
    std::uint32_t const partition = id.value();
    if (std::exchange(oracle_.life(id).is_disturbed, false)) {
        watch_.disturb(partition);
    }
    watch_.look_at_partition(partition, view_of(id), now);
    if (oracle_.hosts.size() > quorum_hosts_max) {
        return;
    }
    if (watch_.waits(partition, now)) {  // only a partition without progress can violate L6
        Configurations const of_cluster = oracle_.configurations_of(id);
        for (std::uint32_t set = 1; set < 1U << oracle_.hosts.size(); ++set) {
            if (!is_quorum(id, set, of_cluster)) {
                watch_.note_no_quorum(partition, set);
            }
        }
    }
    bool const counts = watch_.counts(partition, now);
    std::optional<Duration> const more =
        counts || watch_.is_stuck(partition, now) ? healthy_quorum_extension(id) : std::nullopt;
    oracle_.violations().checked(Rule::l6, more ? 1 : 0);
    if (counts) {
        watch_.count(partition, more.has_value(), now);
    }
    if (more && watch_.is_stuck(partition, now, *more)) {
        report("L6", 0, id,
               fmt::format(
                   "{}: a healthy quorum of its voters has committed nothing after index {} for {}",
                   oracle_.name_of(id), oracle_.model()[id].committed.last_index(),
                   watch_.window(now, *more)));
    }
}

bool ProgressRules::is_quorum(PartitionId partition, std::uint32_t set,
                              const Configurations& of_cluster) const {
    auto const takes_part = [&](const broker::Member& member) {
        const Host& host = oracle_.host_of(member);
        return ((set >> host.index()) & 1U) != 0 && host.is(member) &&
               host.replica(partition) != nullptr;
    };
    auto const is_enough_in = [&](const Configuration* configuration) {
        return has_quorum(*configuration, takes_part) &&
               std::ranges::count_if(configuration->voters, takes_part) >=
                   oracle_.topics.topic_of(partition).min_insync_replicas;
    };
    if (!std::ranges::all_of(of_cluster, is_enough_in)) {
        return false;
    }
    // Their most up-to-date replica refuses its vote to the others, and counts its own votes by its
    // own configuration.
    const broker::raft::Raft* const furthest = oracle_.furthest_replica(partition, set);
    return furthest == nullptr || is_enough_in(&furthest->configuration());
}

std::optional<Duration> ProgressRules::healthy_quorum_extension(PartitionId partition) const {
    Time const now = oracle_.now();
    std::uint32_t const able = watch_.steady(now);
    Configurations const of_cluster = oracle_.configurations_of(partition);
    std::optional<Duration> least;
    for (std::uint32_t set = able; set != 0 && least != Duration{}; set = (set - 1) & able) {
        if (is_quorum(partition, set, of_cluster)) {
            Duration const more = extension_by(oracle_, watch_.delay_among(set, now));
            if (watch_.can_progress(partition.value(), set, now, more)) {
                least = std::min(least.value_or(more), more);
            }
        }
    }
    return least;
}

ProgressWatch::View ProgressRules::view_of(PartitionId partition) {
    // Storing the last few entries of a log does not count as progress; the rule's time window
    // already allows for them. Otherwise endless elections, which append one entry each, would look
    // like progress.
    constexpr std::uint64_t last_entries = 8;
    ProgressWatch::View view;
    bool writes_backlog = false;
    std::optional<LogIndex> least_grown;  // the shortest log that has grown since the last sample
    LogIndex first_own;                   // the first entry of the leader's own term
    view.committed = oracle_.model()[partition].committed.last_index();
    for (const Host& host : oracle_.hosts) {
        LogIndex const stored = oracle_.truth().stored_log(host.number, partition).last_index();
        view.caught_up += std::min(stored, view.committed).value();
        LogIndex& before = replicas_.at(host.number, partition).stored;
        const broker::Replica* const replica = host.serving(partition);
        if (std::exchange(before, stored) < stored) {
            least_grown = std::min(least_grown.value_or(stored), stored);
            writes_backlog =
                writes_backlog ||
                (replica != nullptr && stored + last_entries < replica->raft().log().last_index());
        }
        // A paused leader still believes that it leads, but cannot prevent an election.
        if (replica == nullptr || !replica->leads() || host.inbox.pauses.any()) {
            continue;
        }
        view.leading |= 1U << host.index();
        const broker::raft::Raft& raft = replica->raft();
        view.idle =
            view.idle || (replica->watermark_known() && raft.commit() == raft.log().last_index());
        const auto& leader = std::get<broker::raft::Leader>(raft.role());
        first_own = std::max(first_own, leader.replication().first_own());
        for (const broker::raft::Peer& peer : leader.peers()) {
            if (peer.progress.installing() && raft.configuration().is_voter(peer.member)) {
                view.snapshot_bytes += peer.progress.chunk_offset();
            }
        }
    }
    // A voter campaigns only once it has stored its whole log.
    view.stores_tail = (least_grown && *least_grown + last_entries < first_own) ||
                       (view.leading == 0 && writes_backlog);
    return view;
}

}  // namespace brokersim
