// Creates, restores and deletes the partitions of a broker.
#include "broker_core/broker/partition_lifecycle.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker {
namespace {

/// The first operation id of a deletion: above every id that the log of the partition can use.
constexpr std::uint64_t deletion_ids = std::uint64_t{1} << 39U;

/// Election timeouts between two rounds of deletion notices.
constexpr std::int64_t announce_every = 4;

/// Whether the log has no disk operation in flight that may rename one of its files. Otherwise a
/// file could get a new name while it is being removed.
bool is_quiet(const Replica& replica) {
    const wal::Wal& log = replica.wal();
    return !replica.wal().failed() &&
           ((log.idle() && !log.compacting()) || log.only_waits_for_space());
}

}  // namespace

bool PartitionLifecycle::may_hold(PartitionId partition) const {
    const std::vector<BrokerId>& hosts = env_.topics.partition(partition).hosts;
    return std::binary_search(hosts.begin(), hosts.end(), env_.self);
}

void PartitionLifecycle::restore() {
    std::vector<std::string> const names = disk_.list();
    for (const std::string& name : names) {
        std::optional<PartitionId> const partition = owner_of(name);
        if (partition && partition->value() < replicas_.size() &&
            name == deletion_mark_name(*partition)) {
            if (replicas_.get(*partition) != nullptr) {
                replicas_.remove(*partition);
            }
            add_tombstone(*partition).resume();
        }
    }
    for (const std::string& name : names) {
        std::optional<PartitionId> const partition = owner_of(name);
        if (!partition || partition->value() >= replicas_.size() || !may_hold(*partition) ||
            replicas_.is_deleted(*partition)) {
            continue;
        }
        if (replicas_.get(*partition) == nullptr) {
            replicas_.add(*partition);
        }
    }
    replicas_.share_memory();
}

Result<void> PartitionLifecycle::create(PartitionId partition) {
    if (!may_hold(partition) || replicas_.is_deleted(partition)) {
        return fail(ErrorCode::invalid, "node: the partition cannot be created on this broker");
    }
    if (replicas_.get(partition) != nullptr) {
        return {};
    }
    if (Result<wal::RecoveryReport> const booted = replicas_.add(partition).boot(); !booted) {
        replicas_.remove(partition);
        return std::unexpected{booted.error()};
    }
    replicas_.share_memory();
    replicas_.touch(partition);
    env_.probes.reached(Probe::topic_created);
    return {};
}

// ---------------------------------------------------------------------------------------------
// Deletion

Tombstone& PartitionLifecycle::add_tombstone(PartitionId partition) {
    CHECK(!replicas_.is_deleted(partition));
    replicas_.set_deleted(partition);
    return tombstones_.emplace_back(partition, disk_,
                                    OpIds{op_ids_start(partition) + deletion_ids});
}

Tombstone& PartitionLifecycle::tombstone_of(PartitionId partition) {
    auto const found = std::ranges::find(tombstones_, partition, &Tombstone::partition);
    CHECK(found != tombstones_.end());
    return *found;
}

void PartitionLifecycle::mark_deleted(PartitionId partition) {
    add_tombstone(partition).begin();
    if (Replica* const replica = replicas_.get(partition);
        replica != nullptr && replica->serving()) {
        replica->closing().flush();  // so that the log becomes idle in every durability mode
    }
}

bool PartitionLifecycle::on_deletion_notice(PartitionId partition) {
    if (!env_.running() || !may_hold(partition) || replicas_.is_deleted(partition)) {
        return false;
    }
    if (Replica* const replica = replicas_.get(partition)) {
        if (!replica->records().ending()) {
            env_.probes.reached(Probe::topic_deleted_late);
        }
        replicas_.touch(partition).abandon();
    }
    mark_deleted(partition);  // even without a replica: a delayed message must not create one
    return true;
}

PartitionLifecycle::Deletion PartitionLifecycle::on_disk_done(Time now, const DiskDone& done) {
    PartitionId const partition = partition_of(done.op);
    Tombstone& tombstone = tombstone_of(partition);
    bool const was_durable = tombstone.durable();
    bool const own = tombstone.on_disk_done(now, done);
    if (tombstone.failed()) {
        return Deletion::disk_failed;
    }
    const Replica* const replica = replicas_.get(partition);
    if (!own && replica != nullptr) {
        replicas_.touch(partition).on_disk_done(now, done);
    }
    if (!tombstone.durable() || (replica != nullptr && !is_quiet(*replica))) {
        return Deletion::continues;
    }
    if (replica != nullptr) {
        env_.probes.reached(Probe::topic_deleted);
        replicas_.remove(partition);
        replicas_.share_memory();
        return Deletion::replica_removed;
    }
    if (!was_durable) {
        complete(now, partition);
    } else if (!own || !tombstone.is_removing()) {
        tombstone.clear();  // also removes files that an operation of the old log has just created
    }
    return Deletion::continues;
}

void PartitionLifecycle::complete(Time now, PartitionId partition) {
    CHECK(replicas_.get(partition) == nullptr);
    // Reported even if an earlier incarnation removed the replica: it may have crashed before it
    // could.
    env_.facts.push_back(Fact{FactKind::deleted, partition});
    announce_deletions(now);
    tombstone_of(partition).clear();
}

void PartitionLifecycle::announce_deletions(Time now) {
    for (const Tombstone& tombstone : tombstones_) {
        PartitionId const partition = tombstone.partition();
        if (!tombstone.durable() || replicas_.get(partition) != nullptr) {
            continue;
        }
        Bytes notice(datagram_header_bytes + 1);
        ByteWriter{notice.data()}.le(env_.cluster.value(), partition.value());
        notice.back() = deletion_notice;
        for (BrokerId const host : env_.topics.partition(partition).hosts) {
            if (host != env_.self) {
                env_.network.send(host, notice);
            }
        }
    }
    announce_at_ = now + env_.tuning.raft.election_timeout * announce_every;
}

void PartitionLifecycle::on_deadline(Time now) {
    // A node about to exit sends no notices, but it waits for its marks.
    if (env_.state != NodeState::syncing && now >= announce_at_) {
        announce_deletions(now);
    }
    for (Tombstone& tombstone : tombstones_) {
        if (now >= tombstone.retry_at()) {
            tombstone.begin();
        }
    }
}

Time PartitionLifecycle::next_deletion_deadline() const {
    Time deadline = env_.state == NodeState::syncing ? Time::never() : announce_at_;
    for (const Tombstone& tombstone : tombstones_) {
        deadline = std::min(deadline, tombstone.retry_at());
    }
    return deadline;
}

bool PartitionLifecycle::are_marks_durable() const {
    return std::ranges::all_of(tombstones_, &Tombstone::durable);
}

}  // namespace broker
