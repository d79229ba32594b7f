// The sentence of each rule. The reference generator copies them to docs/reference/rules.md.
#include "reports/terms/rules.h"

#include <algorithm>

namespace brokersim::reports {
namespace {

// clang-format off
constexpr RuleRow rows[] = {
    {"R1", "A term has at most one leader, over the whole run."},
    {"R2", "A leader's log only grows."},
    {"R3", "An index and a term name one entry, with one history before it, on every broker."},
    {"R4", "A new leader has every entry that earlier terms committed."},
    {"R5",
     "An entry that moves the log start is applied once per incarnation, in order, and is the "
     "committed one."},
    {"R6", "All reports that an index is committed name the same entry."},
    {"R7", "An entry commits only when a majority of the voters has stored it."},
    {"R8", "A leader commits, and advances its anchor, only by counting entries of its own term."},
    {"R9",
     "A durable term never falls, a durable vote never changes within its term, and a process's "
     "commit index never falls."},
    {"R10", "A voter votes for one candidate per term, across restarts."},
    {"R11",
     "A voter grants its vote exactly if the candidate's log is at least as up to date as its "
     "disk, unless it has voted, knows its leader or has a damaged log."},
    {"R12",
     "A leader counts a follower's entry only if that disk has it, and a follower reports as "
     "synced only entries of its leader's log."},
    {"R13", "No truncation removes a committed entry."},
    {"R14",
     "Indexes have no gap, terms never fall along the log, and no entry is newer than its "
     "broker's term."},
    {"R15", "Snapshot index <= commit index <= end of the log."},
    {"R16",
     "Terms, votes and entries are stored before a message promises them, and on "
     "`min_insync_replicas` brokers before an acks=all answer."},
    {"R17",
     "After a crash or truncation, every later quorum still has a copy of the last committed "
     "entry."},
    {"R18", "All messages from the leader of a term come from one broker."},
    {"R19",
     "Within a term a broker follows one leader, votes once, and changes its role only as Raft "
     "allows."},
    {"R20", "A leader's commit index does not lag behind what a quorum has confirmed."},
    {"R21", "Membership changes are safe."},
    {"R22", "A snapshot matches the committed log, and is the same on every broker."},
    {"R23", "A leader never installs another broker's snapshot."},
    {"R24", "A restart recovers everything that was readable on the disk, and nothing else."},
    {"R25",
     "Entries that a broker counts as stored are on its disk; a completion from before a "
     "truncation proves nothing."},
    {"R26", "Leadership is won, kept and handed over legitimately."},
    {"R27",
     "A broker refuses a directory that is incomplete or does not fit its flags, logs why, and "
     "changes no file. A replica serves only after the durable manifest lists it."},
    {"R28",
     "A broker takes no entry from another cluster, or for a topic that a peer numbers "
     "differently. On a new disk it is the founding member only of topics that it never held."},
    {"R29",
     "A repair keeps every entry before the damage, or all if the file was restored, and logs a "
     "loss. A repair flag acts only where the manual says. A migration loses nothing."},
    {"R30", "The newest accepted reassignment of a partition wins."},
    {"R31",
     "A broker answers an administrative or unsupported request as the manual says. It closes "
     "the connection of a request that it cannot read, and no other connection."},
    {"B1", "An acks=all success names a committed entry."},
    {"B2", "A new leader has every record that earlier terms acknowledged with acks=all."},
    {"B3",
     "The log has each sequence number of an idempotent producer once, in order, without a gap."},
    {"B4",
     "No client reads a record that was never sent, or more copies than there were attempts."},
    {"B5", "An offset names one batch, in answers, fetches and committed logs."},
    {"B6",
     "The high watermark never falls or passes the commit index, no record at or above it is "
     "served, and the last stable offset equals it."},
    {"B7",
     "A fetch returns consecutive batches from its offset, and only the first may exceed the "
     "size limits."},
    {"B8", "The records of one producer keep their order."},
    {"B9",
     "Only a stored batch is answered as a duplicate, and a retry of one of the last five gets "
     "its offset, not an out-of-order error."},
    {"B10",
     "The table of idempotent producers is a function of the log alone, and the clock that "
     "expires them is never ahead of the leader's."},
    {"B11", "Retention deletes the right records on every replica."},
    {"B12", "Batches are served whole, each with the term in which it was appended."},
    {"B13", "Each request gets one correct response."},
    {"B14", "A broker tells the truth about the fate of a batch."},
    {"B15", "After a graceful stop, every entry of the broker is durable."},
    {"B16", "A broker does not mistake damage for the end of its log."},
    {"B17",
     "ListOffsets returns the log start, the high watermark, or the first record at or after a "
     "time (also in a compressed batch), with its leader epoch."},
    {"B18",
     "A waiting fetch is answered as soon as it has enough bytes or its time is over, and not "
     "before."},
    {"B19", "The set of in-sync replicas is accurate and enforced."},
    {"B20",
     "An acks=all request times out when its timeout is over and no earlier, and a stopping "
     "broker waits for those that it admitted."},
    {"B21", "A fetch that names a leader epoch is served under that epoch only."},
    {"B22", "OFFSET_OUT_OF_RANGE is answered only below the log start or beyond the true end."},
    {"G1",
     "A partition has at most one owner in a generation, and a group's generations never repeat "
     "while it has offsets."},
    {"G2", "A commit of a former member or generation is refused, also by the next coordinator."},
    {"G3",
     "An acknowledged commit or deletion survives whatever an acknowledged message survives, and "
     "no answer shows an older one."},
    {"G4",
     "After the faults, a group of healthy members becomes stable, and reads every partition to "
     "its end, in bounded time."},
    {"G5",
     "A coordinator admits members, removes them and rebalances exactly when a request or a "
     "timeout calls for it."},
    {"G6",
     "An answer about a group agrees with the coordinator's state between request and answer."},
    {"L1", "After the faults, every partition has a leader that committed in its own term."},
    {"L2",
     "After the faults, each partition acknowledges a new message, and each lagging consumer "
     "receives records."},
    {"L3", "After the faults, replicas and metadata converge."},
    {"L4", "No client ever waits for an answer that cannot come."},
    {"L5", "There is no livelock and no needless work."},
    {"L6", "During faults, a healthy majority keeps committing."},
    {"L7", "A leader whose disk stalls steps down if a quorum of the others stores its entries."},
    {"L8", "Disk space and memory stay bounded."},
    {"L9", "Followers catch up, also during faults."},
    {"L10",
     "With `broker.preferred_leader_after`, the leader of a partition outside "
     "`__consumer_offsets` starts a handover within a bound once the preferred replica could "
     "lead."},
    {"L11",
     "A graceful stop ends within its grace period, waiting at most `raft.transfer_timeout` for "
     "a successor, and for the disk only while I/O is pending."},
    {"L12",
     "With `expect.max_ack_gap`, no partition leaves its producers without an acknowledgement "
     "for longer than that."},
    {"CHECK", "An assertion of the broker failed. The finding names its file and function."},
    {"I-02", "A process acknowledged batches and never completed an append."},
    {"CRASH", "A worker process died."},
    {"HANG", "A worker process did not end."},

    // The anomalies that the judge finds in the clients' history.
    {"LOST_ACKED", "An acknowledged message is gone."},
    {"DUPLICATE", "A message has more copies than its attempts explain."},
    {"ABORTED_READ", "A message that definitely failed was read."},
    {"PHANTOM", "A value that no client sent was read."},
    {"WRONG_PARTITION", "A value was read from a partition to which it was not sent."},
    {"READ_BEFORE_SEND", "A message was read before it was sent."},
    {"CORRUPT_RECORD", "A record had a wrong checksum."},
    {"INCONSISTENT_OFFSET", "One offset had two values."},
    {"ACK_OFFSET_MISMATCH", "A message is not at its acknowledged offset."},
    {"REALTIME_REORDER", "A message precedes one that was known before it was sent."},
    {"PRODUCER_REORDER", "Messages of one producer changed their order."},
    {"POLL_NONMONOTONIC", "A consumer received an offset again."},
    {"POLL_SKIP", "A consumer skipped records."},
    {"OFFSET_GAP", "The final log has a hole."},
    {"READ_THEN_LOST", "A record that was read is gone, even if another copy remains."},
    {"READ_ABOVE_HW", "A record at or above the high watermark was served."},
    {"HW_REGRESSION", "The high watermark fell."},
    {"HW_AHEAD", "The high watermark passed what enough brokers had stored."},
    {"ACK_BEFORE_DURABLE", "An acks=all success came before enough brokers had stored the record."},
    {"REPLICA_DIVERGENCE", "Two replicas differ below their high watermarks."},
    {"COMMITTED_TRUNCATED", "A broker truncated below a high watermark that it had shown."},
    {"TORN_BATCH", "Only part of a batch is in the log."},
    {"ACKED_AFTER_DELETION", "A deleted topic acknowledged a message."},
    {"GROUP_SKIP", "A group skipped records, and no commit, reset or seek explains it."},
    {"COMMIT_LOST",
     "A member began, or an OffsetFetch answered, behind an acknowledged commit, or at one that "
     "it had replaced."},
    {"DELETION_LOST", "An offset outlived the acknowledged deletion of its group."},
    {"PHANTOM_OFFSET", "A group had an offset that no client committed."},
    {"TWO_OWNERS", "Two members got one partition in one generation."},
    {"ZOMBIE_COMMIT",
     "A commit was acknowledged although a later generation had been assigned before it was "
     "sent."},
};
// clang-format on

}  // namespace

std::span<const RuleRow> rule_table() {
    return rows;
}

std::string sentence_of_rule(std::string_view id) {
    const auto* const row = std::ranges::find(rows, id.substr(0, id.find('.')), &RuleRow::id);
    std::string sentence{row == std::end(rows) ? "" : row->sentence};
    std::erase(sentence, '`');
    return sentence;
}

}  // namespace brokersim::reports
