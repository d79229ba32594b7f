// Which examination applies to which rule, from the disk up to the protocol.
#include "sim/oracle/post_mortem/post_mortem.h"

#include "broker_core/wal/clean_mark.h"
#include "sim/oracle/post_mortem/producers.h"
#include "sim/oracle/post_mortem/recovery.h"
#include "sim/oracle/post_mortem/standstill.h"
#include "sim/oracle/post_mortem/step.h"
#include "sim/oracle/post_mortem/storage.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace brokersim {
namespace {

bool is_about_disks(const Breach& breach) {
    return breach.is_any_of({"R7", "R12", "R16", "R16.append", "R16.candidacy", "R16.copies",
                             "R16.synced", "R17", "R24", "R25", "B9", "B15", "B16"});
}

bool is_about_progress(const Breach& breach) {
    return breach.is_any_of({"L1", "L2", "L3", "L4", "L5", "L5.work", "L6", "L7", "L9"});
}

bool is_about_contents(const Breach& breach) {
    return breach.is_any_of(
        {"R3", "B5.record", "B6.record", "B7", "B12", "B17", "CORRUPT_RECORD", "LOST_ACKED"});
}

bool is_about_producers(const Breach& breach) {
    return breach.is_any_of({"B3", "B9", "B9.refused", "R22.producers", "ACK_OFFSET_MISMATCH",
                             "DUPLICATE", "PRODUCER_REORDER"});
}

/// A graceful stop has not left a whole log with its mark.
Mechanisms wrong_mark(const Evidence& evidence, const Scene& scene) {
    bool const all_marked =
        std::ranges::all_of(evidence.topics.partitions(), [&](const broker::PartitionInfo& info) {
            return evidence.truth.files(scene.number, info.id).segments.empty() ||
                   scene.disk->files().inode_named(broker::wal::clean_mark_name(info.id));
        });
    return {all_marked ? Mechanism::clean_mark_wrong : Mechanism::stop_incomplete};
}

Mechanisms wrong_size(const Evidence& evidence, const Scene& scene) {
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica == nullptr || evidence.logs.has_ended(info.id)) {
            continue;
        }
        const InfoLog& memory = evidence.logs.memory(scene.number, info.id);
        std::uint64_t bytes = 0;
        for (LogIndex index = replica->raft().commit();
             memory.at(index) != nullptr &&
             memory.end_offset(index) > replica->records().log_start().value();
             index = index.previous()) {
            bytes += memory.at(index)->batch_bytes;
        }
        if (bytes != replica->records().retained_bytes()) {
            bool const has_installed =
                scene.node->probes().count(broker::Probe::snapshot_installed) > 0;
            return Mechanisms{Mechanism::size_miscounted}.add_if(
                has_installed, Mechanism::size_wrong_after_install);
        }
    }
    return {};
}

}  // namespace

PostMortem::PostMortem(const Evidence& evidence, std::function<Scene(std::uint32_t)> scene_of)
    : evidence_{evidence}, scene_of_{std::move(scene_of)} {}

Mechanisms PostMortem::examine(const Breach& breach) const {
    if (Mechanisms const found = of_whole_cluster(breach); !found.empty()) {
        return found;
    }
    if (is_about_progress(breach)) {
        return of_standstill(breach);
    }
    if (breach.node == 0) {
        return {};
    }
    Scene const scene = scene_of_(breach.node);
    bool const recovers =
        !scene.files_at_recovery &&
        (scene.event == nullptr || std::holds_alternative<broker::DiskDone>(*scene.event));
    if (Mechanisms const found = recovers ? wrong_recovery(evidence_, scene, breach) : Mechanisms{};
        !found.empty()) {
        return found;
    }
    if (is_about_disks(breach)) {
        if (Mechanisms const found = on_any_broker(breach, &false_claim); !found.empty()) {
            return found;
        }
    }
    if (breach.is_any_of({"R16", "R17", "B15"})) {  // no report of the log shows these promises
        if (Mechanisms const found = lost_write(evidence_, scene); !found.empty()) {
            return found;
        }
    }
    if (breach.id == "CHECK") {
        for (auto* const ask : {&missing_file, &overstated_end}) {
            if (Mechanisms const found = ask(evidence_, scene); !found.empty()) {
                return found;
            }
        }
    }
    if (breach.id == "R17" && scene.node == nullptr) {
        return scene.inherited.mistakes;
    }
    if (breach.is_any_of({"B11.early", "B11.size", "B11.kept"})) {
        return on_any_broker(breach, &wrong_size);
    }
    if (breach.is_any_of({"B15", "B15.mark"})) {
        return wrong_mark(evidence_, scene);
    }
    if (breach.id == "B14") {
        bool const stops = scene.node != nullptr && !scene.node->accepting();
        return Mechanisms{Mechanism::appended_again}.add_if(stops,
                                                            Mechanism::appended_again_at_stop);
    }
    return wrong_step(evidence_, scene, breach);
}

Mechanisms PostMortem::on_any_broker(const Breach& breach,
                                     Mechanisms (*ask)(const Evidence&, const Scene&)) const {
    Mechanisms found = breach.node == 0 ? Mechanisms{} : ask(evidence_, scene_of_(breach.node));
    for (std::uint32_t node = 1; found.empty() && node <= evidence_.topics.brokers(); ++node) {
        found = ask(evidence_, scene_of_(node));
    }
    return found;
}

Mechanisms PostMortem::of_whole_cluster(const Breach& breach) const {
    Mechanisms found = on_any_broker(breach, &garbled_hard_state);
    if (found.empty() && (is_about_contents(breach) || breach.id == "CHECK")) {
        found = on_any_broker(breach, &missed_damage);
    }
    if (found.empty() && is_about_producers(breach)) {
        found = on_any_broker(breach, &early_expiry);
    }
    return found;
}

Mechanisms PostMortem::of_standstill(const Breach& breach) const {
    Mechanisms found = on_any_broker(breach, &stalled_log);
    auto const or_ask = [&](auto* ask, std::initializer_list<std::string_view> ids) {
        if (found.empty() && breach.is_any_of(ids)) {
            found = on_any_broker(breach, ask);
        }
    };
    or_ask(&overdue_timer, {"L5", "L5.work"});
    or_ask(&endless_snapshot, {"L5", "L5.work"});
    if (breach.id != "L7") {  // a stalled disk holds the bytes of requests that have expired
        or_ask(&leaked_bytes, {breach.id});
    }
    or_ask(&recurring_damage, {breach.id});
    or_ask(&lost_member, {"L3"});
    or_ask(&lagging_follower, {"L2", "L3", "L9"});
    return found;
}

}  // namespace brokersim
