// Rewrites the hard state, and removes the segments that hide a restored log.
#include "broker_core/posix/sole_repair.h"

#include "broker_core/posix/whole_file.h"
#include "broker_core/wal/file_image.h"
#include "broker_core/wal/reading.h"
#include "broker_core/wal/segment_index.h"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string>
#include <utility>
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
bool has_unreadable_file(PosixDisk& disk, PartitionId partition) {
    return std::ranges::any_of(
        disk.list_with_prefix(wal::name_prefix(partition)), [&](const std::string& name) {
            std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
            if (!parsed || parsed->partition != partition ||
                parsed->kind == wal::ParsedName::Kind::temporary) {
                return false;
            }
            Result<wal::FileImage> const image = wal::read_written(disk, name);
            if (!image && image.error().code == ErrorCode::not_found) {
                disk.failures().add("read", name, ENOENT);  // a broken link
            }
            return !image;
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
    std::vector<std::string> const names = disk.list_with_prefix(wal::name_prefix(partition));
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

/// The log that the segments up to `last_segment` hold.
struct HiddenLog {
    SegmentId last_segment;
    std::pair<Term, LogIndex> end;
    wal::HardStateSlot slot;
    bool is_whole = false;
};

/// A start that finds damage continues the sound part in a new segment, which hides the files
/// behind the damage. Any segment with a floor may be that one: a forced leader writes on in such a
/// segment. Returns the most advanced log that extends `found`.
std::optional<HiddenLog> find_hidden_log(Disk& disk, const NodeConfig& config,
                                         PartitionId partition, const wal::Reading& found) {
    std::optional<HiddenLog> best;
    for (const std::string& name : disk.list_with_prefix(wal::name_prefix(partition))) {
        std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
        if (!parsed || parsed->partition != partition ||
            parsed->kind != wal::ParsedName::Kind::segment ||
            parsed->segment < found.last_original) {
            continue;
        }
        Result<wal::Reading> const read = read_up_to(disk, config, partition, parsed->segment);
        if (!read || !extends(*read, found)) {
            continue;
        }
        std::pair const end{last_term_of(read->log, read->base),
                            last_index_of(read->log, read->base)};
        if (!best || end > best->end) {
            best = HiddenLog{parsed->segment, end, read->slot, !read->log.report.damaged};
        }
    }
    return best;
}

/// Returns whether restored files make the log whole again. The floor stays.
Result<bool> uncover(PosixDisk& disk, const NodeConfig& config, PartitionId partition,
                     const wal::Reading& found) {
    if (found.slot.state.floor == Term{}) {
        return false;
    }
    if (has_unreadable_file(disk, partition)) {
        return fail(ErrorCode::io_error,
                    "going on would delete a file that cannot be read and may be intact. Make it "
                    "readable, or remove it");
    }
    std::optional<HiddenLog> const hidden = find_hidden_log(disk, config, partition, found);
    if (!hidden) {
        return false;
    }
    // First, because the hard state must not name a removed segment.
    if (Result<void> const written = write_both_slots(disk, hidden->slot); !written) {
        return tl::unexpected{written.error()};
    }
    if (Result<void> const removed = remove_segments_after(disk, partition, hidden->last_segment);
        !removed) {
        return tl::unexpected{removed.error()};
    }
    return hidden->is_whole;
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
    Result<bool> const restored = uncover(disk, config, partition, *found);
    if (!restored) {
        return tl::unexpected{restored.error()};
    }
    repairs.restored_log = *restored;
    return repairs;
}

Result<bool> use_restored_files(PosixDisk& disk, const NodeConfig& config, PartitionId partition,
                                Term term) {
    Result<wal::HardStateSlot> const slot =
        wal::read_hard_state(disk.read_all(wal::hard_state_name(partition)).value_or(Bytes{}),
                             config.identity, partition);
    if (!slot || slot->state.term != term || slot->state.floor == Term{}) {
        return false;
    }
    Result<wal::Reading> const found = read_up_to(disk, config, partition, SegmentId{UINT64_MAX});
    if (!found || found->proven_term() > term || found->state_is_cut) {
        return false;  // the recovery reports why
    }
    return uncover(disk, config, partition, *found);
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
