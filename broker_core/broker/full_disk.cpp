// A follower with a full disk accepts only a part of what its leader sends.
//
// Entries without space count as lost: the leader sends them again, and the follower can still
// vote, which needs its whole log on the disk. Two things pass although they wait for space:
//
//   entries of a leader that rejects records   they take space from the disk's reserve, since the
//                                              entry that deletes records follows them
//   a snapshot                                 only it frees the log of a follower that has missed
//                                              the entries which delete its records
#include "broker_core/broker/full_disk.h"

#include <algorithm>

namespace broker {

bool must_free_space(const raft::Raft& raft, const wal::Wal& wal, const TopicConfig& topic) {
    return rejects_records(raft, wal) ||
           (raft.leadership().has_full_follower() &&
            raft.leadership().voters_in_sync() < topic.min_insync_replicas);
}

bool fit_to_disk(raft::Received& received, const raft::Raft& raft, const wal::Wal& wal,
                 Probes& probes) {
    raft::Message& message = received.message;
    if (message.kind == raft::MessageKind::snapshot) {
        return !wal.compacting();  // each base that waits for space holds a file open
    }
    std::vector<raft::EntryView>& entries = received.entries;
    std::uint64_t bytes = 0;
    for (const raft::EntryView& entry : entries) {
        bytes += entry.payload.size();
    }
    if (entries.empty() || wal.has_room_for(entries.size(), bytes)) {
        return true;
    }
    // A part of the backlog would be of no use. These entries serve as a sample of its size.
    std::uint64_t const backlog =
        std::max(message.commit, message.index + entries.size()).value() - message.index.value();
    if (message.short_of_space && wal.can_borrow_for(backlog, backlog * bytes / entries.size())) {
        return true;
    }
    probes.reached(Probe::space_refused_append);
    const raft::Log& log = raft.log();
    message.count = 0;
    while (message.count < entries.size() &&
           log.matches(message.index + message.count + 1, entries[message.count].term)) {
        ++message.count;
    }
    entries.resize(message.count);
    // The leader must learn where this log ends, or it would send no snapshot; and this follower
    // must learn of commits that delete records. Any other reply would bring the same entries back
    // at once.
    return !entries.empty() || !log.matches(message.index, message.log_term) ||
           std::min(message.commit, message.index) > raft.commit();
}

}  // namespace broker
