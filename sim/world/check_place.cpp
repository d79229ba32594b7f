// Names the place of a CHECK. A CHECK that has moved keeps the name that it had in a release.
#include "sim/world/check_place.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

struct MovedCheck {
    std::string_view place;
    std::string_view released;
};

// The CHECKs that have moved to another file or function since a release. tests/house reports a
// missing row.
constexpr MovedCheck moved_checks[] = {
    {"boot.advance", "boot.advance_boot"},
    {"disk_reads.read_from_disk", "fetch.read_from_disk"},
    {"election.follow", "append.on_append"},
    {"file_replacement.begin", "clean_mark.begin"},
    {"group_commit.mark_synced", "group_sync.on_sync_done"},
    {"group_commit.on_write_done", "group_sync.write_rest"},
    {"hard_state.encode_hard_state", "hard_state.encode_hard_state_slot"},
    {"leader.propose", "raft.propose"},
    {"node.begin_step", "node.step"},
    {"outbox.take", "promises.take"},
    {"producer_state.truncate", "producer_state.truncate_to"},
    {"progress.append", "wal.append"},
    {"progress.prove_stored", "group_sync.raise_stored"},
    {"proposals.join", "replica.join"},
    {"proposals.produce", "replica.produce"},
    {"raft.as_leader", "raft.propose"},
    {"reading.recover", "boot.recover"},
    {"receiver.apply_append", "append.apply_append"},
    {"receiver.on_snapshot", "snapshot.on_snapshot"},
    {"records.fold", "retention.fold"},
    {"records.load_base", "retention.install"},
    {"replica.maybe_serve", "replica.start_raft"},
    {"replica.stored_of", "replica.start_raft"},
    {"replicated_log.commit_to", "append.commit_to"},
    {"replicated_log.compact", "snapshot.compact"},
    {"replicated_log.install", "snapshot.install"},
    {"replicated_log.lower_commit", "append.cut_committed"},
    {"replicated_log.snapshot_at", "snapshot.snapshot_at"},
    {"replicated_log.truncate", "append.apply_append"},
    {"segment_scan.scan_bytes", "recovery.id_of"},
    {"waiters.answer_committed", "replica.answer_committed"},
    {"wal.boot", "boot.boot"},
    {"wal.compact", "bases.compact"},
    {"wal.install", "bases.install"},
    {"wal.read", "group_sync.read"},
    {"wal.require_writable", "wal.encode"},
    {"writer.copy_tail", "boot.boot"},
    {"writer.pad_to", "wal.pad_to"},
};

}  // namespace

std::string_view file_of(const broker::CheckFailure& failure) {
    std::string_view file{failure.file};
    std::size_t const start = file.rfind("broker_core/");
    file.remove_prefix(start == std::string_view::npos ? 0 : start);
    return file;
}

std::string place_of(const broker::CheckFailure& failure) {
    std::string_view stem = file_of(failure);
    stem = stem.substr(stem.rfind('/') + 1);
    stem = stem.substr(0, stem.find('.'));
    std::string place = fmt::format("{}.{}", stem, failure.function);
    for (const MovedCheck& moved : moved_checks) {
        if (moved.place == place) {
            return std::string{moved.released};
        }
    }
    return place;
}

}  // namespace brokersim
