// Which frames of a log are proven durable: by another segment, a later durable frame or a slot of
// the hard state.
//
// If a proven frame is damaged, a recovery must report it. A damaged frame at the end of the log
// that is not proven looks like a torn tail, and the recovery cuts it.
#pragma once

#include "sim/oracle/disk/replica_files.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace brokersim {

struct FrameSpan {
    std::uint32_t inode = 0;
    std::uint64_t offset = 0;
    std::uint64_t end = 0;
};

/// Of a file, by inode: only frames that end behind this offset are wanted.
using WantedBehind = std::function<std::uint64_t(std::uint32_t)>;

/// Ascending within each file. wanted: by default all.
[[nodiscard]] std::vector<FrameSpan> proven_frames(const ReplicaFiles& files,
                                                   const WantedBehind& wanted = {});
/// The durable frames at the end of the log that nothing on the disk proves. Ascending, of one
/// file. Bytes that cannot be read prove nothing.
[[nodiscard]] std::vector<FrameSpan> unproven_frames(const ReplicaFiles& files,
                                                     const Unreadable& unreadable = {});
/// The files of the durable log, by inode, the newest last.
[[nodiscard]] std::vector<std::uint32_t> chain_files(const ReplicaFiles& files);
/// The file of the base that a recovery would use, if there is one.
[[nodiscard]] std::vector<std::uint32_t> base_files(const ReplicaFiles& files);

/// A segment whose name and size its successor records, or else the hard state.
struct RecordedSegment {
    std::uint32_t inode = 0;
    bool is_newest = false;
    std::vector<FrameSpan> frames;  // the durable ones within that size, without their padding
};
std::vector<RecordedSegment> recorded_segments(const ReplicaFiles& files);

}  // namespace brokersim
