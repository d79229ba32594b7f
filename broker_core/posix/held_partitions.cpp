// The file has the ids of the partitions, ascending, one on each line.
#include "broker_core/posix/held_partitions.h"

#include "broker_core/broker/tombstone.h"
#include "broker_core/posix/whole_file.h"
#include "broker_core/wal/frame.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>

namespace broker::posix {
namespace {

constexpr const char* marker_name = "keeps-list";

std::string lines_of(const std::set<PartitionId>& partitions) {
    std::string text;
    for (PartitionId const partition : partitions) {
        text += fmt::format("{}\n", partition.value());
    }
    return text;
}

}  // namespace

Result<HeldPartitions> HeldPartitions::read(PosixDisk& disk, const Topics& topics,
                                            std::size_t known, BrokerId self) {
    HeldPartitions found;
    auto const parse = [&](std::istream& lines) {
        for (std::uint32_t id = 0; lines >> id;) {
            found.held_.emplace(id);
        }
    };
    if (Result<void> const read =
            found.file_.read(disk, parse, [&] { return lines_of(found.held_); });
        !read) {
        return tl::unexpected{read.error()};
    }
    found.has_marker_ = disk.read_all(marker_name).has_value();
    if (found.has_marker_ && found.held_.empty()) {
        for (const PartitionInfo& info : topics.partitions()) {
            if (info.topic < known && info.replicas.size() > 1 &&
                std::ranges::binary_search(info.replicas, self)) {
                found.add(info.id);
            }
        }
    }
    return found;
}

std::vector<PartitionId> HeldPartitions::missing(PosixDisk& disk) const {
    std::vector<std::string> const names = disk.list();
    std::vector<PartitionId> gone;
    for (PartitionId const partition : held_) {
        if (!std::ranges::binary_search(names, wal::hard_state_name(partition)) &&
            !std::ranges::binary_search(names, deletion_mark_name(partition))) {
            gone.push_back(partition);
        }
    }
    return gone;
}

void HeldPartitions::add(PartitionId partition) {
    if (held_.insert(partition).second) {
        file_.mark_stale();
    }
}

Result<void> HeldPartitions::store(PosixDisk& disk) {
    Result<void> stored = file_.store(disk, [this] { return lines_of(held_); });
    if (stored && !has_marker_ && !held_.empty()) {
        stored = replace_file(disk, marker_name, as_bytes("held-partitions\n"));
        has_marker_ = stored.has_value();
    }
    return stored;
}

}  // namespace broker::posix
