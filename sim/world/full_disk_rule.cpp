// Compares what a full disk holds with what the committed log still needs.
#include "sim/world/full_disk_rule.h"

#include "broker_core/base/hash.h"
#include "sim/oracle/model/quorum.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

namespace {

/// How long freeing space may take. A leader compacts an idle log after 16 election timeouts, and
/// only then sends the snapshot that frees a follower. A log retries allocating a segment ten times
/// a second, halving the size each time.
Duration time_to_free(const RunConfig& config) {
    return config.tuning.raft.election_timeout * 16 + Duration{2'000'000'000};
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

}  // namespace

FullDiskRule::FullDiskRule(const Setting& setting, RunChecks& checks, const Hosts& hosts,
                           Duration window)
    : setting_{setting},
      checks_{checks},
      hosts_{hosts},
      window_{window + time_to_free(setting.config)},
      applies_{setting.config.tuning.wal.preallocate &&
               std::ranges::any_of(setting.config.disks,
                                   [](const DiskOfBroker& disk) { return disk.capacity > 0; })},
      partitions_(setting.topics.partitions().size()) {}

void FullDiskRule::look(PartitionId partition, bool calm) {
    std::uint64_t state = 0;
    bool is_short = false;
    for (const Host& host : hosts_) {
        check_reserve(host);
        if (const broker::Replica* const replica = host.serving(partition)) {
            is_short = is_short || replica->wal().is_short_of_space();
            state = broker::fold64(state, progress_of(*replica));
        }
        // Any change of the disk's usage counts as progress, since another partition may have freed
        // the space that this partition needs.
        state = broker::fold64(state, host.disk->files().contents().allocated_bytes());
        state = broker::fold64(state, host.incarnation);
    }
    Partition& seen = partitions_[partition.value()];
    seen.unchanged.look(calm && is_short && state == seen.state, setting_.now());
    seen.state = state;
    if (!seen.unchanged.lasted(window_, setting_.now())) {
        return;
    }
    seen.unchanged = {};
    checks_.violations().checked(Rule::l8);
    for (const Host& host : hosts_) {
        const broker::Replica* const replica = host.serving(partition);
        if (replica != nullptr && replica->leads() && !checks_.model()[partition].has_ended) {
            check_commit(host, *replica);
        }
        if (replica != nullptr && replica->wal().is_short_of_space()) {
            check_empty_log(host, *replica);
        }
    }
}

void FullDiskRule::check_reserve(const Host& host) {
    if (std::optional<ReserveMisuse> const misuse = host.disk->files().space().misuse()) {
        checks_.violations().add("L8.reserve", host.number, [&] {
            return fmt::format("n{} {}", host.number,
                               misuse == ReserveMisuse::withheld
                                   ? "refused an essential file space that its reserve held"
                                   : "gave records space that belongs to its reserve");
        });
    }
}

void FullDiskRule::check_commit(const Host& leader, const broker::Replica& replica) {
    const broker::raft::Raft& raft = replica.raft();
    PartitionId const partition = replica.partition();
    std::uint64_t const entries = raft.log().last_index().value() - raft.commit().value();
    std::uint64_t const needed = reserve_needed_after(raft.log(), raft.commit());
    auto const could_store = [&](const broker::Member& voter) {
        const Host& host = hosts_[voter.id.value() - 1];
        const broker::Replica* const own = host.serving(partition);
        if (own == nullptr || host.disk_uuid != voter.disk) {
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
    if (entries > 0 && could_store({broker::BrokerId{leader.number}, leader.disk_uuid}) &&
        has_quorum(raft.configuration(), could_store)) {
        checks_.violations().add("L8.blocked", leader.number, [&] {
            return fmt::format(
                "n{} has not committed {} entries of {} for {} ms, although the reserves of the "
                "full disks could hold them",
                leader.number, entries, setting_.topics.label(partition),
                window_.nanoseconds() / 1'000'000);
        });
    }
}

bool FullDiskRule::needs_no_records(const Host& host, PartitionId partition) const {
    if (checks_.model()[partition].has_ended || host.serving(partition)->deleted()) {
        return true;
    }
    return std::ranges::any_of(hosts_, [&](const Host& other) {
        const broker::Replica* const leader = other.serving(partition);
        if (leader == nullptr || !leader->leads()) {
            return false;
        }
        // The leader's snapshot has replaced all records, so the follower can install it and drop
        // its own.
        const broker::raft::Raft& raft = leader->raft();
        return raft.configuration().contains({broker::BrokerId{host.number}, host.disk_uuid}) &&
               raft.log().start() != LogIndex{} && raft.anchor() == raft.log().last_index() &&
               leader->offsets().end_of(raft.log().start()) == leader->offsets().log_end();
    });
}

void FullDiskRule::check_empty_log(const Host& host, const broker::Replica& replica) {
    PartitionId const partition = replica.partition();
    const VirtualDisk& disk = *host.disk;
    // The broker needs space for the entries that it has not stored yet, and then for a snapshot
    // file and the smallest segment.
    const broker::raft::Log& log = replica.raft().log();
    std::uint64_t needed = 2 * log.snapshot_bytes().size() + 16 * 1024 +
                           reserve_needed_after(log, replica.wal().progress().stored());
    for (const Host& other : hosts_) {
        if (const broker::Replica* const leader = other.serving(partition);
            leader != nullptr && leader->leads()) {
            needed += reserve_needed_for_copy(log, leader->raft().log());
        }
    }
    bool const can_write = has_room(disk, needed) || disk.spare_reserve_bytes() >= needed;
    if (can_write && needs_no_records(host, partition)) {
        checks_.violations().add("L8.full", host.number, [&] {
            return fmt::format(
                "n{} has had no space for {} for {} ms, although all its records are deleted",
                host.number, setting_.topics.label(partition), window_.nanoseconds() / 1'000'000);
        });
    }
}

}  // namespace brokersim
