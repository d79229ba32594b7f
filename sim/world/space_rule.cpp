// Counts the files and the bytes on a broker's disk that it does not need.
#include "sim/world/space_rule.h"

#include "broker_core/wal/frame.h"
#include "sim/oracle/budgets.h"

#include <map>

namespace brokersim {

namespace {

using broker::wal::ParsedName;

/// The files of one partition on one disk, counted by kind.
struct FileCounts {
    std::uint64_t segments = 0;
    std::uint64_t replaced = 0;   // segments before the last one that the snapshot reaches
    std::uint64_t obsolete = 0;   // snapshots, and indexes of removed segments
    std::uint64_t abandoned = 0;  // temporary files, and segments outside the chain of the newest
};

std::map<PartitionId, FileCounts> count_files(const Host& host) {
    constexpr std::string_view index_suffix = ".index";
    const DiskFiles& files = host.disk->files();
    std::map<PartitionId, FileCounts> all;
    for (const auto& [name, inode] : files.names()) {  // ascending by segment
        bool const is_index = name.ends_with(index_suffix);
        std::string const owner =
            is_index ? name.substr(0, name.size() - index_suffix.size()) + ".log" : name;
        std::optional<ParsedName> const parsed = broker::wal::parse_name(owner);
        const broker::Replica* const replica = parsed ? host.serving(parsed->partition) : nullptr;
        if (replica == nullptr) {
            continue;
        }
        FileCounts& counts = all[replica->partition()];
        if (is_index ? !files.names().contains(owner) : parsed->kind == ParsedName::Kind::base) {
            ++counts.obsolete;
        } else if (parsed->kind == ParsedName::Kind::temporary) {
            ++counts.abandoned;
        } else if (!is_index && parsed->kind == ParsedName::Kind::segment) {
            const DiskFile& file = files.contents().at(inode);
            auto const header = broker::wal::decode_segment_header(file.read(
                0, std::min<std::uint64_t>(file.size, broker::wal::segment_header_bytes)));
            if (header && header->first_index <= replica->raft().log().first_index()) {
                counts.replaced = counts.segments;
            }
            ++counts.segments;
        }
    }
    return all;
}

/// A segment also ends early when the next frame does not fit. That frame is in another segment, so
/// the fullest segment bounds its size.
std::uint64_t unused_bytes(const DiskFiles& files) {
    std::vector<const DiskFile*> segments;
    std::uint64_t largest_frame = 0;
    for (const auto& [name, inode] : files.names()) {
        std::optional<ParsedName> const parsed = broker::wal::parse_name(name);
        if (parsed && parsed->segment != broker::SegmentId{}) {
            segments.push_back(&files.contents().at(inode));
            largest_frame = std::max<std::uint64_t>(largest_frame, segments.back()->written_end);
        }
    }
    std::uint64_t unused = 0;
    for (const DiskFile* const segment : segments) {
        unused += segment->size - std::min(segment->size, segment->written_end + largest_frame);
    }
    return unused;
}

/// All files of a damaged log stay until a leader sends entries, since they may be the only copy.
/// For a deleted topic that may never happen. And a broker retries a failed removal only when it
/// needs the space, or at its next start.
bool may_keep_files(const Host& host, const broker::Topics& topics) {
    auto const is_damaged = [&](const broker::PartitionInfo& info) {
        const broker::Replica* const replica = host.serving(info.id);
        // A forced reconfiguration lets a damaged log vote before any entry arrives.
        return replica != nullptr &&
               (!replica->raft().ballot().can_vote() ||
                (replica->raft().membership().is_forced() &&
                 host.node()->probes().count(broker::Probe::wal_damage_found) > 0));
    };
    return std::ranges::any_of(topics.partitions(), is_damaged) ||
           trouble_of(*host.disk).failed_cleanups > host.process.trouble_before.failed_cleanups;
}

}  // namespace

void check_space(const Host& host, const Model& model, const Setting& setting,
                 Violations& violations) {
    if (may_keep_files(host, setting.topics)) {
        return;
    }
    const broker::Tuning& tuning = setting.config.tuning;
    // The log writer prepares segments for entries that it has yet to write.
    bool const is_stored = host.has_stored_logs(setting.topics);
    // A snapshot that is being written replaces segments that the broker removes next.
    if (host.disk->operations().none_in_flight()) {
        for (auto [partition, counts] : count_files(host)) {
            auto const count = [&, &name = model[partition].name](const CounterBudget& budget,
                                                                  std::uint64_t files) {
                charge(violations, tuning, budget, {files, host.number, name});
            };
            // A disk that was not healed may stay too full for the snapshot.
            bool const is_compacting = host.disk->files().spec().capacity != 0 &&
                                       host.serving(partition)->wal().compacting();
            for (const Segment& segment : model.disks.files(host.number, partition).segments) {
                counts.abandoned += segment.linked && segment.passed_over ? 1U : 0U;
            }
            count(budgets::replaced_segments, is_compacting ? 0 : counts.replaced);
            count(budgets::obsolete_files, counts.obsolete);
            count(budgets::abandoned_files, is_stored ? counts.abandoned : 0);
        }
    }
    if (is_stored) {
        charge(violations, tuning, budgets::unused_bytes,
               {unused_bytes(host.disk->files()), host.number, {}, model.partitions.size()});
    }
}

}  // namespace brokersim
