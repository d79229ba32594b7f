// Looks at the timers, the admitted requests and the followers of a broker.
#include "sim/oracle/post_mortem/standstill.h"

#include <algorithm>
#include <variant>

namespace brokersim {

Mechanisms overdue_timer(const Evidence& evidence, const Scene& scene) {
    if (scene.node == nullptr || scene.node->next_deadline() > scene.clock) {
        return {};
    }
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica == nullptr || replica->next_deadline() > scene.clock) {
            continue;
        }
        if (replica->wal().next_deadline() <= scene.clock) {
            return {Mechanism::sync_never_submitted};
        }
        // Besides those of the log and of Raft, a replica has only the deadlines of requests.
        return Mechanisms{}.add_if(replica->raft().next_deadline() > scene.clock,
                                   Mechanism::expired_request_kept);
    }
    return Mechanisms{}.add_if(scene.node->metrics().fetches_parked > 0,
                               Mechanism::fetch_wakeup_wrong);
}

Mechanisms leaked_bytes(const Evidence& /*evidence*/, const Scene& scene) {
    bool const leaks =
        scene.node != nullptr && scene.node->admitted_bytes() > 0 &&
        scene.node->metrics().requests_unanswered ==
            scene.node->metrics().requests_waiting + scene.node->metrics().fetches_parked;
    return Mechanisms{}.add_if(leaks, Mechanism::admitted_bytes_leak);
}

Mechanisms lost_member(const Evidence& evidence, const Scene& scene) {
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica == nullptr || !replica->leads()) {
            continue;
        }
        for (const broker::Member& member : replica->raft().configuration().members()) {
            if (member.disk != evidence.truth.disk_of(member.id.value())) {
                return {Mechanism::lost_disk_stays_member};
            }
        }
    }
    return {};
}

Mechanisms lagging_follower(const Evidence& evidence, const Scene& scene) {
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica == nullptr || !replica->leads()) {
            continue;
        }
        const broker::raft::Raft& leader = replica->raft();
        if (std::ranges::any_of(
                std::get<broker::raft::Leader>(leader.role()).peers, [&](const auto& peer) {
                    return leader.hears(peer.member) && peer.progress.match() < leader.stable();
                })) {
            return {Mechanism::follower_not_repaired};
        }
    }
    return {};
}

}  // namespace brokersim
