// Spills at intervals of bytes written to the disks or read back, since memory grows with both.
#include "sim/world/world.h"

#include <algorithm>

namespace brokersim {

void World::spill_if_due() {
    if (!intervention_.spilling.file) {
        return;
    }
    SpillFile& file = *intervention_.spilling.file;
    std::uint64_t written_bytes = 0;
    for (const Host& host : oracle_.hosts) {
        written_bytes += host.disk->files().contents().written_bytes();
    }
    // A spill visits the data of the whole run, so the interval must grow with the run.
    constexpr std::uint64_t parts = 128;
    std::uint64_t const distance =
        std::max(intervention_.spilling.bytes_min, written_bytes / parts);
    if (written_bytes + file.read_bytes() < moved_bytes_ + distance) {
        return;
    }
    moved_bytes_ = written_bytes + file.read_bytes();
    for (const Host& host : oracle_.hosts) {
        host.disk->files().spill(file);
    }
    oracle_.truth().spill(file);
    for (const PartitionModel& partition : oracle_.model().partitions) {
        partition.spill(file);
    }
    oracle_.publish(MemorySpilled{file});
}

}  // namespace brokersim
