// Cuts the power of all brokers at one instant, and records the state of each disk after it.
// Cluster enumeration plays every such instant.
#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "sim/world/world.h"

#include <utility>

namespace brokersim {
namespace {

std::uint64_t hash_of(const DiskImage& image) {
    std::uint64_t hash = 0;
    for (const FileImage& file : image) {
        hash = broker::fold64(hash, broker::hash_text(file.name));
        hash = broker::fold64(hash, broker::hash_bytes(file.content()));
    }
    return hash;
}

}  // namespace

void World::watch_power() {
    if (phase != Phase::warm_up && phase != Phase::run) {
        return;
    }
    std::uint64_t activity = 0;
    for (const Host& host : cluster_.hosts()) {
        activity += host.disk->operations().submitted() + host.disk->operations().completed();
    }
    if (intervention_.disk_events != nullptr &&
        std::exchange(disk_activity_, activity) != activity) {
        intervention_.disk_events->push_back(scheduler.events());
    }
    if (const PowerCut* const cut = intervention_.power_cut;
        cut != nullptr && scheduler.events() == cut->event) {
        cut_power(*cut);
    }
}

void World::cut_power(const PowerCut& cut) {
    CHECK(cut.remains.size() == cluster_.hosts().size());
    for (std::uint32_t host = 0; host < cluster_.hosts().size(); ++host) {
        cluster_.crash_with(host, CrashKind::power, Survival{CrashShape::drawn, cut.remains[host]});
        scheduler.push(scheduler.now() + cut.down, Work{WorkKind::node_start, host, 0, 0});
    }
    for (const Host& host : cluster_.hosts()) {
        std::vector<AfterCut>& held = after_cut_.emplace_back();
        std::uint64_t const disk = hash_of(host.disk->files().image());
        for (const broker::PartitionInfo& info : topics_.partitions()) {
            const FoldedLog& log = oracle_.truth().durable_log(host.number, info.id);
            const Link* const last = log.at(log.last_index());
            held.push_back(AfterCut{log.last_index(), last == nullptr ? 0 : last->chain,
                                    oracle_.truth().hard_state(host.number, info.id), disk});
        }
    }
}

}  // namespace brokersim
