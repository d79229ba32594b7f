// Functions of a single host: the errors and damage of its disk, and whether it runs freely.
#include "sim/world/host.h"

#include <algorithm>

namespace brokersim {

DiskTrouble trouble_of(const VirtualDisk& disk) {
    const DiskFaults& faults = disk.faults();
    return {faults.errors.reported(), faults.errors.refused(), faults.damage.bad_reads(),
            faults.damage.persistent_bad_reads(), faults.errors.failed_cleanups()};
}

bool Host::has_stored_logs(const broker::Topics& topics) const {
    return std::ranges::all_of(topics.partitions(), [this](const broker::PartitionInfo& info) {
        const broker::Replica* const own = serving(info.id);
        return own == nullptr || own->raft().stable() >= own->raft().log().last_index();
    });
}

bool Host::met_trouble(const broker::WalTuning& tuning) const {
    DiskTrouble const now = trouble_of(*disk);
    const DiskTrouble& before = process.trouble_before;
    bool const rejects_syncs = !tuning.preallocate || disk->files().spec().traits.copy_on_write;
    bool const no_space = rejects_syncs && tuning.durability != broker::Durability::fsync &&
                          now.refusals > before.refusals;
    return now.errors > before.errors || no_space || now.damage > before.damage;
}

bool Host::met_permanent_damage() const {
    return disk->faults().damage.persistent_bad_reads() > process.trouble_before.permanent_damage;
}

Scene Host::scene() const {
    return {number, up() ? node() : nullptr, disk.get(),
            process.recovered ? Mechanisms{} : last_false_claims};
}

bool Host::runs_freely(Time now) const {
    return up() && node()->serving() && !running.stopping && !limits.memory.any() &&
           !is_delayed(now);
}

bool Host::is_idle(Time now) const {
    return runs_freely(now) && process.event == nullptr && inbox.backlog.empty() &&
           disk->operations().none_in_flight();
}

}  // namespace brokersim
