// Adds up the unused space at the end of a broker's segments, and counts obsolete files.
#include "sim/world/space_rule.h"

#include "broker_core/wal/frame.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <vector>

namespace brokersim {

namespace {

/// Segments tolerated per partition: the one in use, the next one, and one that is about to be
/// removed.
constexpr std::uint64_t segments_in_reserve = 3;

std::vector<const DiskFile*> segments_of(const DiskFiles& files) {
    std::vector<const DiskFile*> segments;
    for (const auto& [name, inode] : files.names()) {
        std::optional<broker::wal::ParsedName> const parsed = broker::wal::parse_name(name);
        if (parsed && parsed->segment != broker::SegmentId{}) {
            segments.push_back(&files.contents().at(inode));
        }
    }
    return segments;
}

/// By partition, the number of segments whose entries the snapshot replaces entirely. These are the
/// segments before the last one that begins at or before the log's first index.
std::vector<std::uint64_t> replaced_segments(const Host& host, std::size_t partitions) {
    const DiskFiles& files = host.disk->files();
    std::vector<std::uint64_t> replaced(partitions);
    std::vector<std::uint64_t> before(partitions);
    for (const auto& [name, inode] : files.names()) {  // ascending by segment
        std::optional<broker::wal::ParsedName> const parsed = broker::wal::parse_name(name);
        if (!parsed || parsed->kind != broker::wal::ParsedName::Kind::segment ||
            parsed->partition.value() >= partitions) {
            continue;
        }
        const broker::Replica* const replica = host.serving(parsed->partition);
        const DiskFile& file = files.contents().at(inode);
        std::optional<broker::wal::SegmentHeader> const header = broker::wal::decode_segment_header(
            file.read(0, std::min<std::uint64_t>(file.size, broker::wal::segment_header_bytes)));
        std::uint32_t const number = parsed->partition.value();
        if (replica != nullptr && header &&
            header->first_index <= replica->raft().log().first_index()) {
            replaced[number] = before[number];
        }
        ++before[number];
    }
    return replaced;
}

void check_replaced(const Host& host, const broker::Topics& topics, Violations& violations) {
    std::vector<std::uint64_t> const by_partition =
        replaced_segments(host, topics.partitions().size());
    for (const broker::PartitionInfo& info : topics.partitions()) {
        // Skip a log that is still compacting on a disk of limited size: a disk that was not healed
        // may stay too full for the snapshot file.
        const broker::Replica* const replica = host.serving(info.id);
        if (host.disk->files().spec().capacity != 0 && replica != nullptr &&
            replica->wal().compacting()) {
            continue;
        }
        std::uint64_t const replaced = by_partition[info.id.value()];
        violations.checked(Rule::l8);
        if (replaced > segments_in_reserve) {
            violations.add("L8.replaced", host.number, [&] {
                return fmt::format("n{} keeps {} segments of {} that a snapshot has replaced",
                                   host.number, replaced, topics.label(info.id));
            });
        }
    }
}

/// L8.files: counts snapshot files, of which a log needs only one, and index files of removed
/// segments.
void check_leftovers(const Host& host, const broker::Topics& topics, Violations& violations) {
    constexpr std::string_view index_suffix = ".index";
    const auto& names = host.disk->files().names();
    std::map<broker::PartitionId, std::uint64_t> counts;
    for (const auto& [name, inode] : names) {
        bool const is_index = name.ends_with(index_suffix);
        if (!is_index && !name.ends_with(".base")) {
            continue;
        }
        std::string const owner =
            is_index ? name.substr(0, name.size() - index_suffix.size()) + ".log" : name;
        std::optional<broker::wal::ParsedName> const parsed = broker::wal::parse_name(owner);
        if (parsed && (!is_index || !names.contains(owner))) {
            ++counts[parsed->partition];
        }
    }
    for (const auto& [partition, count] : counts) {
        violations.checked(Rule::l8);
        if (count > segments_in_reserve && host.serving(partition) != nullptr) {
            violations.add("L8.files", host.number, [&] {
                return fmt::format("n{} keeps {} snapshots or indexes of removed segments of {}",
                                   host.number, count, topics.label(partition));
            });
        }
    }
}

/// L8.files: counts temporary files, and segments that are not in the chain leading back from the
/// newest one.
void check_orphans(const Host& host, const DiskTruth& truth, const broker::Topics& topics,
                   Violations& violations) {
    std::map<broker::PartitionId, std::uint64_t> counts;
    for (const auto& [name, inode] : host.disk->files().names()) {
        std::optional<broker::wal::ParsedName> const parsed = broker::wal::parse_name(name);
        if (parsed && parsed->kind == broker::wal::ParsedName::Kind::temporary) {
            ++counts[parsed->partition];
        }
    }
    for (const broker::PartitionInfo& info : topics.partitions()) {
        std::uint64_t& count = counts[info.id];
        for (const Segment& segment : truth.files(host.number, info.id).segments) {
            count += segment.linked && segment.passed_over ? 1U : 0U;
        }
        violations.checked(Rule::l8);
        if (count > segments_in_reserve && host.serving(info.id) != nullptr) {
            violations.add("L8.files", host.number, [&] {
                return fmt::format("n{} keeps {} temporary files or abandoned segments of {}",
                                   host.number, count, topics.label(info.id));
            });
        }
    }
}

/// Whether the broker may rightly keep files that it does not use. All files of a damaged log stay
/// until a leader sends entries, since they may be the only copy. For a deleted topic that may
/// never happen.
bool keeps_damaged_files(const Host& host, const broker::Topics& topics) {
    const std::vector<broker::PartitionInfo>& partitions = topics.partitions();
    return std::any_of(partitions.begin(), partitions.end(), [&](const broker::PartitionInfo& one) {
        const broker::Replica* const replica = host.serving(one.id);
        // A forced reconfiguration lets a damaged log vote before any entry arrives.
        return replica != nullptr &&
               (!replica->raft().ballot().can_vote() ||
                (replica->raft().membership().is_forced() &&
                 host.node()->probes().count(broker::Probe::wal_damage_found) > 0));
    });
}

}  // namespace

void check_space(const Host& host, const DiskTruth& truth, const RunConfig& config,
                 const broker::Topics& topics, Violations& violations) {
    // Leftover files are legal after a failed removal: a broker retries it only when it needs the
    // space, or at its next start.
    bool const has_failed_cleanup =
        trouble_of(*host.disk).failed_cleanups > host.process.trouble_before.failed_cleanups;
    if (keeps_damaged_files(host, topics) || has_failed_cleanup) {
        return;
    }
    // A snapshot that is being written replaces segments that the broker removes next.
    if (host.disk->operations().none_in_flight()) {
        check_replaced(host, topics, violations);
        check_leftovers(host, topics, violations);
    }
    // The log writer prepares segments for entries that it has yet to write.
    if (!host.has_stored_logs(topics)) {
        return;
    }
    if (host.disk->operations().none_in_flight()) {
        check_orphans(host, truth, topics, violations);
    }
    std::size_t const partitions = topics.partitions().size();
    std::vector<const DiskFile*> const segments = segments_of(host.disk->files());
    // A segment also ends early when the next frame does not fit. That frame is in another segment,
    // so the fullest segment bounds its size.
    std::uint64_t largest_frame = 0;
    for (const DiskFile* const segment : segments) {
        largest_frame = std::max<std::uint64_t>(largest_frame, segment->written_end);
    }
    std::uint64_t unused = 0;
    for (const DiskFile* const segment : segments) {
        std::uint64_t const needed = segment->written_end + largest_frame;
        unused += segment->size - std::min(segment->size, needed);
    }
    std::uint64_t const most = partitions * segments_in_reserve * config.tuning.wal.segment_bytes;
    violations.checked(Rule::l8);
    if (unused > most) {
        violations.add("L8", host.number, [&] {
            return fmt::format(
                "n{} holds {} KiB of disk space that it allocated and does not use; {} partitions "
                "need at most {} KiB, {} times tuning.wal.segment_bytes each",
                host.number, unused / 1024, partitions, most / 1024, segments_in_reserve);
        });
    }
}

}  // namespace brokersim
