// The judge: decides from the clients' own records whether messages were lost, duplicated or
// reordered.
//
// Terms
//   J1  "Before" and "after" compare positions of ops in the history. If the history has no
//       real-time order (`realtime` is false), rules 6, 10, 17, 18, 19, 21, 23, 30 and 32 are
//       off, and "after" in J6 always holds.
//   J2  A completion belongs to the open send of its process with the same (key, value) list, else
//       to the latest open send of its process, whose list it replaces. inv = the position of the
//       invocation; a completion that matches no open send has no inv.
//   J3  A message is a (key, value), sent by one op. It is ACKED, FAILED (definitely not written)
//       or INDETERMINATE (outcome unknown; also every success with acks=0, which is called handed,
//       and every success that came after the drain of its key, which cannot show the message).
//       a = the acknowledged offset, if known.
//   J4  max = the number of copies that the attempts can explain: `max_copies` if given, else 1 for
//       an idempotent send, else attempts x (1 + network_dup).
//       If the attempts are unknown (`unknown` names retries), all copies are explained, except
//       those of an ACKED message at a higher offset than a record that was sent after the ack.
//   J5  A poll shows (offset, value) pairs. A drain is the authoritative read of a key, from its
//       log start S to its high watermark H, after clients and brokers are quiet.
//   J6  excused: an ACKED message whose loss is legal, because the fault budget of its key was
//       exceeded after inv; or, with acks=1, because a broker crashed or the leader changed after
//       inv. A power loss exceeds the budget only if the history declares a durability in which
//       records count as stored before they are synced. With `leaders_recorded`, a crash that
//       leaves the disk intact does not count. The loss of a visible message (J8) is never legal.
//   J7  void: a poll observation that may come from a log that was legally lost, because the budget
//       was exceeded after both the poll and the send began, and the drain does not confirm it.
//       Also one with read_uncommitted, of a message of a transaction (J20) that is not ACKED. Void
//       observations count only in rules 6, 12 and 16, and for the positions of rule 13.
//   J8  V = the offsets at which a value was read; O = the values read at an offset. visible: V is
//       not empty. foreign: a visible message to which rule 3, 4 or 5 applies.
//   J9  The ack of an excused message is void if no read confirms its offset. A = the (a, value) of
//       all other acks that name an offset.
//   J10 An offset is known if O or A has a value for it, or if a reader reported it as corrupt.
//       low: the lowest offset of a message in V or A.
//   J11 overtaken: an offset that a reader has already read past, in a log that cannot have lost
//       records legally (no retention, no compaction, no exceeded budget). A poll overtakes no
//       offset below its fetch offset `from`. Without `from`, if rebalances are unknown, a
//       consumer may have started mid-log, so only an offset that it skipped between two records
//       counts. The same holds for a consumer with read_uncommitted.
//   J12 missing: an ACKED message that the drain lacks although it cannot be below the log start S;
//       without a drain, one that was never read and whose offset was overtaken.
//   J13 The position of a consumer in a key is the last offset that it received. An assign or
//       subscribe without that key, or with a seek, clears it, as do a reset and a leave.
//       If rebalances are unknown, a rebalance may have rewound the consumer before any poll; see
//       may_move() in judge_order.cpp.
//   J14 removed: a message of a compacted log that the drain lacks, below H, and that a later
//       record may have replaced: one with the same `record_key`, or any record if record keys are
//       not recorded. That record must be in the drain, be a deletion (a tombstone), or come from a
//       send that completed after the drain. A deletion is also removed if the drain has no record
//       with its record key. Of several lost messages with one record key, all but the last count
//       as removed.
//   J15 counted: a message that shares its payload with others, so that its records can only be
//       guessed. The judge checks only the number of copies: rules 6, 10, 11 and 22 skip it.
//   J16 A process belongs to the group that it named last, or else first. One that subscribes or
//       has ops of groups, and never names one, belongs to the history's only group. A process
//       that only commits, fetches offsets or deletes is an administrator. A call without an
//       invocation began at its own line.
//   J17 A commit or a deletion of the group writes the offset of a key, unless it failed. A write
//       is replaced once another one has been invoked after its ack, and acknowledged; one of
//       unknown outcome is never replaced. A `committed` op reads the offset, and so does a member
//       that begins: between its assign (or its poll's invocation) and its first records or reset.
//       A read may show any write that had begun by its end and was not replaced when it began.
//       The first read may show an offset from before the history. Reads prove nothing without
//       `realtime`, for a deleted topic, after a budget_exceeded that covers __consumer_offsets,
//       or if members may have committed without an op.
//   J18 A group passes a record when it commits, begins or resets beyond it. A record that is
//       never handled takes the cause of the first pass after its last receipt. Without `handle`
//       ops a poll handles its records. due: a record that neither retention, compaction, a
//       deletion nor a legal loss can have removed.
//   J19 Generations may begin again after a deletion of the group, after a legal loss of its
//       offsets, and if it may have been empty without offsets. Processes with the same `member`
//       are one member. If no commit of a group names its generation, a commit of a member that
//       records the invocations of its joins belongs to its last assignment, until it joins again.
//   J20 A transaction has the sends, offsets and handling that a process begins between its
//       begin_transaction and the first return of a commit or abort; a `transactional` send outside
//       is one by itself. The first commit or abort that succeeds decides it. Without one it is
//       aborted if no commit is open or unknown; one that has no line of an end is unknown, though,
//       if the history records no invocations of commits. A send that succeeded or is open shares
//       its fate: ACKED, FAILED or INDETERMINATE. One of unknown outcome is FAILED if the
//       transaction aborted, and INDETERMINATE otherwise. All are idempotent.
//   J21 fenced: another init_transactions of the process's id was invoked after its own had
//       returned, and succeeded before the commit was invoked; without an invocation, before the
//       transaction began.
//   J22 passed: a message that shares the fate of its transaction and is not visible, although a
//       later drain covers its offset, or the offset was overtaken; the log must not be compacted,
//       deleted or beyond its budget. A transaction of unknown outcome has committed if a message
//       of it was read as committed, and else has aborted if one was passed. Otherwise it has
//       committed if a stable OffsetFetch, after the first of its key, gives another offset than
//       that one, which no other call can have written. Its offsets are a commit (J17) that takes
//       effect with it.
//   J23 An input is a record that a transaction handles, in a group that sends offsets. Inputs
//       prove nothing for a deleted topic, or after a legal loss of records or offsets.
// Deleting a topic removes its records: they are not lost, and no client has to read them. A topic
// that is created again is another key, where a record of the old topic is in the wrong partition.
//
// Anomalies; any one makes the verdict FAIL:
//   1 LOST_ACKED           an acknowledged message is missing and not excused. If its ack named no
//                          offset and the log start has moved, the offsets of the producer's
//                          neighbouring sequence numbers show whether it was below the start.
//   2 DUPLICATE            a message is at more offsets than its attempts can explain.
//   3 ABORTED_READ         a message was read although it definitely was not written.
//   4 PHANTOM              a value was read that no client sent.
//   5 WRONG_PARTITION      a value was read from a key to which it was not sent.
//   6 READ_BEFORE_SEND     a message was read before it was sent.
//   7 CORRUPT_RECORD       a reader reported a wrong checksum at an offset.
//   8 INCONSISTENT_OFFSET  reads and acks name two values, or a value and a control entry, for one
//                          offset.
//   9 ACK_OFFSET_MISMATCH  an ack names an offset that does not hold the message.
//  10 REALTIME_REORDER     a message is at or below an offset that was known before it was sent.
//  11 PRODUCER_REORDER     the log holds messages of one producer out of send order.
//  12 POLL_NONMONOTONIC    a consumer received an offset at or below its position.
//  13 POLL_SKIP            a consumer skipped an offset that is known to hold a record.
//  14 OFFSET_GAP           the log that a client drained has a gap.
//  15 READ_THEN_LOST       a record was read, and the drain lacks its value, or that copy of it. A
//                          record that a consumer has read must stay, acknowledged or not.
//  16 READ_ABOVE_HW        a record was served at or above the high watermark of the same response.
//  17 HW_REGRESSION        a high watermark is lower than one shown before in the same or an
//                          earlier epoch.
//  18 HW_AHEAD             a broker showed a high watermark that too few brokers had durably
//                          reached.
//  19 ACK_BEFORE_DURABLE   an ack (acks=all) was sent although too few brokers had ever held the
//                          record durably.
//  20 REPLICA_DIVERGENCE   the final logs of two brokers differ below both high watermarks.
//  21 COMMITTED_TRUNCATED  a broker truncated durable records below a high watermark that it had
//                          shown.
//  22 TORN_BATCH           a record batch is incomplete, or its records are not contiguous.
//  23 ACKED_AFTER_DELETION a message that was sent after its topic was deleted was acknowledged
//                          (acks=all).
//  24 GROUP_SKIP           no member of a group received a due record that the group passed, and no
//                          commit, reset or seek explains the pass.
//  25 COMMIT_LOST          a read (J17) shows a replaced commit, or is behind the acknowledged one.
//  26 DELETION_LOST        a read shows an offset although the group's deletion was acknowledged.
//  27 PHANTOM_OFFSET       a read shows an offset that no client committed.
//  28 TWO_OWNERS           two members were assigned one key in one generation.
//  29 ZOMBIE_COMMIT        a commit was invoked after a later generation had been assigned, and was
//                          acknowledged.
//  30 UNCOMMITTED_READ     a message was read as committed before the commit of its transaction
//                          was invoked, or by a transaction from which its own has read, also
//                          through others, each before its commit.
//  31 TORN_TRANSACTION     one message of a transaction is visible, and another one was passed.
//  32 FENCED_COMMIT        a transaction with writes committed although its producer was fenced.
//  33 INPUT_SKIPPED        a transaction committed an offset beyond a record that none has handled
//                          but aborted ones. The record is not below the group's first input, nor
//                          below an offset of a reset or of a commit outside transactions.
//  34 INPUT_REPEATED       two committed transactions handled one input and committed past it, and
//                          no other commit, deletion or expiry may have come between them.
// Notes, which never fail a run: DUPLICATE_ALLOWED (extra copies that retries explain), RECOVERED
// (an INDETERMINATE message was stored), LOST_EXCUSED (a legal loss), UNSEEN (acknowledged, or
// committed by J22, but no client read its offset: INCONCLUSIVE), VACUOUS (nothing acknowledged,
// nothing read: INCONCLUSIVE). Notes for findings that unrecorded events may explain: REMOVED
// (J14), REWIND_ALLOWED (J13), GAP_ALLOWED (offsets that may hold control entries), RECEIVED_AGAIN
// (only when comparing lists of sent and received messages: reports/import/). Notes for records
// that a group never handled (J18): COMMITTED_UNHANDLED, SKIPPED_BY_RESET, SKIPPED_BY_ADMIN,
// SKIPPED_BY_SEEK, EXPIRED_UNHANDLED, NOT_REACHED; for those that it handled again:
// REPEATED_UNCOMMITTED, REPEATED_BY_ZOMBIE, REPEATED_BY_RESET, REPEATED_BY_REWIND. SUBSCRIBER_GAP:
// subscribers without a group left due records between them. A history without anomalies is also
// INCONCLUSIVE if a final read failed (final_reads.h).
//
// The function of each rule documents its exact condition. The judge is linear in ops and records,
// apart from the sorting and searching of groups. It builds Tables (judge_tables.h), then applies
// every rule to them.
#pragma once

#include "reports/finding.h"
#include "reports/history.h"
#include "reports/history/pairing.h"

#include <cstdint>
#include <expected>
#include <string>

namespace brokersim::reports {

/// Why a history cannot be judged.
struct JudgeError {
    enum class Kind : std::uint8_t {
        malformed,          // `op` repeats a message or a drain, or is a drain without bounds
        broken_accounting,  // the judge's own sums do not balance: a bug in the judge
    };
    Kind kind;
    std::uint32_t op = none;
    std::string text;
};

/// Judges a complete history. The result depends only on the history: equal histories give equal
/// bytes, and the numbering of ids does not matter.
[[nodiscard]] std::expected<Judgement, JudgeError> judge(const History& history);

/// Like judge(), but packs the findings (Judgement::packed), for histories with millions of them.
[[nodiscard]] std::expected<Judgement, JudgeError> judge_packed(const History& history);

}  // namespace brokersim::reports
