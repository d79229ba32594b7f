// Rewrites the hard state, and removes the segments that hide a restored log.
#include "broker_core/posix/sole_repair.h"

#include "broker_core/posix/whole_file.h"
#include "broker_core/wal/file_image.h"
#include "broker_core/wal/reading.h"
#include "broker_core/wal/segment_index.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace broker::posix {
namespace {

Result<wal::Reading> read_up_to(Disk& disk, const NodeConfig& config, PartitionId partition,
                                SegmentId last_segment) {
    Probes unused;
    wal::ReadingLimits const limits{.newest_bytes = 0,
                                    .index_bytes = UINT64_MAX,
                                    .small_bytes = 0,
                                    .segment_bytes = config.tuning.wal.segment_bytes,
                                    .trust_clean_stop = false,
                                    .last_segment = last_segment};
    return wal::read_log(disk, config.identity, partition, limits, unused);
}

/// Whether `longer` has every entry of `prefix`, and more. Both have the same base.
bool extends(const wal::Reading& longer, const wal::Reading& prefix) {
    const wal::RecoveredLog& log = longer.log;
    std::uint64_t const shared = prefix.log.heads.size() + prefix.log.entries.size();
    if (log.heads.size() + log.entries.size() <= shared) {
        return false;
    }
    auto const term_at = [&](std::uint64_t at) {
        return at < log.heads.size() ? log.heads.at(at).term
                                     : log.entries[at - log.heads.size()].term;
    };
    return shared == 0 || term_at(shared - 1) == last_term_of(prefix.log, prefix.base);
}

/// A reading skips such a file if the log can do without it.
bool has_unreadable_file(Disk& disk, PartitionId partition) {
    return std::ranges::any_of(disk.list(), [&](const std::string& name) {
        std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
        return parsed && parsed->partition == partition &&
               parsed->kind != wal::ParsedName::Kind::temporary && !wal::read_written(disk, name);
    });
}

Result<void> write_both_slots(PosixDisk& disk, wal::HardStateSlot slot) {
    slot.sequence = (slot.sequence + 1) | 1U;  // odd numbers use the first slot
    Bytes file = wal::encode_hard_state_slot(slot);
    file.resize(wal::hard_state_slot_stride);
    ++slot.sequence;
    append(file, wal::encode_hard_state_slot(slot));
    return replace_file(disk, wal::hard_state_name(slot.partition), file);
}

/// Newest first, so that a crash leaves a log that an earlier start has read. An index goes before
/// its segment, whose id the next start may use again.
Result<void> remove_segments_after(PosixDisk& disk, PartitionId partition, SegmentId last) {
    std::vector<std::string> const names = disk.list();
    for (auto name = names.rbegin(); name != names.rend(); ++name) {
        std::optional<wal::ParsedName> const parsed = wal::parse_name(*name);
        if (!parsed || parsed->partition != partition ||
            parsed->kind != wal::ParsedName::Kind::segment || parsed->segment <= last) {
            continue;
        }
        for (const std::string& file : {wal::index_name(partition, parsed->segment), *name}) {
            if (Result<void> const removed = remove_file(disk, file); !removed) {
                return removed;
            }
        }
    }
    return {};
}

}  // namespace

Result<SoleRepairs> repair_sole_log(PosixDisk& disk, const NodeConfig& config,
                                    PartitionId partition) {
    SoleRepairs repairs;
    Result<wal::Reading> found = read_up_to(disk, config, partition, SegmentId{UINT64_MAX});
    if (!found) {
        return repairs;  // the recovery reports why
    }
    HardState& state = found->slot.state;
    if (found->proven_term() > state.term || found->state_is_cut) {
        // A state from before a salvage lacks its floor. Without that, the next start would delete
        // the restored segments as stale.
        state = HardState{std::max(found->proven_term(), state.term), config.identity.node,
                          found->segment_floor >= state.term ? found->segment_floor : state.floor};
        if (Result<void> const written = write_both_slots(disk, found->slot); !written) {
            return tl::unexpected{written.error()};
        }
        repairs.raised_term = true;
    }
    if (state.floor == Term{}) {
        return repairs;
    }
    if (has_unreadable_file(disk, partition)) {
        return fail(ErrorCode::io_error,
                    "--accept-loss would delete a file that it cannot read, which may be intact. "
                    "Make it readable, or remove it");
    }
    // A start that finds damage continues the sound part in a new segment, which hides the files
    // behind the damage.
    Result<wal::Reading> const original = read_up_to(disk, config, partition, found->last_original);
    if (original && extends(*original, *found)) {
        // First, because the hard state must not name a removed segment.
        if (Result<void> const written = write_both_slots(disk, original->slot); !written) {
            return tl::unexpected{written.error()};
        }
        if (Result<void> const removed =
                remove_segments_after(disk, partition, found->last_original);
            !removed) {
            return tl::unexpected{removed.error()};
        }
        repairs.restored_log = !original->log.report.damaged;
    }
    return repairs;
}

Result<void> return_vote(PosixDisk& disk, const wal::DiskIdentity& identity,
                         PartitionId partition) {
    Result<Bytes> const content = disk.read_all(wal::hard_state_name(partition));
    if (!content) {
        return tl::unexpected{content.error()};
    }
    Result<wal::HardStateSlot> slot = wal::read_hard_state(*content, identity, partition);
    if (!slot) {
        return tl::unexpected{slot.error()};
    }
    slot->state.floor = Term{};
    return write_both_slots(disk, *slot);
}

}  // namespace broker::posix
