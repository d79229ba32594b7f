// Compares what a start has read with the truth of the disk.
#include "sim/oracle/post_mortem/recovery.h"

#include "sim/oracle/post_mortem/storage.h"

#include <algorithm>
#include <variant>

namespace brokersim {
namespace {

/// The largest term that any broker has stored.
Term latest_term(const Evidence& evidence, PartitionId partition) {
    Term latest;
    for (std::uint32_t node = 1; node <= evidence.topics.brokers(); ++node) {
        latest = std::max(latest, evidence.truth.hard_state(node, partition).term);
    }
    return latest;
}

/// Why a log ends in a later term than its hard state has, if one does.
Mechanisms log_ahead_of_term(const Evidence& evidence, const Scene& scene) {
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const FoldedLog& log = evidence.truth.written_log(scene.number, info.id);
        const Link* const last = log.at(log.last_index());
        // A single broker may just have failed to store the term of its own entry.
        bool const may_be_damage = scene.read_wrong_bytes || evidence.topics.brokers() > 1;
        if (may_be_damage && last != nullptr && last->term > latest_term(evidence, info.id)) {
            return {Mechanism::damage_accepted};
        }
        if (last != nullptr && last->term > evidence.truth.hard_state(scene.number, info.id).term) {
            return {Mechanism::entries_before_term};
        }
    }
    return {};
}

/// A broker that recovers has built a log that is not the one it wrote.
Mechanisms misread_log(const Evidence& evidence, const Scene& scene, const Breach& breach) {
    if (Mechanisms const found = log_ahead_of_term(evidence, scene); !found.empty()) {
        return found;
    }
    bool has_truncation = false;
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        for (const Segment& segment : evidence.truth.files(scene.number, info.id).segments) {
            has_truncation = has_truncation ||
                             std::ranges::any_of(segment.frames(),
                                                 [](const Frame& frame) { return frame.truncate; });
        }
    }
    // An entry that no broker ever had can only come from a torn write.
    bool const is_torn = breach.id == "R3" && !has_truncation;
    return Mechanisms{}
        .add_if(scene.read_wrong_bytes || is_torn, Mechanism::damage_accepted)
        .add_if(has_truncation, Mechanism::truncation_not_replayed);
}

/// Whether a replica is a candidate or a leader.
bool has_role(const Evidence& evidence, const Scene& scene) {
    return std::ranges::any_of(evidence.topics.partitions(), [&](const auto& info) {
        const broker::Replica* const replica = scene.serving(info.id);
        return replica != nullptr &&
               !std::holds_alternative<broker::raft::Follower>(replica->raft().role());
    });
}

}  // namespace

Mechanisms garbled_hard_state(const Evidence& evidence, const Scene& scene) {
    auto const is_garbled = [&](const HardState& state) {
        // Record batches name terms as leader epochs, so no election goes beyond 31 bits.
        return std::max(state.term, state.floor) > Term{INT32_MAX} ||
               state.vote.value() > evidence.topics.brokers();
    };
    bool const has_one = std::ranges::any_of(evidence.topics.partitions(), [&](const auto& info) {
        const broker::Replica* const replica = scene.serving(info.id);
        return is_garbled(evidence.truth.hard_state(scene.number, info.id)) ||
               (replica != nullptr && is_garbled(replica->raft().ballot().hard_state()));
    });
    return Mechanisms{}.add_if(has_one, Mechanism::hard_state_misread);
}

Mechanisms missed_damage(const Evidence& /*evidence*/, const Scene& scene) {
    return scene.inherited.reads.missed_damage
               ? Mechanisms{Mechanism::damage_read_back, Mechanism::damage_accepted}
               : Mechanisms{};
}

Mechanisms wrong_recovery(const Evidence& evidence, const Scene& scene, const Breach& breach) {
    if (breach.id == "R24.damage") {
        return scene.inherited.mistakes;
    }
    if (breach.id == "R24.start") {
        return log_ahead_of_term(evidence, scene);
    }
    if (breach.id == "R9.vote") {  // a start copies what it has read to a new file
        return {Mechanism::hard_state_misread};
    }
    if (breach.is_any_of({"R14", "R19.role"})) {
        return Mechanisms{}.add_if(has_role(evidence, scene), Mechanism::role_survives_restart);
    }
    if (breach.is_any_of({"CHECK", "R3", "R14.term", "R14.gap"})) {
        return misread_log(evidence, scene, breach);
    }
    if (breach.is_any_of({"R24", "B16"})) {
        if (Mechanisms const found = false_claim(evidence, scene); !found.empty()) {
            return found;
        }
        return Mechanisms{Mechanism::recovery_drops_entries}
            .add_if(scene.read_wrong_bytes, Mechanism::misread_taken_for_end)
            .add_if(scene.read_damage, Mechanism::damage_taken_for_end);
    }
    return {};
}

}  // namespace brokersim
