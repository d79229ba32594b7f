// Replication: the leader's side of the log. It appends entries, sends them or the snapshot to its
// peers, and commits them (Raft paper, figure 2, "Leaders"; 5.3, 5.4.2 and 7).
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/peers.h"
#include "broker_core/raft/replicated_log.h"

#include <cstdint>
#include <vector>

namespace broker::raft {

class Replication {
public:
    Replication(const Config& config, Term term, ReplicatedLog& log, Peers& peers, Outbox& outbox,
                Probes& probes);

    /// Appends an entry of this term, and sends nothing.
    void append_own(Entry entry);
    /// Appends a control entry and sends it.
    void append_control(Bytes payload);
    void send_appends();
    void send_heartbeats();
    /// Heartbeats carry their round, and replies echo it. Each read, probe and chunk begins a new
    /// round, so that a reply shows whether its heartbeat left after them.
    std::uint64_t begin_round() { return ++round_; }

    void on_append_reply(Time now, Peer& peer, const Message& message);
    void on_heartbeat_reply(Peer& peer, const Message& message);
    void on_snapshot_reply(Peer& peer, const Message& message);
    void take_read_back(const ReadBack& wanted, std::vector<Entry> entries);
    /// Commits and anchors what a quorum stores.
    void advance_commit();

    [[nodiscard]] Term term() const { return term_; }
    [[nodiscard]] std::uint64_t round() const { return round_; }
    /// The index of the no-op that starts the term.
    [[nodiscard]] LogIndex first_own() const { return first_own_; }
    /// Whether an entry of this term is committed. Only then does the commit index cover everything
    /// ever committed (Raft paper 5.4.2 and 8).
    [[nodiscard]] bool has_own_commit() const { return log_.commit() >= first_own_; }
    [[nodiscard]] std::uint64_t uncommitted_bytes() const { return uncommitted_bytes_; }

private:
    void on_rejection(Time now, Peer& peer, const Message& message);
    void maybe_send_append(Peer& peer, bool even_empty);
    /// An append message that starts at `first`, without entries yet.
    [[nodiscard]] Message append_at(LogIndex first) const;
    /// After a message that the leader sends one at a time: a probe or a chunk.
    void maybe_begin_round(Progress& progress);
    void maybe_read_back(Progress& progress);
    void send_chunk(Peer& peer);
    void maybe_commit();
    void maybe_anchor();

    const Config& config_;
    ReplicatedLog& log_;
    Peers& peers_;
    Outbox& outbox_;
    Probes& probes_;
    Term term_;
    LogIndex first_own_;
    std::uint64_t round_ = 0;
    /// Invariant: the payload bytes in memory of the entries after the commit index.
    std::uint64_t uncommitted_bytes_ = 0;
    std::uint64_t read_backs_ = 0;  // number of the last ReadBack
    std::vector<LogIndex> match_scratch_;
};

}  // namespace broker::raft
