// Which hosts are healthy, and how long a healthy quorum may take for one entry.
#include "sim/world/progress_rule.h"

#include "sim/oracle/model/quorum.h"
#include "sim/world/cluster.h"
#include "sim/world/replica_table.h"
#include "sim/world/settle_budget.h"
#include "sim/world/topic_lives.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

namespace {

// Limits the cluster size, because the rule tries every subset of the hosts as a quorum.
constexpr std::size_t quorum_hosts_max = 10;

/// A practical upper bound of a latency. The configured maximum of an exponential distribution is
/// far above almost every draw, so eight times the mean is used instead.
Distribution usual(const Distribution& operation) {
    bool const has_tail = operation.kind() == Distribution::Kind::exponential;
    return Distribution::fixed(has_tail ? std::min(operation.low() * 8, operation.high())
                                        : operation.largest());
}

/// The round trip from a leader to a follower's disk, over the slowest link and disk.
Duration round_of(const Setting& setting) {
    const RunConfig& config = setting.config;
    return setting.network.largest_latency() * 2 + slowest(config, usual(config.disk_write)) +
           slowest(config, usual(config.disk_sync)) + slowest(config, usual(read_times(config))) +
           config.tuning.wal.group_window;
}

/// How long a healthy quorum may take to commit one entry. delay: the latency that faults add to
/// each message.
Duration window_of(const Setting& setting, Duration delay = {}) {
    // Allow ten elections, more if collecting votes takes long compared with the election jitter,
    // so that one almost certainly succeeds. Then allow 32 round trips over the slowest link and
    // disk.
    const RunConfig& config = setting.config;
    Duration const link = setting.network.largest_latency() + delay;
    Duration const write = slowest(config, usual(config.disk_write)) +
                           slowest(config, usual(config.disk_sync)) +
                           slowest(config, usual(read_times(config)));
    std::int64_t const asking = (link * 4 + write).nanoseconds();
    std::int64_t const collisions = std::min<std::int64_t>(
        1 + asking * 2 / config.tuning.raft.election_jitter.nanoseconds(), 1'000);
    Duration const election =
        config.tuning.raft.election_timeout + config.tuning.raft.election_jitter;
    return election * 10 * collisions + (round_of(setting) + delay * 2) * 32;
}

Duration extension_by(const Setting& setting, Duration delay) {
    return delay == Duration{} ? delay : window_of(setting, delay) - window_of(setting);
}

Duration stall_window_of(const Setting& setting) {
    // A leader measures its stall in heartbeats, each of which may be a little late; then one
    // leadership transfer may fail. The window spans at least eight samples, since a host or link
    // may fail briefly between two of them.
    const broker::RaftTuning& raft = setting.config.tuning.raft;
    Duration const exchange = setting.network.largest_latency() * 2;
    Duration const patience = setting.config.tuning.wal.group_window + raft.stall_timeout;
    return std::max(
        patience + patience / 8 + raft.heartbeat * 4 + raft.transfer_timeout + exchange * 4,
        window_of(setting) / 8);
}

}  // namespace

ProgressRule::ProgressRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                           const TopicLives& lives)
    : setting_{setting},
      checks_{checks},
      cluster_{cluster},
      lives_{lives},
      watch_{setting.config.brokers, setting.topics.partitions().size(), window_of(setting)},
      stalls_{setting, checks, cluster, watch_, stall_window_of(setting)},
      catch_ups_{setting, checks, cluster, watch_, window_of(setting), round_of(setting)},
      shutdowns_{setting, checks, window_of(setting) / 8},
      full_disks_{setting, checks, cluster.hosts(), window_of(setting)},
      refusals_(setting.config.brokers),
      stored_(setting.topics.partitions().size() * setting.config.brokers) {}

bool ProgressRule::is_healthy(const Host& host) const {
    // A healthy host needs disk space for a further segment in each of its logs.
    std::uint64_t const wanted =
        setting_.topics.partitions().size() * setting_.config.tuning.wal.segment_bytes * 2;
    return is_free_of_faults(host) && has_room(*host.disk, wanted) &&
           !cluster_.withholds_vote(host);
}

bool ProgressRule::is_free_of_faults(const Host& host) const {
    return host.runs_freely(setting_.now()) && !host.limits.slowness.disk.any() &&
           !host.limits.stalls.at(setting_.now()) && !host.disk->faults().errors.any() &&
           !host.disk->faults().damage.any();
}

void ProgressRule::look_at_full_disks() {
    Time const now = setting_.now();
    bool calm = !watch_.is_lossy(now);
    for (const Host& host : cluster_.hosts()) {
        calm = calm && is_free_of_faults(host);
        for (std::uint32_t other = 0; other < host.index(); ++other) {
            calm = calm && watch_.exchange(host.index(), other, now);
        }
    }
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        full_disks_.look(info.id, calm);
    }
}

bool ProgressRule::is_quorum(PartitionId partition, std::uint32_t set,
                             const Configurations& of_cluster) const {
    auto const takes_part = [&](const broker::Member& member) {
        const Host& host = cluster_[member.id.value() - 1];
        return ((set >> host.index()) & 1U) != 0 && host.disk_uuid == member.disk &&
               host.replica(partition) != nullptr;
    };
    auto const is_enough_in = [&](const broker::raft::Configuration* configuration) {
        auto const in_sync = std::ranges::count_if(configuration->voters, takes_part);
        return has_quorum(*configuration, takes_part) &&
               static_cast<std::uint64_t>(in_sync) >=
                   setting_.topics.topic_of(partition).min_insync_replicas;
    };
    if (!std::ranges::all_of(of_cluster, is_enough_in)) {
        return false;
    }
    // The hosts must also be a quorum in the configuration of their most up-to-date replica: it
    // refuses its vote to the others, and counts its own votes by that configuration.
    const broker::raft::Raft* const furthest = furthest_replica(cluster_.hosts(), partition, set);
    return furthest == nullptr || is_enough_in(&furthest->configuration());
}

void ProgressRule::look_at_quorums(PartitionId partition) {
    if (cluster_.hosts().size() > quorum_hosts_max) {
        return;
    }
    Configurations const of_cluster = cluster_.configurations_of(partition, false);
    for (std::uint32_t set = 1; set < 1U << cluster_.hosts().size(); ++set) {
        if (!is_quorum(partition, set, of_cluster)) {
            watch_.note_no_quorum(partition.value(), set);
        }
    }
}

std::optional<Duration> ProgressRule::healthy_quorum_extension(PartitionId partition) const {
    if (cluster_.hosts().size() > quorum_hosts_max) {
        return std::nullopt;
    }
    Time const now = setting_.now();
    std::uint32_t const able = watch_.steady(now);
    Configurations const of_cluster = cluster_.configurations_of(partition, false);
    std::optional<Duration> least;
    for (std::uint32_t set = able; set != 0 && least != Duration{}; set = (set - 1) & able) {
        if (!is_quorum(partition, set, of_cluster)) {
            continue;
        }
        Duration const more = extension_by(setting_, watch_.delay_among(set, now));
        if (watch_.can_progress(partition.value(), set, now, more)) {
            least = std::min(least.value_or(more), more);
        }
    }
    return least;
}

ProgressWatch::View ProgressRule::view_of(PartitionId partition) {
    // Storing the last few entries of a log does not count as progress; the rule's time window
    // already allows for them. Otherwise endless elections, which append one entry each, would look
    // like progress.
    constexpr std::uint64_t last_entries = 8;
    ProgressWatch::View view;
    bool writes_backlog = false;
    std::optional<LogIndex> least_grown;  // the shortest log that has grown since the last sample
    LogIndex first_own;                   // the first entry of the leader's own term
    view.committed = checks_.model()[partition].committed.last_index();
    for (const Host& host : cluster_.hosts()) {
        LogIndex const stored = checks_.truth().stored_log(host.number, partition).last_index();
        view.caught_up += std::min(stored, view.committed).value();
        LogIndex& before = stored_[partition.value() * cluster_.hosts().size() + host.index()];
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

void ProgressRule::look() {
    Time const now = setting_.now();
    watch_.begin_look(now);
    // The largest delay at which a link still counts as working: heartbeats must arrive within the
    // election timeout, even if a punctual one is followed by a late one.
    const broker::RaftTuning& raft = setting_.config.tuning.raft;
    Duration const delay_max = (raft.election_timeout - raft.heartbeat) / 4;
    for (const Host& host : cluster_.hosts()) {
        shutdowns_.look(host);
        // A disk with room for segments may still have none for a large entry.
        std::uint64_t const refusals = trouble_of(*host.disk).refusals;
        bool const has_refused = std::exchange(refusals_[host.index()], refusals) != refusals;
        watch_.look_at_host(host.index(), is_healthy(host) && !has_refused, host.incarnation, now);
        for (std::uint32_t other = 0; other < cluster_.hosts().size(); ++other) {
            LinkState const state = setting_.network.state_of(host.index(), other, delay_max);
            watch_.look_at_link(host.index(), other, state, now);
            Duration const delay = setting_.network.delay_of(host.index(), other);
            if (delay > Duration{} && state != LinkState::fails && other != host.index()) {
                watch_.look_at_delay(host.index(), other, delay, extension_by(setting_, delay),
                                     now);
            }
        }
    }
    if (full_disks_.applies()) {
        look_at_full_disks();
    }
    for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
        if (!lives_.exists(info.id)) {
            continue;
        }
        stalls_.look(info.id);
        catch_ups_.look(info.id);
        std::uint32_t const partition = info.id.value();
        watch_.look_at_partition(partition, view_of(info.id), now);
        if (watch_.waits(partition, now)) {  // only a partition without progress can violate L6
            look_at_quorums(info.id);
        }
        bool const counts = watch_.counts(partition, now);
        bool const stuck = watch_.is_stuck(partition, now);
        std::optional<Duration> const more =
            counts || stuck ? healthy_quorum_extension(info.id) : std::nullopt;
        bool const applies = more.has_value();
        checks_.violations().checked(Rule::l6, applies ? 1 : 0);
        if (counts) {
            watch_.count(partition, applies, now);
        }
        if (more && watch_.is_stuck(partition, now, *more)) {
            std::size_t const earlier = checks_.violations().list().size();
            checks_.violations().add("L6", 0, [&] {
                return fmt::format(
                    "{}: a healthy quorum of its voters has committed nothing after index {} for "
                    "{} ms",
                    setting_.topics.label(info.id),
                    checks_.model()[info.id].committed.last_index().value(),
                    watch_.window(now, *more).nanoseconds() / 1'000'000);
            });
            checks_.violations().add_exhibits(earlier, [&](const Violation&) {
                return replica_table(cluster_.hosts(), setting_.topics, info.id);
            });
        }
    }
}

}  // namespace brokersim
