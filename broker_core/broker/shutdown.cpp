// Graceful stop within a grace period: reject new requests, drain, write and sync the composed
// frames, transfer leaderships, mark the logs as clean, close.
//
//   running      -> stopping      on the stop signal. New requests, and those that wait for
//                                 admission, get NOT_LEADER_OR_FOLLOWER; parked fetches end; the
//                                 host accepts no new connections.
//   stopping     -> draining      at once. Admitted requests continue until they are answered.
//   draining     -> final_commit  when every request is answered. The last group of every log is
//                                 closed; every frame composed so far, acks=0 included, is written
//                                 and synced.
//   final_commit -> handover      when that sync completed. Each partition that this node leads is
//                                 offered to an up-to-date peer.
//   handover     -> syncing       when every offered partition has another leader, or the transfer
//                                 timeout expired. From here on the node accepts no input.
//   syncing      -> closed        when entries received meanwhile, hard state and directories are
//                                 synced, and then the clean-shutdown mark of each partition, too.
//   any          -> closed        when the grace period is over: an unclean exit without a mark.
//                                 Unanswered requests end with a closed connection; their fate is
//                                 unknown.
//
// A second signal is handled by the host, as a crash.
#include "broker_core/base/check.h"
#include "broker_core/broker/node.h"

#include <algorithm>

namespace broker {
namespace {

/// As all_of(), but begins with the item that failed last time. Every step of a stop asks, and the
/// partitions finish one by one.
template <class Item, class IsDone>
bool all_done(const std::vector<Item>& items, std::size_t& awaited, IsDone is_done) {
    for (std::size_t left = items.size(); left > 0; --left, ++awaited) {
        if (!is_done(items[awaited % items.size()])) {
            return false;
        }
    }
    return true;
}

}  // namespace

void Node::on_stop(Time now) {
    if (state_ != NodeState::running) {
        return;
    }
    state_ = NodeState::stopping;
    shutdown_deadline_ = now + config_.tuning.broker.shutdown_grace;
    probes_.reached(Probe::shutdown_started);
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (!replica) {
            continue;
        }
        replica->announce_stop();
        if (replica->wal().has_open_group()) {
            probes_.reached(Probe::shutdown_with_open_group);
        }
        if (replica->has_waiters()) {
            probes_.reached(Probe::shutdown_with_waiters);
        }
    }
}

/// Advances through every state whose work is complete, in one step if nothing has to wait.
void Node::advance_shutdown(Time now) {
    if (state_ == NodeState::stopping) {
        state_ = NodeState::draining;
        probes_.reached(Probe::shutdown_draining);
    }
    if (state_ == NodeState::draining && connections_.unanswered() == 0) {
        begin_final_commit();
    }
    if (state_ == NodeState::final_commit && finally_committed()) {
        begin_handover(now);
    }
    if (state_ == NodeState::handover && (now >= handover_deadline_ || handed_over())) {
        begin_syncing();
    }
    if (state_ == NodeState::syncing && marked()) {
        probes_.reached(Probe::shutdown_synced);
        close(true);
        return;
    }
    if (!over() && now >= shutdown_deadline_) {
        probes_.reached(Probe::shutdown_grace_exceeded);
        close(false);
    }
}

void Node::begin_final_commit() {
    state_ = NodeState::final_commit;
    probes_.reached(Probe::shutdown_drained);
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (replica && replica->serving()) {
            touch(replica->partition()).begin_final_commit();
        }
    }
}

bool Node::finally_committed() {
    return all_done(replicas_, awaited_, [](const auto& replica) {
        return !replica || !replica->serving() || replica->finally_committed();
    });
}

void Node::begin_handover(Time now) {
    state_ = NodeState::handover;
    probes_.reached(Probe::shutdown_committed);
    // A transfer that takes longer is abandoned (Raft thesis 3.10).
    handover_deadline_ = now + config_.tuning.raft.transfer_timeout;
    offered_.clear();
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (replica && replica->leads() && touch(replica->partition()).offer_leadership(now)) {
            offered_.push_back(replica->partition());
        }
    }
}

bool Node::handed_over() {
    return all_done(offered_, awaited_, [this](PartitionId partition) {
        return !replicas_[partition.value()]->leads();
    });
}

void Node::begin_syncing() {
    state_ = NodeState::syncing;
    handover_deadline_ = Time::never();
    probes_.reached(handed_over() ? Probe::shutdown_handed_over : Probe::shutdown_handover_gave_up);
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (replica && replica->serving()) {
            touch(replica->partition()).flush();
        }
    }
}

/// Writes the clean-shutdown marks once everything else is durable; returns whether the marks are
/// durable, too. A replica that never served has written nothing since its boot, so its log keeps
/// the mark it had, if any. A partition being deleted needs no mark, and its files may be removed
/// meanwhile: only its deletion mark has to be durable.
bool Node::marked() {
    // begin_syncing() touches every serving replica; then a log advances only in its own steps.
    std::vector<PartitionId> stepped{stepped_.begin(), stepped_.end()};
    std::ranges::sort(stepped);
    for (PartitionId const partition : stepped) {
        const Replica* const own = replica(partition);
        if (own == nullptr || !own->serving() || is_deleted(partition) ||
            touch(partition).mark_clean()) {
            unmarked_.erase(partition);
        } else {
            unmarked_.insert(partition);
        }
    }
    return unmarked_.empty() && std::ranges::all_of(tombstones_, &Tombstone::durable);
}

void Node::close(bool clean) {
    CHECK(!over());
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (replica && replica->leads() && replica->raft().transferring()) {
            facts_.push_back(Fact{.kind = FactKind::transfer_failed,
                                  .partition = replica->partition(),
                                  .term = replica->raft().term(),
                                  .reason = "the broker stopped before the target took over"});
        }
    }
    clean_ = clean;
    state_ = NodeState::closed;
    shutdown_deadline_ = Time::never();
    close_connections();
}

}  // namespace broker
