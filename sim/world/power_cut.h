// A power cut: every machine of the cluster loses power at the same instant, each disk keeps its
// own share of unsynced data, and all machines start again together.
#pragma once

#include "broker_core/base/hard_state.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"

#include <compare>
#include <cstdint>
#include <vector>

namespace brokersim {

/// Which unsynced data survives a power loss: all, none, or either with one torn sector.
enum class Remains : std::uint8_t {
    keep_all,  // everything, including directory entries
    drop_all,  // nothing
    min_torn,  // the first half of the first sector
    max_torn,  // everything but the second half of the last sector
};
inline constexpr std::uint32_t remains_count = 4;

struct PowerCut {
    std::uint64_t event = 0;       // the power fails right after the event with this number
    std::vector<Remains> remains;  // by broker
    broker::Duration down{20'000'000};
};

/// The durable state of one partition on one disk after the cut.
struct AfterCut {
    broker::LogIndex end;
    std::uint64_t chain = 0;  // the chain hash of the entries up to `end`
    broker::HardState state;
    /// A hash of all file names and contents on the disk. Two disks with the same log end, term and
    /// vote may still recover differently because of torn bytes.
    std::uint64_t disk = 0;

    friend bool operator==(const AfterCut&, const AfterCut&) = default;
};

}  // namespace brokersim
