// Follows the first missing entry through its stations: write, file, name, sync, chain.
#include "sim/oracle/post_mortem/storage.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

namespace wal = broker::wal;

/// The first entry of the log in memory that a disk lacks.
struct Missing {
    const Scene& scene;
    const ReplicaFiles& files;
    LogIndex index;
    Term term;
    bool durably = false;       // the log reports it as synced, not only as written
    bool replaces = false;      // the disk has another entry at that index
    bool is_compacted = false;  // the log in memory has a snapshot in its place
};

LogIndex first_missing(const InfoLog& memory, const FoldedLog& disk, LogIndex last) {
    // Chains are cumulative, so agreement ends at one place.
    LogIndex held;
    while (held.next() < last) {
        LogIndex const middle{(held.value() + last.value()) / 2};
        (disk.holds(middle, memory.at(middle)->chain) ? held : last) = middle;
    }
    return last;
}

/// The offset behind its last frame.
std::uint64_t end_of(const Segment& segment) {
    return segment.frames().empty() ? wal::segment_header_bytes : segment.frames().back().end;
}

/// The disk has told this process that something did not happen.
std::optional<Mechanism> ignored_answer(const Missing& missing, bool is_written) {
    const DiskAnswers& answers = missing.scene.disk->faults().answers;
    if (answers.first_error) {
        return *answers.first_error == DiskOperation::Kind::sync ? Mechanism::sync_error_ignored
                                                                 : Mechanism::write_error_ignored;
    }
    if (!is_written && !answers.short_writes.empty()) {
        return Mechanism::short_write_ignored;
    }
    if (!is_written && answers.refused_write) {
        return Mechanism::full_disk_ignored;
    }
    return std::nullopt;
}

/// Whether a file in the page cache has other bytes at the place of a frame than were written.
bool is_overwritten(const Segment& segment, const DiskFile& file) {
    return std::any_of(segment.frames().begin(), segment.frames().end(), [&](const Frame& frame) {
        broker::Bytes const head = file.read(frame.offset, sizeof frame.header_crc);
        return head.size() == sizeof frame.header_crc &&
               broker::load_le<std::uint32_t>(head.data()) != frame.header_crc;
    });
}

/// Whether a segment that should hold the entry has other bytes behind its last frame before it.
bool is_garbled(const Missing& missing, const Segment& segment, const DiskFile& file) {
    auto const behind =
        std::find_if(segment.frames().begin(), segment.frames().end(), [&](const Frame& frame) {
            return !frame.truncate && frame.index > missing.index && frame.term >= missing.term;
        });
    return segment.header.first_index <= missing.index &&
           (behind != segment.frames().end() ||
            file.written_end > wal::frame_start(end_of(segment)) + wal::frame_header_bytes);
}

/// Whether the disk has a segment under a name that no recovery looks for.
bool has_misnamed_segment(const DiskFiles& files) {
    return std::any_of(files.names().begin(), files.names().end(), [&](const auto& file) {
        return !wal::parse_name(file.first) &&
               wal::decode_segment_header(
                   files.contents().at(file.second).read(0, wal::segment_header_bytes));
    });
}

/// Whether an entry that the log has truncated since had the same index.
bool has_other_frame(const Missing& missing) {
    return std::ranges::any_of(missing.files.segments, [&](const Segment& segment) {
        return std::ranges::any_of(segment.frames(), [&](const Frame& frame) {
            return !frame.truncate && frame.index == missing.index && frame.term != missing.term;
        });
    });
}

/// Why the segment of the entry was removed, if it was.
std::optional<Mechanism> removal_of(const Missing& missing, bool had_successor) {
    for (const EarlyRemoval& removal : missing.files.early_removals) {
        if (removal.first <= missing.index && missing.index <= removal.last &&
            had_successor == (removal.last != LogIndex{UINT64_MAX})) {
            // The write that went wrong may be that of the snapshot.
            return ignored_answer(missing, false)
                .value_or(removal.base_under_way ? Mechanism::segment_removed_early
                                                 : Mechanism::live_segment_removed);
        }
    }
    return std::nullopt;
}

/// No segment holds the frame of the entry.
Mechanism why_unwritten(const Missing& missing) {
    const DiskFiles& files = missing.scene.disk->files();
    if (has_misnamed_segment(files)) {
        return Mechanism::segment_misnamed;
    }
    if (std::optional<Mechanism> const removal = removal_of(missing, true)) {
        return *removal;
    }
    bool const lacks_beginning =
        !missing.files.segments.empty() &&
        std::ranges::none_of(missing.files.segments, [&](const Segment& segment) {
            return segment.linked && segment.header.first_index <= missing.index;
        });
    bool const outran_base =
        missing.files.newest_base(missing.durably) == nullptr ||
        std::ranges::any_of(missing.files.early_removals, &EarlyRemoval::base_under_way);
    if (missing.is_compacted && lacks_beginning && outran_base) {
        return Mechanism::segment_removed_early;
    }
    if (missing.replaces) {
        return Mechanism::replaced_entry_counted;
    }
    if (std::optional<Mechanism> const ignored = ignored_answer(missing, false)) {
        return *ignored;
    }
    for (const Segment& segment : missing.files.segments) {
        const DiskFile& file = files.contents().at(segment.inode);
        if (segment.usable(false) && is_overwritten(segment, file)) {
            return Mechanism::frames_overwritten;
        }
        if (segment.usable(false) && is_garbled(missing, segment, file)) {
            return Mechanism::frames_garbled;
        }
    }
    // A sound log also removes segments without a successor, such as those that it never used.
    return removal_of(missing, false)
        .value_or(has_other_frame(missing) ? Mechanism::replaced_entry_counted
                                           : Mechanism::write_not_completed);
}

/// Whether a frame states that more of the log is durable than is.
bool frontier_is_ahead(const Segment& segment) {
    std::uint64_t durable_end = wal::segment_header_bytes;
    for (const Frame& frame : segment.frames()) {
        if (frame.frontier > segment.header.base + wal::frame_start(durable_end)) {
            return true;
        }
        if (frame.durable && frame.offset == wal::frame_start(durable_end)) {
            durable_end = frame.end;
        }
    }
    return false;
}

/// Whether a later frame of the log truncates the entry.
bool is_truncated(const Missing& missing, const Segment& segment, const Frame& frame) {
    return std::ranges::any_of(missing.files.segments, [&](const Segment& other) {
        return std::ranges::any_of(other.frames(), [&](const Frame& later) {
            return later.truncate && later.index <= frame.index &&
                   std::pair{other.header.segment, later.offset} >
                       std::pair{segment.header.segment, frame.offset};
        });
    });
}

/// This segment holds the frame of the entry.
Mechanism why_unreachable(const Missing& missing, const Segment& segment, const Frame& frame) {
    std::optional<std::uint32_t> const booted = missing.scene.files_at_recovery;
    bool const is_of_boot = !booted || segment.inode < *booted;
    if (missing.durably && !segment.linked_durably) {
        return is_of_boot ? Mechanism::boot_name_not_synced : Mechanism::name_not_synced;
    }
    if (!missing.durably || frame.durable) {
        return !booted && is_truncated(missing, segment, frame) ? Mechanism::truncation_not_replayed
                                                                : Mechanism::frames_behind_gap;
    }
    if (!booted) {
        bool const is_misled = std::ranges::any_of(missing.files.segments, &frontier_is_ahead);
        return is_misled ? Mechanism::frontier_ahead : Mechanism::cache_trusted;
    }
    bool const has_rolled = std::any_of(
        missing.files.segments.begin(), missing.files.segments.end(), [&](const Segment& next) {
            return next.header.previous == segment.header.segment && !next.frames().empty();
        });
    return has_rolled ? Mechanism::sealed_segment_not_synced : Mechanism::write_not_synced;
}

Mechanism why_missing(const Missing& missing) {
    const auto& segments = missing.files.segments;
    for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
        auto const frame = std::find_if(
            segment->frames().rbegin(), segment->frames().rend(), [&](const Frame& one) {
                return !one.truncate && one.index == missing.index && one.term == missing.term;
            });
        if (segment->linked && frame != segment->frames().rend()) {
            return ignored_answer(missing, true)
                .value_or(why_unreachable(missing, *segment, *frame));
        }
    }
    return why_unwritten(missing);
}

/// Why the disk lacks some of the log up to `last`; nothing: it lacks nothing.
std::optional<Mechanism> why_lacking(const Evidence& evidence, const Scene& scene,
                                     PartitionId partition, LogIndex last, bool durably) {
    const InfoLog& memory = evidence.logs.memory(scene.number, partition);
    const FoldedLog& disk = durably ? evidence.truth.durable_log(scene.number, partition)
                                    : evidence.truth.written_log(scene.number, partition);
    if (memory.at(last) == nullptr || disk.holds(last, memory.at(last)->chain)) {
        return std::nullopt;
    }
    LogIndex const index = first_missing(memory, disk, last);
    return why_missing(Missing{scene, evidence.truth.files(scene.number, partition), index,
                               memory.at(index)->term, durably, disk.at(index) != nullptr,
                               index <= scene.serving(partition)->raft().log().start()});
}

/// Whether a frame behind a torn one states that the torn one was durable.
bool claims_torn_tail(const Segment& segment, const DiskFile& file) {
    constexpr std::uint64_t searched_max = 16 * 1024;  // every start pays for this
    std::uint64_t const end = wal::frame_start(end_of(segment));
    if (file.written_end <= end) {
        return false;
    }
    broker::Bytes const tail = file.read(end, std::min(file.written_end - end, searched_max));
    for (std::uint64_t at = 0; at + wal::frame_header_bytes <= tail.size();
         at += wal::frame_alignment) {
        std::optional<wal::FrameHeader> const frame =
            wal::decode_frame_at(ByteSpan{tail}.subspan(at), segment.header.segment, end + at);
        if (frame && frame->frontier > segment.header.base + end) {
            return true;
        }
    }
    return false;
}

/// What makes files look damaged to a recovery although they read as they were written.
Mechanisms flaw_of(const ReplicaFiles& files, const FileContents& contents) {
    std::vector<const Segment*> const chain = files.durable_chain();  // the oldest first
    const BaseFile* const base = files.newest_base(true);
    if (base != nullptr && !base->installed &&
        (chain.empty() || chain.front()->header.first_index > base->index.next())) {
        return {Mechanism::live_segment_removed};
    }
    if (chain.empty()) {
        return {};
    }
    for (std::size_t i = 1; i < chain.size(); ++i) {
        if (chain[i]->header.previous_length > end_of(*chain[i - 1])) {
            // The files do not tell why the log took that end for durable.
            return {Mechanism::segment_cut_short, Mechanism::frontier_ahead,
                    Mechanism::cache_trusted, Mechanism::sealed_segment_not_synced,
                    Mechanism::frames_behind_gap};
        }
    }
    bool const is_claimed = frontier_is_ahead(*chain.back()) ||
                            claims_torn_tail(*chain.back(), contents.at(chain.back()->inode));
    return Mechanisms{}.add_if(is_claimed, Mechanism::frontier_ahead);
}

/// The replicas of the broker whose logs are in use.
std::vector<const broker::Replica*> logs_in_use(const Evidence& evidence, const Scene& scene) {
    std::vector<const broker::Replica*> replicas;
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica != nullptr && !replica->wal().failed() && !evidence.logs.has_ended(info.id)) {
            replicas.push_back(replica);
        }
    }
    return replicas;
}

}  // namespace

Mechanisms false_claim(const Evidence& evidence, const Scene& scene) {
    for (const broker::Replica* const replica : logs_in_use(evidence, scene)) {
        const wal::Wal& log = replica->wal();
        for (bool const durably : {true, false}) {
            if (auto const why = why_lacking(
                    evidence, scene, replica->partition(),
                    durably ? log.progress().flushed() : log.progress().stored(), durably)) {
                return {*why};
            }
        }
    }
    return {};
}

Mechanisms flawed_files(const Evidence& evidence, const Scene& scene) {
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        Mechanisms const flaw =
            flaw_of(evidence.truth.files(scene.number, info.id), scene.disk->files().contents());
        if (!flaw.empty()) {
            return flaw;
        }
    }
    return {};
}

Mechanisms lost_write(const Evidence& evidence, const Scene& scene) {
    for (const broker::Replica* const replica : logs_in_use(evidence, scene)) {
        auto const why = why_lacking(evidence, scene, replica->partition(),
                                     replica->wal().progress().last_index(), false);
        // Those two are the usual state of a write that is under way.
        if (why && why != Mechanism::write_not_completed &&
            why != Mechanism::replaced_entry_counted) {
            return {*why};
        }
    }
    return {};
}

Mechanisms overstated_end(const Evidence& evidence, const Scene& scene) {
    bool const is_beyond =
        std::ranges::any_of(logs_in_use(evidence, scene), [](const broker::Replica* replica) {
            const wal::Wal& log = replica->wal();
            return std::max(log.progress().stored(), log.progress().flushed()) >
                   log.progress().last_index();
        });
    return Mechanisms{}.add_if(is_beyond, Mechanism::replaced_entry_counted);
}

Mechanisms missing_file(const Evidence& evidence, const Scene& scene) {
    bool const has_removed =
        std::ranges::any_of(logs_in_use(evidence, scene), [&](const broker::Replica* replica) {
            return std::ranges::any_of(
                evidence.truth.files(scene.number, replica->partition()).early_removals,
                &EarlyRemoval::base_under_way);
        });
    return Mechanisms{}
        .add_if(has_removed, Mechanism::segment_removed_early)
        .add_if(has_misnamed_segment(scene.disk->files()), Mechanism::segment_misnamed);
}

Mechanisms stalled_log(const Evidence& evidence, const Scene& scene) {
    if (scene.node == nullptr || !scene.disk->operations().none_in_flight()) {
        return {};
    }
    for (const broker::Replica* const replica : logs_in_use(evidence, scene)) {
        const wal::Wal& log = replica->wal();
        if (log.space().is_short() || log.next_deadline() != Time::never() ||
            evidence.truth.written_log(scene.number, replica->partition()).last_index() <=
                log.progress().stored()) {
            continue;
        }
        const broker::Probes& probes = scene.node->probes();
        bool const knows_writes = probes.count(broker::Probe::wal_append_done) >=
                                  probes.count(broker::Probe::wal_append_submitted);
        // The probes count for all logs of the broker, so they can hide a missed completion.
        return Mechanisms{Mechanism::completion_missed}.add_if(knows_writes,
                                                               Mechanism::sync_never_submitted);
    }
    return {};
}

}  // namespace brokersim
