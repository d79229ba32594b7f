// The life of a closed group: queued, submitted, written, covered by a sync, durable.
#include "broker_core/wal/group_commit.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <utility>

namespace broker::wal {
namespace {

// A log keeps small buffers for reuse. Large ones are rare, and in a broker with many partitions
// they would add up to more than its records in memory.
constexpr std::size_t kept_buffers_max = 8;
constexpr std::size_t kept_buffer_bytes_max = 16 * 1024;

}  // namespace

Bytes GroupCommit::take_buffer() {
    if (buffers_.empty()) {
        return {};
    }
    Bytes buffer = std::move(buffers_.back());
    buffers_.pop_back();
    return buffer;
}

void GroupCommit::release_buffer(Bytes& bytes) {
    if (buffers_.size() < kept_buffers_max && bytes.capacity() <= kept_buffer_bytes_max) {
        bytes.clear();
        buffers_.push_back(std::move(bytes));
    }
    bytes = Bytes{};
}

void GroupCommit::enqueue(Group&& group) {
    group.size_bytes = group.bytes.size();
    group.hard_state_number = hard_state_.number();
    groups_.push_back(std::move(group));
}

void GroupCommit::truncate(LogEnd kept) {
    for (Group& group : groups_) {
        if (group.last.index > kept.index) {
            group.last = kept;
        }
    }
}

void GroupCommit::discard() {
    groups_.erase_if([](const Group& group) { return !group.submitted; });
    for (Group& group : groups_) {
        group.last = LogEnd{};
        group.truncates = false;
    }
}

bool GroupCommit::on_disk_done(Time now, const DiskDone& done) {
    if (auto const sync = std::ranges::find(syncs_, done.op, &Sync::op); sync != syncs_.end()) {
        if (!groups_.empty() && groups_.front().write == done.op) {
            on_write_and_sync_done(now, done);
        } else {
            on_sync_done(now, sync, done.outcome);
        }
        return true;
    }
    Group* const group = std::ranges::find(groups_, done.op, &Group::write);
    if (group == groups_.end()) {
        return false;
    }
    on_write_done(now, *group, done);
    return true;
}

// ---------------------------------------------------------------------------------------------
// Writes

void GroupCommit::submit_writes(Time now, bool is_awaited) {
    if (groups_.back().submitted) {
        return;
    }
    for (Group& group : groups_) {
        if (!group.submitted) {
            if (group.segment != segments_.active().id ||
                writes_in_flight_ >= env_.tuning.max_inflight_writes) {
                return;
            }
            // An entry must not be durable before its term is: otherwise a restart could find a log
            // that is ahead of the node's current term.
            if (group.hard_state_number > hard_state_.durable_number()) {
                return;
            }
            group.submitted = true;
            ++writes_in_flight_;
            env_.probes.reached(Probe::wal_write_submitted);
            if (is_awaited || !try_write_and_sync(now)) {
                write(group, 0);
            }
        }
        if (group.truncates) {
            return;  // nothing after a truncation is written before it is durable
        }
    }
}

/// A group that is alone shares its sync with no other, so it need not wait for its write first.
inline bool GroupCommit::try_write_and_sync(Time now) {
    if (env_.tuning.durability != Durability::fsync || groups_.size() > 1 || !syncs_.empty()) {
        return false;
    }
    Group& group = groups_.front();
    if (!env_.disk.try_write_and_sync(env_.ops.peek(), segments_.active().file.handle(),
                                      group.offset, group.bytes)) {
        return false;
    }
    group.write = env_.ops.draw();
    group.covered = true;
    syncs_.push_back(Sync{group.write, now, 1});
    env_.probes.reached(Probe::wal_sync_started);
    return true;
}

inline void GroupCommit::on_write_and_sync_done(Time now, const DiskDone& done) {
    Group& group = groups_.front();
    if (done.outcome == DiskOutcome::ok && done.missing > 0) {  // the sync has not happened
        syncs_.clear();
        group.covered = false;
        on_write_done(now, group, done);
        return;
    }
    group.write = OpId{};
    if (done.outcome == DiskOutcome::ok) {
        mark_written(now, group);
    }
    on_sync_done(now, syncs_.begin(), done.outcome);
}

/// Submits the bytes of the group from this one on.
void GroupCommit::write(Group& group, std::uint64_t from) {
    group.write = env_.ops.draw();
    env_.disk.write(group.write, segments_.active().file.handle(), group.offset + from,
                    ByteSpan{group.bytes}.subspan(from));
}

void GroupCommit::on_write_done(Time now, Group& group, const DiskDone& done) {
    bool const dropped = std::exchange(group.dropped, false) && done.outcome == DiskOutcome::ok;
    group.rejected = dropped || done.outcome == DiskOutcome::no_space;
    if (group.rejected) {
        group.write = OpId{};
    } else if (done.outcome != DiskOutcome::ok) {
        failed_ = true;
    } else if (done.missing > 0) {
        CHECK(done.missing < group.bytes.size());
        env_.probes.reached(Probe::wal_write_continued);
        write(group, group.bytes.size() - done.missing);
    } else {
        mark_written(now, group);
    }
}

void GroupCommit::mark_written(Time now, Group& group) {
    CHECK(writes_in_flight_ > 0);
    --writes_in_flight_;
    group.written = true;
    group.written_at = now;
    group.write = OpId{};
    metrics_.written_bytes += group.size_bytes;
    env_.probes.reached(Probe::wal_append_done, group.frames);
    // A frame can be read back only if all frames before it can, so only a prefix counts.
    LogIndex const before = progress_.written();
    LogEnd written{before, Term{}};
    for (const Group& candidate : groups_) {
        if (!candidate.written) {
            break;
        }
        if (candidate.last.index > written.index) {
            written = candidate.last;
        }
    }
    if (written.index > before) {
        progress_.raise_written(written);
    }
    if (env_.tuning.durability != Durability::fsync) {
        env_.probes.reached(Probe::wal_stored_unsynced, written.index.value() - before.value());
        release_buffer(group.bytes);
        merge_written();
    }
}

/// Merges written groups that wait for a sync, so that a mode that syncs rarely does not accumulate
/// a long list of groups.
void GroupCommit::merge_written() {
    std::size_t at = 0;
    while (at + 1 < groups_.size() && groups_[at].written && groups_[at + 1].written) {
        Group& left = groups_[at];
        Group& right = groups_[at + 1];
        if (left.covered || right.covered || left.segment != right.segment) {
            ++at;
            continue;
        }
        right.frames += left.frames;
        right.size_bytes += left.size_bytes;
        right.offset = left.offset;
        right.written_at = std::min(left.written_at, right.written_at);
        right.truncates = left.truncates || right.truncates;
        groups_.erase(&left, &right);
    }
}

// ---------------------------------------------------------------------------------------------
// Syncs

/// oldest: the oldest written group that no sync covers yet.
bool GroupCommit::sync_due(Time now, const Group& oldest) const {
    const WalTuning& tuning = env_.tuning;
    if (tuning.durability == Durability::fsync) {
        return true;
    }
    // A segment must be completely synced before the next one is used.
    if (!next_.queue().empty() || frontier_ < sync_asked_) {
        env_.probes.reached(Probe::wal_sync_asked);
        return true;
    }
    if (tuning.durability == Durability::none) {
        return false;
    }
    if (now >= oldest.written_at + tuning.sync_interval) {
        env_.probes.reached(Probe::wal_sync_by_time);
        return true;
    }
    std::uint64_t unsynced = 0;
    for (const Group& group : groups_) {
        unsynced += group.written && !group.covered ? group.size_bytes : 0;
    }
    if (unsynced >= tuning.sync_bytes) {
        env_.probes.reached(Probe::wal_sync_by_bytes);
        return true;
    }
    return false;
}

Time GroupCommit::deadline() const {
    // If the maximum number of syncs is in flight, the next completion checks again.
    if (env_.tuning.durability != Durability::write_cache ||
        syncs_.size() >= env_.tuning.max_inflight_syncs) {
        return Time::never();
    }
    for (const Group& group : groups_) {
        if (!group.written) {
            break;
        }
        if (!group.covered) {
            return group.written_at + env_.tuning.sync_interval;
        }
    }
    return Time::never();
}

void GroupCommit::maybe_sync(Time now) {
    if (!groups_.front().written || syncs_.size() >= env_.tuning.max_inflight_syncs) {
        return;
    }
    std::uint64_t covered = 0;
    const Group* oldest = nullptr;
    for (const Group& group : groups_) {
        if (!group.written) {
            break;
        }
        ++covered;
        oldest = oldest == nullptr && !group.covered ? &group : oldest;
    }
    if (oldest == nullptr || !sync_due(now, *oldest)) {
        return;
    }
    for (std::uint64_t i = 0; i < covered; ++i) {
        groups_[i].covered = true;
    }
    syncs_.push_back(Sync{env_.ops.draw(), now, covered});
    env_.probes.reached(Probe::wal_sync_started);
    env_.disk.sync(syncs_.back().op, segments_.active().file.handle());
}

void GroupCommit::on_sync_done(Time now, std::vector<Sync>::iterator sync, DiskOutcome outcome) {
    Duration const took = now - sync->submitted_at;
    ++metrics_.syncs;
    metrics_.sync_time += took;
    metrics_.sync_time_max = std::max(metrics_.sync_time_max, took);
    if (outcome == DiskOutcome::no_space && env_.tuning.durability == Durability::fsync) {
        syncs_.erase(sync);
        on_sync_rejected();
        return;
    }
    if (outcome != DiskOutcome::ok) {
        failed_ = true;
        return;
    }
    sync->op = OpId{};
    if (sync->groups > 0) {
        const Group& last = groups_[sync->groups - 1];
        sync->hard_state_number = hard_state_.store(SyncedEnd{last.segment, last.end});
    }
    finish_syncs();
}

void GroupCommit::finish_syncs() {
    auto const is_done = [this](const Sync& sync) {
        return sync.op == OpId{} && sync.hard_state_number <= hard_state_.durable_number();
    };
    for (;;) {
        auto const sync = std::ranges::find_if(syncs_, is_done);
        if (sync == syncs_.end()) {
            return;
        }
        std::uint64_t const groups = sync->groups;
        syncs_.erase(sync);
        mark_synced(groups);
    }
}

inline void GroupCommit::mark_synced(std::uint64_t groups) {
    CHECK(groups <= groups_.size());
    env_.probes.reached(Probe::wal_sync_done);
    for (std::uint64_t i = 0; i < groups; ++i) {
        Group& group = groups_.front();
        CHECK(group.written);
        frontier_ = group.end;
        if (group.last.index > progress_.flushed()) {
            progress_.raise_flushed(group.last);
        }
        if (env_.tuning.durability == Durability::fsync) {
            release_buffer(group.bytes);
        }
        groups_.pop_front();
    }
    for (Sync& later : syncs_) {
        later.groups -= std::min(later.groups, groups);
    }
}

// ---------------------------------------------------------------------------------------------
// A full disk

void GroupCommit::on_sync_rejected() {
    env_.probes.reached(Probe::space_refused_sync);
    // A sync that completes after this one proves nothing about pages that the kernel dropped.
    std::uint64_t durable = 0;
    for (const Sync& sync : syncs_) {
        durable = sync.op == OpId{} ? std::max(durable, sync.groups) : durable;
    }
    for (Sync& sync : syncs_) {
        sync.groups = std::min(sync.groups, durable);
    }
    for (std::size_t i = durable; i < groups_.size() && groups_[i].submitted; ++i) {
        Group& group = groups_[i];
        writes_in_flight_ += group.written ? 1 : 0;
        group.written = false;
        group.covered = false;
        group.repeated = true;
        group.dropped = group.write != OpId{};
        group.rejected = !group.dropped;
    }
    progress_.lower_written(durable == 0 ? LogIndex{} : groups_[durable - 1].last.index);
}

bool GroupCommit::lacks_space() const {
    return std::ranges::any_of(groups_,
                               [](const Group& group) { return group.rejected || group.repeated; });
}

void GroupCommit::retry_rejected() {
    for (Group& group : groups_) {
        if (group.rejected && group.write == OpId{}) {
            write(group, 0);
        }
    }
}

}  // namespace broker::wal
