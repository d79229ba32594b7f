// Triggers the planned power cut, and records the state of each disk after it.
#include "sim/world/power_cuts.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"
#include "sim/world/cluster.h"
#include "sim/world/processes.h"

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

void PowerCuts::look() {
    if (setting_.phase != Phase::warm_up && setting_.phase != Phase::run) {
        return;
    }
    std::uint64_t activity = 0;
    for (const Host& host : cluster_.hosts()) {
        activity += host.disk->operations().submitted() + host.disk->operations().completed();
    }
    if (instants_ != nullptr && std::exchange(disk_activity_, activity) != activity) {
        instants_->push_back(setting_.scheduler.events());
    }
    if (cut_ != nullptr && setting_.scheduler.events() == cut_->event) {
        cut_power();
    }
}

void PowerCuts::cut_power() {
    CHECK(cut_->remains.size() == cluster_.hosts().size());
    for (std::uint32_t host = 0; host < cluster_.hosts().size(); ++host) {
        processes_.crash_with(host, CrashKind::power,
                              Survival{CrashShape::drawn, cut_->remains[host]});
        setting_.scheduler.push(setting_.now() + cut_->down,
                                Work{WorkKind::node_start, host, 0, 0});
    }
    for (const Host& host : cluster_.hosts()) {
        std::vector<AfterCut>& held = after_cut_.emplace_back();
        std::uint64_t const disk = hash_of(host.disk->files().image());
        for (const broker::PartitionInfo& info : setting_.topics.partitions()) {
            const FoldedLog& log = oracle_.truth().durable_log(host.number, info.id);
            const Link* const last = log.at(log.last_index());
            held.push_back(AfterCut{log.last_index(), last == nullptr ? 0 : last->chain,
                                    oracle_.truth().hard_state(host.number, info.id), disk});
        }
    }
}

}  // namespace brokersim
