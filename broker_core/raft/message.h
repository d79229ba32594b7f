// The messages between Raft nodes and their encoding.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/raft/log.h"

#include <cstdint>
#include <span>
#include <vector>

namespace broker::raft {

enum class MessageKind : std::uint8_t {
    pre_vote,         // asks for a vote in `term` without starting it (Raft thesis 9.6)
    pre_vote_reply,   //
    vote,             // Raft paper, figure 2: RequestVote
    vote_reply,       //
    append,           // AppendEntries
    append_reply,     //
    heartbeat,        // maintains leadership; of the log it carries only a safe commit index
    heartbeat_reply,  //
    snapshot,         // one chunk of a snapshot (Raft paper, figure 13: InstallSnapshot)
    snapshot_reply,   //
    timeout_now,      // start an election at once (thesis 3.10: leadership transfer)
};

struct Message {
    MessageKind kind = MessageKind::heartbeat;
    BrokerId from;
    BrokerId to;
    Term term;
    bool reject = false;               // of replies
    bool force = false;                // vote: the leader requested this election (thesis 4.2.3)
    bool declines_leadership = false;  // heartbeat_reply: the sender is full, or about to stop
    /// heartbeat_reply: the sender's disk is full. append: the leader refuses new records until
    /// some replica has freed space, so a full follower may store the entries in its reserve.
    bool short_of_space = false;
    DiskUuid from_disk;  // with `from`, identifies the sending member
    DiskUuid to_disk;  // with `to`, identifies the receiving member: another disk is another member
    /// vote, pre_vote: the candidate's last entry. append: the entry before the first one sent.
    /// append_reply: the last entry known to match the leader's log; if rejected, the entry that
    /// did not match. snapshot, snapshot_reply: the last entry that the snapshot covers. heartbeat:
    /// the last entry that no power loss can undo. heartbeat_reply: the last matching entry that
    /// survives a power loss of the sender.
    LogIndex index;
    /// The term of the entry at `index`. heartbeat: at `commit`; rejected append_reply: at `hint`.
    Term log_term;
    std::uint32_t mark = 0;  // append, heartbeat, snapshot: TermStart::mark of log_term
    LogIndex commit;         // append, heartbeat: the receiver may commit up to here
    LogIndex hint;           // rejected append_reply: the last index where the logs may match
    /// heartbeat, heartbeat_reply: the leader's round, which confirms reads (thesis 6.4).
    std::uint64_t round = 0;
    /// snapshot: the offset of the chunk; snapshot_reply: the offset of the next chunk wanted.
    std::uint64_t offset = 0;
    std::uint64_t total = 0;  // snapshot: the size of the whole snapshot
    /// append: the range of entries; snapshot: `count` is the size of the chunk in bytes. encode()
    /// copies them from the sender's log.
    LogIndex first;
    std::uint32_t count = 0;
};

/// A received message; the views point into the datagram.
struct Received {
    Message message;
    std::vector<EntryView> entries;
    ByteSpan chunk;  // of a snapshot
};

/// Appends the message to `target`, with its entries or chunk copied from `log`. If the log has
/// only the heads of the payloads, the entries are copied from `read_back`. Little endian:
/// kind u8, flags u8 {reject, force, declines_leadership, short_of_space}, from u32, to u32,
/// from_disk u64, to_disk u64, term u64, index u64, log_term u64, mark u32, then by kind
///   append: commit u64, count u32, per entry term u64, control u8, length u32, payload
///   append_reply: hint u64
///   heartbeat: commit u64, round u64
///   heartbeat_reply: round u64
///   snapshot: offset u64, total u64, count u32, bytes
///   snapshot_reply: offset u64
void encode(Bytes& target, const Message& message, const Log& log,
            std::span<const Entry> read_back = {});
/// The same from `header_bytes` on, with a single allocation; the caller writes the header.
/// Requires target.size() <= header_bytes.
void encode(Bytes& target, std::size_t header_bytes, const Message& message, const Log& log,
            std::span<const Entry> read_back = {});

/// Decodes into `into` and reuses its buffers. Errors: corrupt.
Result<void> decode(ByteSpan bytes, Received& into);

}  // namespace broker::raft
