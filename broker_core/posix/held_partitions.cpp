// The file has the ids of the partitions, ascending, one on each line.
#include "broker_core/posix/held_partitions.h"

#include "broker_core/broker/tombstone.h"
#include "broker_core/wal/frame.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>

namespace broker::posix {
namespace {

std::string lines_of(const std::set<PartitionId>& partitions) {
    std::string text;
    for (PartitionId const partition : partitions) {
        text += fmt::format("{}\n", partition.value());
    }
    return text;
}

}  // namespace

Result<HeldPartitions> HeldPartitions::read(PosixDisk& disk) {
    HeldPartitions found;
    auto const parse = [&](std::istream& lines) {
        for (std::uint32_t id = 0; lines >> id;) {
            found.held_.emplace(id);
        }
    };
    return found.file_.read(disk, parse, [&] { return lines_of(found.held_); }).map([&] {
        return found;
    });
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
    return file_.store(disk, [this] { return lines_of(held_); });
}

}  // namespace broker::posix
