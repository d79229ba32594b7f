// Proves a leadership by a round of heartbeats that leaves after the read has arrived.
#include "broker_core/raft/read_index.h"

namespace broker::raft {

Result<void> ReadIndex::request(std::uint64_t id) {
    if (!replication_.has_own_commit()) {
        return fail(ErrorCode::busy, "raft: read before the first commit of the term");
    }
    std::uint64_t const round = replication_.begin_round();
    reads_.push_back(Read{id, log_.commit(), round});
    replication_.send_heartbeats();
    confirm_reads();
    return {};
}

void ReadIndex::confirm_reads() {
    while (!reads_.empty()) {
        const Read& read = reads_.front();
        auto const answered = [&](const Peer& peer) {
            return peer.contact.confirmed_round >= read.round;
        };
        if (!peers_.is_quorum_with_self(log_.configuration(), answered)) {
            return;
        }
        ready_.reads.push_back(ReadReady{read.id, read.index, false});
        probes_.reached(Probe::read_index_confirmed);
        reads_.erase(reads_.begin());
    }
}

void ReadIndex::lose_reads() {
    if (!reads_.empty()) {
        probes_.reached(Probe::deposed_leader_asked);
    }
    for (const Read& read : reads_) {
        ready_.reads.push_back(ReadReady{read.id, LogIndex{}, true});
    }
}

}  // namespace broker::raft
