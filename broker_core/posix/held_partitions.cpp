// The file has the ids of the partitions, ascending, one on each line.
#include "broker_core/posix/held_partitions.h"

#include "broker_core/broker/tombstone.h"
#include "broker_core/posix/whole_file.h"
#include "broker_core/wal/frame.h"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>
#include <string>

namespace broker::posix {
namespace {

constexpr const char* held_file_name = "held-partitions";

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
    Result<Bytes> const content = disk.read_all(held_file_name);
    if (!content) {
        return content.error().code == ErrorCode::not_found ? Result<HeldPartitions>{found}
                                                            : tl::unexpected{content.error()};
    }
    std::string const text{reinterpret_cast<const char*>(content->data()), content->size()};
    std::istringstream lines{text};
    for (std::uint32_t id = 0; lines >> id;) {
        found.held_.emplace(id);
    }
    if (text != lines_of(found.held_)) {
        return fail(
            ErrorCode::damaged,
            "disk: its file held-partitions is unreadable; delete it if no other is missing");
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

Result<void> HeldPartitions::store(PosixDisk& disk) {
    if (!is_stale_ || disk.pending() > 0) {
        return {};
    }
    is_stale_ = false;
    return replace_file(disk, held_file_name, as_bytes(lines_of(held_)));
}

}  // namespace broker::posix
