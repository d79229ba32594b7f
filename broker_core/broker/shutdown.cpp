// The states of a graceful stop, and the condition that ends each.
#include "broker_core/broker/shutdown.h"

#include "broker_core/base/check.h"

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

void Shutdown::on_stop(Time now) {
    if (state_ != NodeState::running) {
        return;
    }
    state_ = NodeState::stopping;
    grace_deadline_ = now + env_.tuning.broker.shutdown_grace;
    env_.probes.reached(Probe::shutdown_started);
    for (const std::unique_ptr<Replica>& replica : replicas_.all()) {
        if (!replica) {
            continue;
        }
        replica->announce_stop();
        if (replica->wal().writer().has_open_group()) {
            env_.probes.reached(Probe::shutdown_with_open_group);
        }
        if (replica->has_waiters()) {
            env_.probes.reached(Probe::shutdown_with_waiters);
        }
    }
}

void Shutdown::advance(Time now) {
    CHECK(state_ > NodeState::running && state_ < NodeState::closed);
    if (state_ == NodeState::stopping) {
        state_ = NodeState::draining;
        env_.probes.reached(Probe::shutdown_draining);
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
        env_.probes.reached(Probe::shutdown_synced);
        close(Exit::clean);
        return;
    }
    if (now >= grace_deadline_) {
        env_.probes.reached(Probe::shutdown_grace_exceeded);
        close(Exit::unclean);
    }
}

void Shutdown::begin_final_commit() {
    state_ = NodeState::final_commit;
    env_.probes.reached(Probe::shutdown_drained);
    for (const std::unique_ptr<Replica>& replica : replicas_.all()) {
        if (replica && replica->serving()) {
            replicas_.touch(replica->partition()).closing().begin_final_commit();
        }
    }
}

bool Shutdown::finally_committed() {
    return all_done(replicas_.all(), awaited_, [](const auto& replica) {
        return !replica || !replica->serving() || replica->closing().finally_committed();
    });
}

void Shutdown::begin_handover(Time now) {
    state_ = NodeState::handover;
    env_.probes.reached(Probe::shutdown_committed);
    // A transfer that takes longer is abandoned (Raft thesis 3.10).
    handover_deadline_ = now + env_.tuning.raft.transfer_timeout;
    offered_.clear();
    for (const std::unique_ptr<Replica>& replica : replicas_.all()) {
        if (replica && replica->leads() &&
            replicas_.touch(replica->partition()).served().offer_leadership(now)) {
            offered_.push_back(replica->partition());
        }
    }
}

bool Shutdown::handed_over() {
    return all_done(offered_, awaited_, [this](PartitionId partition) {
        return replicas_.leading(partition) == nullptr;
    });
}

void Shutdown::begin_syncing() {
    state_ = NodeState::syncing;
    handover_deadline_ = Time::never();
    env_.probes.reached(handed_over() ? Probe::shutdown_handed_over
                                      : Probe::shutdown_handover_gave_up);
    for (const std::unique_ptr<Replica>& replica : replicas_.all()) {
        if (replica && replica->serving()) {
            replicas_.touch(replica->partition()).closing().flush();
        }
    }
}

/// Writes the clean-shutdown marks once everything else is durable; returns whether the marks are
/// durable, too. A replica that never served has written nothing since its boot, so its log keeps
/// the mark it had, if any. A partition being deleted needs no mark, and its files may be removed
/// meanwhile: only its deletion mark has to be durable.
bool Shutdown::marked() {
    // begin_syncing() touches every serving replica; then a log advances only in its own steps.
    std::vector<PartitionId> stepped{replicas_.stepped().begin(), replicas_.stepped().end()};
    std::ranges::sort(stepped);
    for (PartitionId const partition : stepped) {
        const Replica* const own = replicas_.get(partition);
        if (own == nullptr || !own->serving() || replicas_.is_deleted(partition) ||
            replicas_.touch(partition).closing().mark_clean()) {
            unmarked_.erase(partition);
        } else {
            unmarked_.insert(partition);
        }
    }
    return unmarked_.empty() && lifecycle_.are_marks_durable();
}

void Shutdown::close(Exit exit) {
    CHECK(state_ < NodeState::closed);
    for (const std::unique_ptr<Replica>& replica : replicas_.all()) {
        if (replica && replica->leads() && replica->raft().leadership().transferring()) {
            env_.facts.push_back(Fact{.kind = FactKind::transfer_failed,
                                      .partition = replica->partition(),
                                      .term = replica->raft().term(),
                                      .reason = "the broker stopped before the target took over"});
        }
    }
    exit_ = exit;
    state_ = NodeState::closed;
    grace_deadline_ = Time::never();
}

}  // namespace broker
