// Compares each append with the log before the node does, and copies the records from the segments.
#include "broker_core/server/lost_records.h"

#include "broker_core/wal/reading.h"

#include <fmt/core.h>

#include <utility>

namespace broker::server {
namespace {

/// The manifest's ids stay below these.
constexpr std::uint64_t lost_file_ops = op_ids_start(whole_directory) + (std::uint64_t{1} << 39U);

/// The index from which on the message would truncate the log (Raft paper, figure 2, rule 3 of
/// AppendEntries).
std::optional<LogIndex> first_conflict(const raft::Received& append, const raft::Log& log) {
    LogIndex at = append.message.index;
    if (at >= log.start() && !log.matches(at, append.message.log_term)) {
        return std::nullopt;
    }
    for (const raft::EntryView& entry : append.entries) {
        if (++at > log.last_index()) {
            break;
        }
        if (at > log.start() && log.term_at(at) != entry.term) {
            return at;
        }
    }
    return std::nullopt;
}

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

bool LostRecords::holds_back(ByteSpan datagram, const Node& node) {
    if (datagram.size() <= datagram_header_bytes ||
        datagram[datagram_header_bytes] != static_cast<std::byte>(raft::MessageKind::append)) {
        return false;
    }
    PartitionId const partition{load_le<std::uint32_t>(datagram.data() + sizeof(ClusterId))};
    const Replica* const replica =
        partition.value() < topics_.partitions().size() ? node.replica(partition) : nullptr;
    if (replica == nullptr || !replica->serving() ||
        !raft::decode(datagram.subspan(datagram_header_bytes), received_) ||
        received_.message.term < replica->raft().term()) {
        return false;
    }
    const raft::Log& log = replica->raft().log();
    std::optional<LogIndex> const first = first_conflict(received_, log);
    if (!first ||
        replica->offsets().end_of(known_commit(*replica)) <= replica->offsets().base_of(*first)) {
        return false;
    }
    Suffix const suffix{partition, *first, {log.last_index(), log.last_term()}};
    if (released_[partition] == suffix) {
        needs_restart_ = *first <= replica->raft().anchor();
        return needs_restart_;
    }
    if (!file_) {
        save(suffix, *replica);
    } else if (file_->file().lacks_space() && !file_->file().is_busy()) {
        file_->file().retry_rejected();
    }
    return true;
}

Bytes LostRecords::read_batches(const Suffix& suffix) const {
    Probes unused;
    wal::ReadingLimits limits{.newest_bytes = segment_bytes_,
                              .index_bytes = UINT64_MAX,
                              .small_bytes = 0,
                              .segment_bytes = segment_bytes_,
                              .trust_clean_stop = false,
                              .uses_indexes = false};
    auto const read = [&] {
        return wal::read_log(disk_, manifest_.current().identity, suffix.partition, limits, unused);
    };
    // A reading keeps only the newest payloads, since a whole log may not fit into memory.
    Result<wal::Reading> found = read();
    while (found && found->base.index + found->log.heads.size() >= suffix.first &&
           limits.newest_bytes != UINT64_MAX) {
        constexpr std::uint64_t growth = 8;
        limits.newest_bytes =
            limits.newest_bytes > UINT64_MAX / growth ? UINT64_MAX : limits.newest_bytes * growth;
        found = read();
    }
    Bytes batches;
    if (!found || last_index_of(found->log, found->base) < suffix.last.index) {
        log_.say("cannot read all lost records of {} from its log",
                 topics_.label(suffix.partition));
    }
    if (found) {
        for (const wal::RecoveredEntry& entry : found->log.entries) {
            if (entry.index >= suffix.first && !entry.control) {
                CHECK(entry.shed_bytes == 0);
                append(batches, entry.payload);
            }
        }
    }
    return batches;
}

void LostRecords::save(const Suffix& suffix, const Replica& replica) {
    if (replica.wal().progress().stored() < suffix.last.index) {
        return;  // the segments do not have all entries yet
    }
    Offset const from = replica.offsets().base_of(suffix.first);
    std::string const label = topics_.label(suffix.partition);
    log_.say("{} has lost records: its leader n{} lacks offsets {} to {}, which were committed",
             label, received_.message.from.value(), from.value(),
             replica.offsets().end_of(known_commit(replica)).value() - 1);
    Bytes const batches = read_batches(suffix);
    if (batches.empty()) {
        released_[suffix.partition] = suffix;
        return;
    }
    // No two suffixes begin at the same offset with entries of the same term.
    std::string name = fmt::format("lost-p{}-{}-{}.log", suffix.partition.value(), from.value(),
                                   replica.raft().log().term_at(suffix.first).value());
    log_.say("keeps the records of {} from offset {} on in the file {}", label, from.value(), name);
    saving_ = suffix;
    file_.emplace(std::move(name), disk_, ops_);
    file_->begin(batches);
}

bool LostRecords::on_disk_done(const DiskDone& done) {
    if (!file_ || !file_->on_disk_done(done)) {
        return false;
    }
    if (file_->durable()) {
        file_.reset();
        has_reported_full_ = false;
        released_[saving_.partition] = saving_;
    } else if (file_->file().lacks_space() && !std::exchange(has_reported_full_, true)) {
        log_.say("has no space for the lost records of {}: the replica waits until it has",
                 topics_.label(saving_.partition));
    }
    return true;
}

}  // namespace broker::server
