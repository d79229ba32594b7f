// Where the parts of a log lie on its disk, for the faults that aim at them.
#pragma once

#include "sim/oracle/disk/replica_files.h"

#include <cstdint>
#include <vector>

namespace brokersim {

struct FrameSpan {
    std::uint32_t inode = 0;
    std::uint64_t offset = 0;
    std::uint64_t end = 0;
};

/// The durable frames in the segments that the base has not replaced, in the order of the log.
[[nodiscard]] std::vector<FrameSpan> durable_frames(const ReplicaFiles& files);
/// The files of the durable log, by inode, the newest last.
[[nodiscard]] std::vector<std::uint32_t> chain_files(const ReplicaFiles& files);
/// The file of the base that a recovery would use, if there is one.
[[nodiscard]] std::vector<std::uint32_t> base_files(const ReplicaFiles& files);

}  // namespace brokersim
