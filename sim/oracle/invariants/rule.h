// The rules that every run must obey. This is their definition; other places summarise it.
//
// The name behind each id is the header of the class that checks it, in this folder if no other is
// named. A violation with a detail, such as "R9.vote", says which way the rule was broken.
//
// Words. Stored: by the durability mode, an entry counts once it is synced, or once it is written;
// an entry that a disk lost for a legal reason still counts (sim/oracle/loss_ledger.h). The
// committed log: each entry as the first node reported it committed. After a legal loss it is cut
// to what the new leader holds, and the rules continue from there.
//
// Raft. Sources: Raft paper, figure 3 and section 5.4; thesis, section 3.6.
//
// R1  ElectionSafety: election_rules.h
//     No term ever has two leaders, over the whole run.
// R2  LeaderAppendOnly: commit_rules.h
//     A leader never truncates its log.
// R3  EntryIdentity: entry_rules.h
//     (index, term) names one entry with one history before it, on every node and forever,
//     committed or not (Raft paper 5.3, log matching).
// R4  LeaderCompleteness: commit_rules.h
//     A new leader holds every entry that leaders of earlier terms have committed (Raft paper
//     5.4.3).
// R5  StateMachineSafety: retention_rules.h
//     An entry that moves the start of the records is applied once per incarnation, in the order of
//     the log, and is the committed one.
// R6  CommittedImmutable: commit_rules.h
//     Every report that an index is committed names the same entry there.
// R7  CommitOnDurableQuorum: commit_rules.h
//     When a leader's commit index reaches an entry, a majority of the voters stores it, by the
//     truth of their disks.
//     anchors.h: where entries count before they are synced, a commit is permanent only once a
//     quorum has synced it.
// R8  CommitTermRule: commit_rules.h
//     The entry that R7 counts has the leader's own term (Raft paper 5.4.2).
//     anchors.h: the same holds for permanent commits.
// R9  Monotone: election_rules.h, commit_rules.h
//     On one disk the durable term never falls, and the vote never changes within a term. Within an
//     incarnation the commit index never falls.
// R10 VoteOnce: election_rules.h
//     A node votes for one candidate per term, over all its incarnations.
// R11 VoteUpToDate: message_rules.h
//     A vote goes only to a candidate whose log, by its request, is at least as up to date as the
//     log on the voter's disk (Raft paper 5.4.1). Every such candidate gets it, unless the voter
//     has voted in that term, knows its leader, or has a damaged log.
// R12 MatchSound: beliefs.h
//     A leader counts entry m of a follower only if the follower's disk stores the leader's entry
//     m. Once the follower has a later term the rule is off (Raft paper 5.3, matchIndex).
//     anchors.h: a follower reports as synced only entries of its leader's log.
// R13 NoCommittedTruncation: commit_rules.h
//     A node never truncates an entry that it knows to be committed, or that was committed in the
//     term of the leader that asks for it, or before. (Legal: a delayed append of a deposed leader
//     truncates an entry that a later leader committed with other voters.)
// R14 LogShape: entry_rules.h, beliefs.h
//     Indexes are contiguous. Terms never fall along the log. No entry is of a later term than the
//     node's own, and none of the term that a candidate campaigns for: it has had no leader yet.
// R15 StateOrder: beliefs.h, commit_rules.h
//     snapshot <= commit index <= end of the log, and stable <= end of the log.
// R16 PersistBeforeSend: message_rules.h, send_invariants.h
//     When a message leaves a node: its term is durable there, and so is a vote that it grants. An
//     append success up to m: the node's disk stores the sender's entry m. The end of the log in an
//     answer to a heartbeat: it is synced. A vote request names an
//     entry of the stored log. An acks=1 success: its frame is written on the leader. An acks=all
//     success: its entry is stored on a majority (KAFKA-10533 and etcd #14370 are what it catches),
//     and on as many voters as min_insync_replicas demands.
// R17 QuorumLog: commit_rules.h
//     After a crash, a power loss or a truncation, the last committed entry is still stored on so
//     many disks that every later quorum meets one of them. A replica is deleted only after an
//     entry that ends its partition has committed.
// R18 SingleSource: message_rules.h
//     All messages from the leader of a term come from one node and carry its id.
// R19 RoleDelta: beliefs.h
//     Within a term a node follows one leader and votes once. A leader never becomes a candidate of
//     any kind directly, nor a follower a leader (Raft paper, figure 4; with pre-vote, thesis 9.6).
// R20 CommitNotStuck: beliefs.h, confirmations.h
//     A leader's commit index is the largest of its own term that a quorum has matched: no entry
//     waits for an event that will not come. What a quorum has matched is computed twice: from the
//     leader's own table, and from the append replies that were delivered to it.
// R21 ConfigRules: membership_rules.h
//     A leader begins a change of members only when the one before is committed, and by sets that
//     must agree: into a joint configuration from its old voters, out of it to its new ones (Raft
//     paper, section 6). Only an operator may force another set: that of the remaining voters.
//     Every node uses the last configuration in its log, committed or not, also after a truncation.
//     move_targets.h: a reassignment begins only if the leader hears a majority of the new voters.
//     New voters catch up as learners, and a committed joint configuration ends at once.
// R22 SnapshotSound: snapshot_rules.h
//     A snapshot is at a committed entry, with its term and the members of that place. It is byte
//     for byte the same on every node that made it or received it, and its producers are those of
//     the committed log. After silent damage beyond the budget, it may be at an entry that the
//     cluster had committed and then lost; only its place and members are checked then.
// R23 LeaderNeverInstalls: snapshot_rules.h
//     A leader takes no snapshot from another node.
// R24 RecoverSound: recovery_rules.h
//     A node recovers all that could be read on its disk when it started (entries, term and vote),
//     and its disk then holds just that durably. Only where the disk is damaged, and with a floor
//     that says so, may it recover less: all that stood before the first damage. A node does
//     not destroy what it has synced: a power loss of an honest disk takes no committed entry that
//     was durable there.
//     sync_proofs.h: the log records how far it is synced, so that a recovery can tell damage from
//     a torn tail.
//     sim/world/error_rules.h: a broker stops after a failed sync of its directory.
// R25 AsyncCompletionSafe: beliefs.h, sim/world/steps.cpp
//     What a node counts as stable of its own log is stored on its disk, entry for entry. A
//     completion of an earlier log, or of a sync that was submitted before the write completed,
//     proves nothing. So a node never compacts an entry in the step that appends it.
// R26 RightToLead: message_rules.h, quorum_contact.h, successors.h, beliefs.h, topic_lives.h
//     A new leader has the votes of a quorum. It is a voter in the last configuration of its log,
//     in the one before it, as the last one may not be committed yet, or in that of a candidate
//     which asked for its vote (thesis 4.2.2). When a leader tells another node to campaign, that
//     node stores the leader's whole log (thesis 3.10). A leader that the committed configuration
//     leaves out steps down, and so does one that no quorum has answered for an election timeout
//     (thesis 6.2). One that cannot transfer its leadership as asked refuses. One that stops
//     transfers it to a voter with its whole log, if it hears one. A node that knows its removal to
//     be permanent does not campaign; until then it does. A leader that abandons a transfer reports
//     the reason. pre_votes.h: a candidate needs a pre-vote, which no follower grants while it
//     hears its leader.
//     handovers.h: a leader that stops or leaves tells a complete successor to campaign, and that
//     one does.
//     A replica without a leader obeys an operator's order to continue alone. Other voters that
//     learn of the order's term stop campaigning, but only until they have the order's log entry.
//
// Operators. Checked in drills, on a copy of the cluster: sim/drills/drill.h.
//
// R27 WrongDirectoryRefused: sim/drills/refusals.cpp
//     A broker refuses a directory that is incomplete or does not fit its flags. It logs why, and
//     changes no file. sim/world/manifest_rule.h, in every run: a replica serves only after the
//     durable manifest lists it.
// R28 WrongPeerIgnored: sim/drills/wrong_peers.cpp
//     A broker takes no entry from peers of another cluster, or for a topic that they number
//     differently, and it logs the disagreement. It stops if a majority is of another cluster.
//     sim/drills/added_topic.cpp: a broker on a new disk is the founding member only of topics that
//     no former disk of it has held, and an appended topic gets a leader.
// R29 RepairKeepsEntries: sim/drills/repairs.cpp, sim/drills/migration.cpp
//     After --accept-loss or --force-leader the broker leads, with every entry before the damage,
//     and with all entries if the damaged file was restored. It logs a loss. Neither flag acts on a
//     partition for which the manual forbids it. A migration keeps what the directory has recorded.
//     All this holds with a power loss at any disk operation.
//     A replica without a leader obeys an order to continue alone. sim/drills/older_copy.cpp: a
//     broker whose leader lacks records that it knows to be committed logs that, and keeps them in
//     a file. sim/drills/full_disk.cpp: a broker that has kept its reserve starts on a full disk.
//
// Administrators, whose client speaks the Kafka protocol: sim/clients/admin_client.h.
//
// R30 NewestMoveWins: newest_move.h
//     A broker ranks a reassignment that it accepts above every one that it knows. A leader pursues
//     the newest one that it knows, and begins no other move.
// R31 RequestsAnswered: admin_answers.h
//     A broker answers an administrative or unsupported request as the manual says. It closes the
//     connection of a request that it cannot read, and no other connection.
//
// The broker, as its clients see it.
//
// B1  AckImpliesCommitted: send_invariants.h
//     An acks=all success names an entry that is committed.
// B2  NoLostAck: commit_rules.h
//     A leader that begins to commit in its term holds the last entry of an earlier term that was
//     acknowledged (acks=all).
// B3  SeqExactlyOnce: producer_order.h, when an entry is first committed
//     Per (producer id, epoch) the committed batches carry every sequence number once, in order and
//     without a gap, from 0 on (and after 2^31-1 from 0 again). A new epoch begins at 0, and an
//     older one never comes back. A producer that the log itself had expired may begin again in its
//     old epoch. Only the marks that leaders write into the log expire a producer, never the
//     timestamp of a record. With permissive brokers an unknown or expired producer may begin
//     anywhere (KIP-98; Kafka ProducerStateManager; KAFKA-4393, KAFKA-9144).
// B4  NoPhantom: the judge, reports/judge/judge.h
//     No message stands in the log that no client sent there, nor more often than it was sent.
// B5  OffsetBijection: send_invariants.h
//     An offset names one batch: in acks, fetches and committed logs.
// B6  HighWatermark: send_invariants.h
//     A watermark shown is at most what is committed. A request made after some watermark had been
//     shown, or some record acknowledged (acks=all), is shown no smaller one by the leader of that
//     epoch or a later one. No record at or above it is served. With raft.read_index no ListOffsets
//     answer falls behind either, whichever node gives it (Raft thesis 6.4).
//     The last stable offset equals the high watermark.
// B7  FetchContiguous: send_invariants.h
//     A fetch is given the batch that holds its offset, and the ones right behind it, without a
//     gap. fetch_limits.h: only the first batch of a response may exceed the size limits.
// B8  ProducerOrder: the judge, reports/judge/judge.h; in the committed log it is part of B3
//     Messages of one idempotent producer stand in the order in which it sent them.
// B9  DedupAnswer: send_invariants.h
//     "Appended before" (DUPLICATE_SEQUENCE_NUMBER) is said only of a batch that the leader's log
//     has, stored as its acks level promises. (B5 and R16 check an answer with an offset.) A batch
//     that is among the last five of the log is not rejected as out of order: its producer would
//     retry it forever, or write it again (KIP-98). Nor is it answered without its offset.
// B10 ProducerStateFunctional: snapshot_rules.h
//     The table of idempotent producers is the fold of the log: when a node becomes leader, and on
//     every replica when the run has settled. Of expired producers, the last used leave it last.
//     producer_expiry.h: the clock that expires them is never ahead of the leader's own.
// B11 Retention: retention_rules.h, send_invariants.h
//     An entry that moves the start of the records moves it to the same place on every replica, and
//     not beyond what is committed (KAFKA-5634). A limit by size deletes only what exceeds it, down
//     to the last batch, and a limit by age only what is older, by the clock of the leader. Both
//     act under load, and have acted at the end. The start that clients are shown is at most the
//     committed end, and never falls from one request to a later one, by the same measure as B6. No
//     batch that ends before it is served. Every replica counts the retained bytes exactly.
//     leader_checks.h: a leader that accepts a deletion of records orders it in its log.
// B12 Bytes: send_invariants.h
//     Batches are served whole, each with the term that it was appended in.
// B13 OneResponse: send_invariants.h, leader_checks.h
//     Responses come in request order, carry the request's id and can be read as an answer to it,
//     with one part for each of its partitions, and none follows the close of its connection. No
//     partition that the broker leads is called unknown. Metadata names the leaders that the broker
//     knows when the response leaves.
//     metadata_shape.h: metadata has the address of each leader, and only replicas are in sync.
// B14 FateTruth: attempt_fates.h, entry_rules.h
//     A batch that was accepted is appended exactly once, and no other batch is. An attempt whose
//     fate the broker knows as "not appended" was not appended, nor will it be while this process
//     lives. An error code that proves to a client that nothing was appended leaves only with that
//     fate. Success leaves only with the fate "committed", or "appended" where acks=1 (KAFKA-13574:
//     a leader that loses its leadership knows nothing of what it had appended).
//     send_invariants.h: no valid batch is refused as invalid or too large, and none with acks=1
//     for lack of replicas.
//     No leader refuses a known producer's next batch as out of order or fenced.
//     sim/world/error_rules.h: a broker that drops a request with acks=0 closes its connection.
// B15 CleanShutdown: recovery_rules.h
//     After a graceful stop every entry that the node held is durable.
// B16 CorruptionNeverSilent: recovery_rules.h
//     R24 where the disk gave the node damaged bytes. A node that continues with less than it held
//     has taken damage for the end of its log, and would vote, lead and reject by a truncated view
//     (Protocol-Aware Recovery, FAST 2018).
// B17 OffsetLookup: offset_lookups.h
//     ListOffsets returns the start of the records, the high watermark, or the first readable
//     record at or after a time with its timestamp: by the committed log as the leader knew it at
//     some moment between request and answer, and with all that clients had been told before the
//     request, where B6 demands that. Whether a batch is compressed makes no difference (KIP-79).
//     The answer names the leader epoch of that record; at the end, the leader's own (KIP-320).
// B18 LongPoll: long_polls.h
//     A fetch waits at the broker until records for it are committed, as many bytes as it asks for,
//     and then no longer. Without them it is answered when its time is over, not before and not
//     later (min_bytes and max_wait_ms of Kafka's fetch request).
// B19 MinInsync: in_sync_rule.h, relayed_sync.h
//     A leader refuses batches with acks=all while fewer replicas are in sync than
//     min_insync_replicas demands (Kafka: NOT_ENOUGH_REPLICAS). It names none as in sync to clients
//     that has long lacked entries, and omits no voter that has caught up.
//     Other brokers omit a voter exactly while the newest notice of the leader names it. Only the
//     leader sends such notices.
//     A leader keeps telling the other brokers of a voter that is out of sync.
// B20 ProduceWait: produce_waits.h
//     A produce request with acks=all is answered when the time is over for which its producer lets
//     the broker wait for the replicas (timeout_ms of Kafka's produce request).
//     No request times out earlier, and a stopping broker waits for those that it has admitted.
// B21 LeaderEpoch: send_invariants.h
//     A fetch that names a leader epoch is served under that epoch only, and refused as outdated or
//     as unknown only if it is (KIP-320).
// B22 OutOfRange: send_invariants.h
//     OFFSET_OUT_OF_RANGE is answered only below the log start or beyond the true end.
//
// Consumer groups. The headers are in sim/oracle/groups/. After a legal loss in the partition of
// the offsets, G1 to G3 begin anew.
//
// G1  OneOwner: generation_rules.h
//     A partition has at most one owner in a generation, and a group's generations never repeat
//     while it has offsets.
// G2  FormerMemberRefused: generation_rules.h
//     A commit of a former member or generation is refused.
// G3  CommitsSurvive: commit_ledger.h, rewrite_rule.h
//     An acknowledged commit or deletion survives whatever an acknowledged message survives, and no
//     answer shows an older one.
// G4  GroupProgress: sim/world/group_progress.h
//     After the faults a group of healthy members becomes stable, and reads every partition to its
//     end, in bounded time.
// G5  RebalancesHaveCauses: rebalance_rules.h, resumed_groups.h
//     A coordinator admits members, removes them and rebalances exactly when a request or a timeout
//     calls for it.
// G6  GroupAnswers: group_answers.h
//     An answer about a group agrees with the coordinator's state between request and answer.
//
// Liveness. L1 to L4 must hold when the run has settled after the faults.
//
// L1  sim/world/settlement.cpp
//     Every partition has a leader that committed in its own term.
// L2  sim/world/settlement.cpp
//     A fresh acks=all message is acknowledged, and each consumer that is behind receives
//     further records.
// L3  sim/world/settlement.cpp
//     All replicas of a partition are equal, and a broker on a new disk is a member again.
//     An accepted change of members is complete if its voters run.
//     sim/world/metadata_rule.h: every broker names the leader, the replicas and those in sync, and
//     lists no reassignment that could finish.
// L4  sim/world/settlement.cpp; at all times: owed_answers.h
//     No client waits for an answer that will not come.
// L5  sim/world/run_checks.cpp, sim/run, sim/harness
//     At all times elections, snapshots and events have causes, and stay below a bound. The run
//     ends within its event budget, and each step of a broker within the run's limit of time.
//     repeated_appends.h: a leader sends entries again only if rejections last, and old ones not
//     one by one. append_bytes.h: each reply of a follower permits one window of bytes.
//     sim/drills/restart.cpp: a start after a graceful stop uses the indexes of its segments.
// L6  sim/oracle/progress_watch.h, sim/world/progress_rule.cpp
//     During the faults, a healthy majority of a partition's voters keeps committing.
// L7  sim/oracle/stall_watch.h, sim/world/stall_rule.cpp
//     A leader whose own disk stores nothing, while a quorum of the other voters stores its
//     entries, gives up its leadership within a bound.
// L8  sim/world/space_rule.h
//     After the faults, a broker holds no more than a few segments of disk space that it allocated
//     and does not use, nor more than a few files that a snapshot has replaced. It keeps no more
//     payloads in memory than broker.hot_buffer_bytes, and no undo records of committed entries.
//     producer_expiry.h: idle producers expire, and leave the table.
//     compaction_backlog.h: snapshots replace deleted entries while clients write.
//     idle_tails.h: at all times, a replica whose records are all deleted removes them from its log
//     within a bound, also without further writes.
//     sim/world/full_disk_rule.h: without other faults, a full disk blocks no commit that its
//     reserve could hold, and no log whose records are all deleted. Only essential files get
//     the space of the reserve.
//     admission_limit.h: batches in flight stay within broker.admission_bytes.
//     partition_window.h: those of one partition stay within its limits.
//     sim/oracle/groups/group_checks.h: the coordinator rewrites its log of offsets.
//     sim/world/memory_rule.h: a broker keeps no state of connections that have ended.
// L9  sim/world/catch_up_rule.h
//     A follower that is back stores what had been committed within a bound, also while clients
//     write. snapshot_transfers.h: a leader does not restart a transfer that makes progress,
//     and keeps the entries that follow it.
//     incoming_snapshots.h: the follower keeps its received chunks.
//     heartbeats.h: a leader sends every member a message once per heartbeat interval.
//     lagging_followers.h: the leader keeps appends to a lagging follower in flight, and resends
//     rejected entries.
//     A new batch leaves at once for each follower whose window has room.
// L10 leader_returns.h
//     With broker.preferred_leader_after, a leader begins to hand over to the preferred replica
//     within a bound, once that one could lead.
// L11 sim/oracle/shutdown_watch.h, sim/world/shutdown_rule.h
//     A graceful stop ends within its grace period. The broker waits for a successor no longer than
//     raft.transfer_timeout, and for its disk only while operations are in flight or being retried.
// L12 reports/history/ack_gap.h, sim/run/verdict.cpp
//     If the scenario has expect.max_ack_gap, no partition leaves its producers without an
//     acknowledgement for longer.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <string_view>

namespace brokersim {

/// In the order of rule_names. B4 and B8 are checked by the judge, and counted there.
enum class Rule : std::uint8_t {
    // clang-format off
    r1, r2, r3, r4, r5, r6, r7, r8, r9, r10, r11, r12, r13, r14, r15, r16, r17, r18, r19, r20, r21,
    r22, r23, r24, r25, r26, r27, r28, r29, r30, r31,
    b1, b2, b3, b5, b6, b7, b9, b10, b11, b12, b13, b14, b15, b16, b17, b18, b19, b20, b21,
    b22,
    g1, g2, g3, g4, g5, g6,
    l1, l2, l3, l4, l5, l6, l7, l8, l9, l10, l11, l12,
    // clang-format on
};

inline constexpr std::array<std::string_view, 69> rule_names = {
    "R1",  "R2",  "R3",  "R4",  "R5",  "R6",  "R7",  "R8",  "R9",  "R10", "R11", "R12",
    "R13", "R14", "R15", "R16", "R17", "R18", "R19", "R20", "R21", "R22", "R23", "R24",
    "R25", "R26", "R27", "R28", "R29", "R30", "R31", "B1",  "B2",  "B3",  "B5",  "B6",
    "B7",  "B9",  "B10", "B11", "B12", "B13", "B14", "B15", "B16", "B17", "B18", "B19",
    "B20", "B21", "B22", "G1",  "G2",  "G3",  "G4",  "G5",  "G6",  "L1",  "L2",  "L3",
    "L4",  "L5",  "L6",  "L7",  "L8",  "L9",  "L10", "L11", "L12"};
static_assert(rule_names.size() == static_cast<std::size_t>(Rule::l12) + 1);

constexpr std::string_view name_of(Rule rule) {
    return rule_names[static_cast<std::size_t>(rule)];
}

/// How often each rule was checked, with whatever result. A rule that was never checked has proved
/// nothing, however many runs passed.
class RuleCounts {
public:
    void add(Rule rule, std::uint64_t times = 1) {
        counts_[static_cast<std::size_t>(rule)] += times;
    }
    [[nodiscard]] std::uint64_t of(Rule rule) const {
        return counts_[static_cast<std::size_t>(rule)];
    }
    [[nodiscard]] std::uint64_t sum() const {
        return std::accumulate(counts_.begin(), counts_.end(), std::uint64_t{0});
    }

private:
    std::array<std::uint64_t, rule_names.size()> counts_{};
};

}  // namespace brokersim
