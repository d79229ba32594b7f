// Snapshots: one replaces a prefix of the log, and is sent to followers that need that prefix (Raft
// paper, section 7; thesis 5).
//
// A snapshot is sent in chunks, one at a time, each identified by the leader's term and the last
// entry that the snapshot covers. The follower requests the next offset, so a lost or duplicated
// chunk costs only time. A snapshot is decoded only when it is complete, and used only if its
// checksum is valid.
#include "broker_core/base/check.h"
#include "broker_core/raft/raft.h"

#include <algorithm>

namespace broker::raft {

// ---------------------------------------------------------------------------------------------
// Compaction

Snapshot Raft::snapshot_at(LogIndex index, Bytes state) const {
    CHECK(index >= log_.start());
    CHECK(index <= anchor());
    return Snapshot{index, log_.term_at(index), configuration_at(index), std::move(state)};
}

void Raft::compact(Snapshot snapshot) {
    CHECK(snapshot.index <= anchor());
    if (snapshot.index <= log_.start()) {
        return;
    }
    forget_configurations_before(snapshot.index);
    log_.compact(std::move(snapshot));
    probes_.reached(Probe::log_compacted);
}

// ---------------------------------------------------------------------------------------------
// Leader

bool Raft::sends_snapshot() const {
    const auto* leader = std::get_if<Leader>(&role_);
    return leader != nullptr &&
           std::any_of(leader->peers.begin(), leader->peers.end(), [](const Leader::Peer& peer) {
               return peer.progress.installing() && peer.progress.heard_lately();
           });
}

LogIndex Raft::compactable() const {
    LogIndex last = anchor();
    if (const auto* const leader = std::get_if<Leader>(&role_)) {
        for (const Leader::Peer& peer : leader->peers) {
            last = std::min(last, peer.progress.continues_behind().value_or(last));
        }
    }
    return last;
}

void Raft::send_chunk(Leader::Peer& peer) {
    Progress& progress = peer.progress;
    if (progress.installs() != log_.start()) {
        progress.install(log_.start());  // a newer snapshot replaced the one being sent
    }
    if (!progress.may_send_chunk()) {
        return;
    }
    std::uint64_t const total = log_.snapshot_bytes().size();
    std::uint64_t const offset = std::min<std::uint64_t>(progress.chunk_offset(), total);
    std::uint64_t const count = std::min(total - offset, config_.tuning.snapshot_chunk);
    send(peer.member, Message{.kind = MessageKind::snapshot,
                              .index = log_.start(),
                              .log_term = log_.snapshot().term,
                              .offset = offset,
                              .total = total,
                              .count = static_cast<std::uint32_t>(count)});
    progress.chunk_sent();
    maybe_begin_round(progress);
    probes_.reached(Probe::snapshot_chunk_sent);
}

void Raft::on_snapshot_reply(const Message& message) {
    Leader::Peer* const peer = peer_of(Member{message.from, message.from_disk});
    if (peer == nullptr) {
        return;
    }
    peer->progress.heard_since_check = true;
    if (!peer->progress.installing() || message.index != peer->progress.installs()) {
        return;  // for a snapshot that is no longer being sent
    }
    if (peer->progress.chunk_wanted(message.offset)) {
        send_chunk(*peer);
    }
}

// ---------------------------------------------------------------------------------------------
// Follower

void Raft::on_snapshot(Time now, const Received& received) {
    const Message& message = received.message;
    CHECK(!is_leader());
    become_follower(now, message.term, message.from);
    if (message.index <= anchor() || log_.matches(message.index, message.log_term)) {
        // The log already holds the committed entries that the snapshot covers. Nothing needs to be
        // installed, and the entries after it must be kept (Raft paper, figure 13, step 6).
        CHECK_KEPT(log_.may_match(message.index, message.log_term));
        incoming_.reset();
        verified_ = std::max(verified_, message.index);
        commit_to(message.index);
        reply(message, Message{.kind = MessageKind::append_reply, .index = message.index},
              message.index);
        return;
    }
    bool const continues =
        incoming_ && incoming_->term == message.term && incoming_->index == message.index &&
        incoming_->log_term == message.log_term && incoming_->total == message.total;
    if (!continues) {
        incoming_ = Incoming{message.term, message.index, message.log_term, message.total, {}};
    }
    if (message.offset == incoming_->bytes.size()) {
        append(incoming_->bytes, received.chunk);
    } else {
        probes_.reached(Probe::snapshot_chunk_refused);
    }
    if (incoming_->bytes.size() < incoming_->total) {
        reply(message, Message{.kind = MessageKind::snapshot_reply,
                               .index = message.index,
                               .offset = incoming_->bytes.size()});
        return;
    }
    Result<Snapshot> snapshot = decode_snapshot(incoming_->bytes);
    bool const names_itself =
        snapshot && snapshot->index == message.index && snapshot->term == message.log_term;
    incoming_.reset();
    if (!names_itself) {
        probes_.reached(Probe::snapshot_corrupt);
        reply(message, Message{.kind = MessageKind::snapshot_reply, .index = message.index});
        return;
    }
    install(message, std::move(*snapshot));
}

void Raft::install(const Message& message, Snapshot snapshot) {
    LogIndex const index = snapshot.index;
    CHECK(!ready_.append_from);
    CHECK(!ready_.truncate_from);
    CHECK(!log_.matches(index, snapshot.term));
    CHECK_KEPT(index > anchor());
    forced_.reset();
    // The log contradicts the snapshot or ends before it: none of its entries can be kept.
    if (index <= log_.last_index()) {
        probes_.reached(Probe::snapshot_ends_in_conflict);
    }
    configurations_.clear();
    configurations_.push_back(ConfigurationAt{index, snapshot.configuration});
    log_.reset(std::move(snapshot));
    stable_ = LogIndex{};
    synced_ = LogIndex{};
    verified_ = index;
    // Leaders take snapshots only of permanently committed entries. Other entries that a quorum
    // without syncs had committed are discarded with the log.
    commit_ = anchor();
    anchor_ = index;
    ++generation_;
    held_.clear();
    ready_.install = true;
    commit_to(index);
    probes_.reached(Probe::snapshot_installed);
    reply(message, Message{.kind = MessageKind::append_reply, .index = index}, index);
}

}  // namespace broker::raft
