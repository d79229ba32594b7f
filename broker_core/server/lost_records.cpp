// Copies the records from the memory or the segments, and keeps the checkpoint.
#include "broker_core/server/lost_records.h"

#include "broker_core/wal/reading.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace broker::server {
namespace {

/// The manifest's ids stay below these.
constexpr std::uint64_t lost_file_ops = op_ids_start(whole_directory) + (std::uint64_t{1} << 39U);

}  // namespace

LostRecords::LostRecords(const ServerConfig& config, ManifestStore& manifest, Disk& disk, Log& log)
    : topics_{*config.topics},
      interval_{checkpoint_interval(config.tuning)},
      segment_bytes_{config.tuning.wal.segment_bytes},
      manifest_{manifest},
      disk_{disk},
      log_{log},
      ops_{lost_file_ops} {}

void LostRecords::checkpoint(Time now, const Node& node) {
    next_checkpoint_ = now + interval_;
    is_stopping_ = !node.accepting();
    for (const PartitionInfo& info : topics_.partitions()) {
        const Replica* const replica = node.replica(info.id);
        // No other leader can contradict an only replica.
        if (replica == nullptr || !replica->serving() || manifest_.current().is_sole(info)) {
            continue;
        }
        const raft::Log& log = replica->raft().log();
        LogIndex const commit = known_commit(*replica);
        EntryId const entry{commit, log.term_at(commit)};
        auto const stored = manifest_.current().committed.find(info.id);
        bool const is_new =
            stored == manifest_.current().committed.end() || stored->second != entry;
        if (is_new && replica->offsets().end_of(commit) > replica->offsets().end_of(log.start())) {
            manifest_.edit().committed.insert_or_assign(info.id, entry);
        }
    }
}

LogIndex LostRecords::known_commit(const Replica& replica) const {
    const std::map<PartitionId, EntryId>& checkpoints = manifest_.current().committed;
    auto const stored = checkpoints.find(replica.partition());
    const raft::Raft& raft = replica.raft();
    if (stored != checkpoints.end() &&
        raft.log().matches(stored->second.index, stored->second.term)) {
        return std::max(raft.commit(), stored->second.index);
    }
    return raft.commit();
}

Bytes LostRecords::read_batches(const Replica& replica, LogIndex first) const {
    const raft::Log& log = replica.raft().log();
    Bytes batches;
    if (log.is_whole(first)) {
        for (LogIndex index = first; index <= log.last_index(); ++index) {
            append(batches, log.at(index).control ? ByteSpan{} : log.at(index).payload);
        }
        return batches;
    }
    Probes unused;
    wal::ReadingLimits limits{.newest_bytes = segment_bytes_,
                              .index_bytes = UINT64_MAX,
                              .small_bytes = 0,
                              .segment_bytes = segment_bytes_,
                              .trust_clean_stop = false,
                              .uses_indexes = false};
    auto const read = [&] {
        return wal::read_log(disk_, manifest_.current().identity, replica.partition(), limits,
                             unused);
    };
    // A reading keeps only the newest payloads, since a whole log may not fit into memory.
    Result<wal::Reading> found = read();
    while (found && found->base.index + found->log.heads.size() >= first &&
           limits.newest_bytes != UINT64_MAX) {
        constexpr std::uint64_t growth = 8;
        limits.newest_bytes =
            limits.newest_bytes > UINT64_MAX / growth ? UINT64_MAX : limits.newest_bytes * growth;
        found = read();
    }
    if (!found || last_index_of(found->log, found->base) < log.last_index()) {
        log_.say("cannot read all lost records of {} from its log",
                 topics_.label(replica.partition()));
    }
    if (found) {
        for (const wal::RecoveredEntry& entry : found->log.entries) {
            if (entry.index >= first && !entry.control) {
                CHECK(entry.shed_bytes == 0);
                append(batches, entry.payload);
            }
        }
    }
    return batches;
}

std::string LostRecords::file_name(const Replica& replica, LogIndex first, ByteSpan batches) const {
    std::string const stem = fmt::format("lost-p{}-{}-{}", replica.partition().value(),
                                         replica.offsets().base_of(first).value(),
                                         replica.raft().log().term_at(first).value());
    std::string name = stem + ".log";
    for (int number = 2; std::ranges::count(disk_.list_with_prefix(name), name) > 0 &&
                         !std::ranges::equal(disk_.read_all(name).value_or(Bytes{}), batches);
         ++number) {
        name = fmt::format("{}-{}.log", stem, number);
    }
    return name;
}

void LostRecords::on_conflict(const Fact& fact, Node& node) {
    if (file_) {
        file_->file().retry_rejected();
        return;
    }
    const Replica* const replica = node.replica(fact.partition);
    if (replica == nullptr || replica->wal().progress().queued() > 0) {
        return;  // the segments do not have all entries yet
    }
    const raft::Log& log = replica->raft().log();
    partition_ = fact.partition;
    saving_ = {fact.index, log.last_index(), log.last_term()};
    is_permanent_ = fact.index <= replica->raft().anchor();
    Bytes const batches = read_batches(*replica, fact.index);
    if (batches.empty()) {
        release(node);
        return;
    }
    std::string const label = topics_.label(partition_);
    std::uint32_t const leader = replica->leader().value();
    std::int64_t const from = replica->offsets().base_of(fact.index).value();
    std::int64_t const last = replica->offsets().log_end().value() - 1;
    std::int64_t const committed = replica->offsets().end_of(known_commit(*replica)).value();
    if (committed > from) {
        log_.say("{} has lost records: its leader n{} lacks offsets {} to {}, which were committed",
                 label, leader, from, committed - 1);
    } else if (fact.kind == FactKind::diverged) {
        log_.say(
            "{} has lost records: its leader n{} lacks offsets {} to {}, and their term has had "
            "two leaders",
            label, leader, from, last);
    } else {
        log_.say(
            "{} drops offsets {} to {}, which its leader n{} lacks; this broker cannot tell "
            "whether they were acknowledged",
            label, from, last, leader);
    }
    std::string name = file_name(*replica, fact.index, batches);
    log_.say("keeps the records of {} from offset {} on in the file {}", label, from, name);
    file_.emplace(std::move(name), disk_, ops_);
    file_->begin(batches);
    file_->file().mark_essential();
}

void LostRecords::release(Node& node) {
    needs_restart_ = is_permanent_;
    node.on_saved(partition_, saving_);
}

bool LostRecords::on_disk_done(const DiskDone& done, Node& node) {
    if (!file_ || !file_->on_disk_done(done)) {
        return false;
    }
    if (file_->durable()) {
        file_.reset();
        has_reported_full_ = false;
        release(node);
    } else if (file_->file().lacks_space() && !std::exchange(has_reported_full_, true)) {
        log_.say("has no space for the records that {} drops: the replica waits until it has",
                 topics_.label(partition_));
    }
    return true;
}

}  // namespace broker::server
