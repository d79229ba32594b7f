// Samples disks, logs and transfers.
#include "sim/oracle/settle_progress.h"

#include "sim/clients/client_roster.h"

namespace brokersim {

namespace {

/// The most restarts of a broker or a snapshot transfer that count as progress. A broker may finish
/// a graceful stop and then meet damage, and a transfer may also lose its leader.
constexpr std::uint32_t restarts_max = 4;

/// The true time that a timer of this length takes on the slowest clock.
Duration on_slowest_clock(const RunConfig& config, Duration length) {
    constexpr std::int64_t million = 1'000'000;
    std::int64_t pace = million;
    for (const NodeClock& clock : config.clocks) {
        pace = std::min(pace, million + clock.drift_ppm);
    }
    return length * million / pace;
}

}  // namespace

Duration longest_round(const Setting& setting) {
    const RunConfig& config = setting.config;
    return setting.network.largest_latency() * 2 + slowest(config, config.disk_write) +
           slowest(config, config.disk_sync) + slowest(config, read_times(config)) +
           on_slowest_clock(config, config.tuning.wal.group_window);
}

Duration SettleProgress::window() const {
    const RunConfig& config = oracle_.config;
    const broker::RaftTuning& raft = config.tuning.raft;
    Duration longest_wait = config.tuning.broker.shutdown_grace;
    for (const ProducerConfig& producer : config.producers) {
        longest_wait = std::max(longest_wait, producer.delivery_timeout + producer.request_timeout +
                                                  longest_backoff(producer.retry_backoff) * 2 +
                                                  producer.linger);
    }
    Time undelayed = oracle_.now();  // when the work that faults have delayed is done
    for (const Host& host : oracle_.hosts) {
        undelayed = host.left_behind ? undelayed : std::max(undelayed, host.delayed_until());
    }
    // A client may run into its timeout at each broker that stays unhealed.
    std::int64_t const behind = std::ranges::count(oracle_.hosts, true, &Host::left_behind);
    return (undelayed - oracle_.now()) + longest_wait + raft.transfer_timeout +
           (raft.election_timeout + raft.election_jitter) * 20 + longest_round(oracle_) * 128 +
           harness_timeout(oracle_) * 5 * (1 + behind);
}

bool SettleProgress::has_advanced() {
    for (const Host& host : oracle_.hosts) {
        if (!host.up()) {
            continue;
        }
        look_at_disk(host);
        for (const broker::PartitionInfo& info : oracle_.topics.partitions()) {
            if (const broker::Replica* const replica = host.serving(info.id)) {
                look_at_replica(host, *replica);
            }
        }
    }
    return std::exchange(has_advanced_, false);
}

void SettleProgress::on_clients_done() {
    if (!std::exchange(are_clients_done_, true)) {
        work_.clear();
    }
}

void SettleProgress::note(const Key& key, std::uint64_t value) {
    std::uint64_t& highest = highest_[key];
    has_advanced_ = has_advanced_ || value > highest;
    highest = std::max(highest, value);
}

void SettleProgress::look_at_disk(const Host& host) {
    const DiskFiles& files = host.disk->files();
    std::uint64_t const created = files.contents().all().size();
    std::uint64_t const removed = created - std::min(created, files.names().size());
    if (!starts_.contains(host.number)) {
        starts_[host.number] = {host.incarnation, files.names().size(), removed,
                                image_bytes(files)};
    }
    const Start& start = starts_[host.number];
    note({Measure::removed_files, host.number, 0, 0},
         std::min(removed, start.removed_files + start.files));
    if (!host.process.recovered && host.incarnation <= start.incarnation + restarts_max) {
        // Far more than a recovery needs for each file and sector.
        std::uint64_t const most = 64 * (start.files + 1) + start.bytes / 128;
        std::uint64_t& first =
            highest_[{Measure::operations_before, host.number, 0, host.incarnation}];
        first = first == 0 ? host.disk->operations().submitted() : first;
        note({Measure::recovery, host.number, 0, host.incarnation},
             std::min(host.disk->operations().submitted() - first, most));
    }
}

void SettleProgress::look_at_replica(const Host& host, const broker::Replica& replica) {
    PartitionId const partition = replica.partition();
    const broker::raft::Log& log = replica.raft().log();
    LogWork& own = work_.try_emplace({partition, host.number}, log.last_index()).first->second;
    // Members of groups commit offsets without end, and G4 has its own deadline.
    if (std::pair const end{log.last_index(), log.last_term()};
        std::exchange(own.searched, end) != end &&
        partition.value() != oracle_.config.offsets_partition) {
        for (LogIndex index = log.last_index(); index > std::max(own.end, log.start());
             index = index.previous()) {
            own.end = log.at(index).control ? own.end : index;
        }
    }
    LogIndex work;
    for (auto one = work_.lower_bound({partition, 0});
         one != work_.end() && one->first.first == partition; ++one) {
        work = std::max(work, one->second.end);
    }
    note({Measure::stored, host.number, partition.value(), 0},
         std::min(oracle_.truth().stored_log(host.number, partition).last_index(), work).value());
    if (const auto* const leader = std::get_if<broker::raft::Leader>(&replica.raft().role())) {
        for (const broker::raft::Peer& peer : leader->peers()) {
            std::uint32_t const follower = peer.member.id.value();
            note({Measure::confirmed, follower, partition.value(), peer.member.disk.value()},
                 std::min(peer.progress.match(), work).value());
            if (peer.progress.installing()) {
                Transfer& transfer = transfers_[{follower, partition}];
                std::uint64_t const offset = peer.progress.chunk_offset();
                bool const has_restarted = offset < std::exchange(transfer.offset, offset);
                transfer.restarts += has_restarted && transfer.restarts < restarts_max ? 1 : 0;
                note({Measure::chunks, follower, partition.value(), transfer.restarts}, offset);
            }
        }
    }
}

}  // namespace brokersim
