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

Mechanisms endless_snapshot(const Evidence& evidence, const Scene& scene) {
    // A chunk and its reply take two events, so this transfer fills a quarter of the run.
    bool const fills_run = scene.node != nullptr &&
                           8 * scene.node->probes().count(broker::Probe::snapshot_chunk_sent) >
                               evidence.violations.event();
    return Mechanisms{}.add_if(fills_run, Mechanism::snapshot_never_arrives);
}

Mechanisms leaked_bytes(const Evidence& evidence, const Scene& scene) {
    if (scene.node == nullptr || scene.node->admitted_bytes() == 0) {
        return {};
    }
    bool has_waiters = false;
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        // A batch with acks=0 holds its bytes, without a request, until it is stored.
        if (replica != nullptr && !replica->wal().idle()) {
            return {};
        }
        has_waiters = has_waiters || (replica != nullptr && replica->has_waiters());
    }
    broker::NodeMetrics const metrics = scene.node->metrics();
    bool const has_requests =
        metrics.requests_unanswered > metrics.requests_waiting + metrics.fetches_parked;
    // An admitted request is both unanswered and work for a replica.
    return Mechanisms{}.add_if(!has_waiters || !has_requests, Mechanism::admitted_bytes_leak);
}

Mechanisms recurring_damage(const Evidence& /*evidence*/, const Scene& scene) {
    // After one such stop, the next start must find the damage. Two may have met different damage.
    return Mechanisms{}.add_if(scene.inherited.reads.stops_for_damage > 2,
                               Mechanism::damage_met_again);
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
        if (std::ranges::any_of(std::get<broker::raft::Leader>(leader.role()).peers(),
                                [&](const auto& peer) {
                                    return leader.leadership().hears(peer.member) &&
                                           peer.progress.match() < leader.stable();
                                })) {
            return {Mechanism::follower_not_repaired};
        }
    }
    return {};
}

}  // namespace brokersim
