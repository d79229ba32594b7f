// The rules that every run must obey, one row each. Failure texts, `scenario doc`, the properties
// of scenarios, docs/reference/rules.md and the subscribers of the event stream come from here.
//
//   RULE(name, id, class, properties, source, sentence, checkers...)
//
//   name        the enumerator of `Rule`
//   class       safety: something must never happen. liveness: something must happen in time.
//               efficiency: a counter stays within its budget (sim/oracle/budgets.h)
//   properties  under which a scenario can expect the rule (scenarios/src/format/properties.cpp)
//   source      where the field states the rule; empty: only this project does
//   checkers    the classes in sim/oracle/invariants/ that check it on the event stream
//
// JUDGE_RULE has no name and no checkers, since the judge checks and counts it. The comment above a
// row defines the rule exactly, and names the files that check it outside the stream. A violation
// with a detail, such as "R9.vote", says which way the rule broke.
//
// Words. Stored: by the durability mode, an entry counts once it is synced, or once it is written;
// an entry that a disk lost for a legal reason still counts (sim/oracle/loss_ledger.h). The
// committed log: each entry as the first node reported it committed. After a legal loss it is cut
// to what the new leader holds, and the rules continue from there.
//
// To read the table, define the macros and include this file, which undefines them again.
// clang-format off
#ifndef RULE
#define RULE(...)
#endif
#ifndef JUDGE_RULE
#define JUDGE_RULE(...)
#endif

// Raft.

// ElectionSafety
// No term ever has two leaders, over the whole run.
RULE(r1, "R1", safety, "election_safety", "Raft paper, figure 3",
     "A term has at most one leader, over the whole run.",
     ElectionRules)

// LeaderAppendOnly
// A leader never truncates its log.
RULE(r2, "R2", safety, "log_matching", "Raft paper, figure 3",
     "A leader's log only grows.",
     CommitRules)

// EntryIdentity
// (index, term) names one entry with one history before it, on every node and forever,
// committed or not (Raft paper 5.3, log matching).
RULE(r3, "R3", safety, "log_matching", "Raft paper 5.3",
     "An index and a term name one entry, with one history before it, on every broker.",
     EntryRules)

// LeaderCompleteness
// A new leader holds every entry that leaders of earlier terms have committed (Raft paper
// 5.4.3).
RULE(r4, "R4", safety, "commit_safety", "Raft paper 5.4.3",
     "A new leader has every entry that earlier terms committed.",
     CommitRules)

// StateMachineSafety
// An entry that moves the start of the records is applied once per incarnation, in the order of
// the log, and is the committed one.
RULE(r5, "R5", safety, "commit_safety", "Raft paper, figure 3",
     "An entry that moves the log start is applied once per incarnation, in order, and is the "
     "committed one.",
     RetentionRules)

// CommittedImmutable
// Every report that an index is committed names the same entry there.
RULE(r6, "R6", safety, "commit_safety", "Raft paper, figure 3",
     "All reports that an index is committed name the same entry.",
     CommitRules)

// CommitOnDurableQuorum
// When a leader's commit index reaches an entry, a majority of the voters stores it, by the
// truth of their disks.
// Where entries count before they are synced, a commit is permanent only once a
// quorum has synced it.
RULE(r7, "R7", safety, "commit_safety", "Raft paper 5.3",
     "An entry commits only when a majority of the voters has stored it.",
     CommitRules, Anchors)

// CommitTermRule
// The entry that R7 counts has the leader's own term (Raft paper 5.4.2).
// The same holds for permanent commits.
RULE(r8, "R8", safety, "commit_safety", "Raft paper 5.4.2",
     "A leader commits, and advances its anchor, only by counting entries of its own term.",
     CommitRules, Anchors)

// Monotone
// On one disk the durable term never falls, and the vote never changes within a term. Within an
// incarnation the commit index never falls, except with the committed log after a legal loss.
RULE(r9, "R9", safety, "raft_state_sound", "Raft paper, figure 2",
     "A durable term never falls, a durable vote never changes within its term, and a process's "
     "commit index never falls.",
     ElectionRules, CommitRules)

// VoteOnce
// A node votes for one candidate per term, over all its incarnations.
RULE(r10, "R10", safety, "election_safety", "Raft paper 5.2",
     "A voter votes for one candidate per term, across restarts.",
     ElectionRules)

// VoteUpToDate
// A vote goes only to a candidate whose log, by its request, is at least as up to date as the
// log on the voter's disk (Raft paper 5.4.1). Every such candidate gets it, unless the voter
// has voted in that term, knows its leader, or has a damaged log.
RULE(r11, "R11", safety, "election_safety", "Raft paper 5.4.1",
     "A voter grants its vote exactly if the candidate's log is at least as up to date as its "
     "disk, unless it has voted, knows its leader or has a damaged log.",
     VoteRules)

// MatchSound
// A leader counts entry m of a follower only if the follower's disk stores the leader's entry
// m. Once the follower has a later term the rule is off (Raft paper 5.3, matchIndex).
// A follower reports as synced only entries of its leader's log.
RULE(r12, "R12", safety, "raft_state_sound", "Raft paper 5.3",
     "A leader counts a follower's entry only if that disk has it, and a follower reports as "
     "synced only entries of its leader's log.",
     Beliefs, Anchors)

// NoCommittedTruncation
// A node never truncates an entry that it knows to be committed, or that was committed in the
// term of the leader that asks for it, or before. (Legal: a delayed append of a deposed leader
// truncates an entry that a later leader committed with other voters.)
RULE(r13, "R13", safety, "commit_safety", "",
     "No truncation removes a committed entry.",
     CommitRules)

// LogShape: also a CHECK in broker_core/raft/raft.cpp
// Indexes are contiguous. Terms never fall along the log. No entry is of a later term than the
// node's own, and none of the term that a candidate campaigns for: it has had no leader yet.
RULE(r14, "R14", safety, "log_matching", "",
     "Indexes have no gap, terms never fall along the log, and no entry is newer than its "
     "broker's term.",
     EntryRules)

// StateOrder: also a CHECK in broker_core/raft/raft.cpp
// snapshot <= commit index <= end of the log, and stable <= end of the log.
RULE(r15, "R15", safety, "raft_state_sound", "",
     "Snapshot index <= commit index <= end of the log.",
     CommitRules)

// PersistBeforeSend
// When a message leaves a node: its term is durable there, and so is a vote that it grants. An
// append success up to m: the node's disk stores the sender's entry m. The end of the log in an
// answer to a heartbeat: it is synced. A vote request names an
// entry of the stored log. An acks=1 success: its frame is written on the leader. An acks=all
// success: its entry is stored on a majority (KAFKA-10533 and etcd #14370 are what it catches),
// and on as many voters as min_insync_replicas demands.
RULE(r16, "R16", safety, "ack_is_durable persist_before_send", "Raft paper, figure 2; KAFKA-10533",
     "Terms, votes and entries are stored before a message promises them, and on "
     "`min_insync_replicas` brokers before an acks=all answer.",
     MessageRules, ProduceAnswers)

// QuorumLog
// After a crash, a power loss or a truncation, the last committed entry is still stored on so
// many disks that every later quorum meets one of them. A replica is deleted only after an
// entry that ends its partition has committed.
RULE(r17, "R17", safety, "commit_safety", "",
     "After a crash or truncation, every later quorum still has a copy of the last committed "
     "entry.",
     CommitRules)

// SingleSource
// All messages from the leader of a term come from one node and carry its id.
RULE(r18, "R18", safety, "election_safety", "",
     "All messages from the leader of a term come from one broker.",
     MessageRules)

// RoleDelta
// Within a term a node follows one leader and votes once. A leader never becomes a candidate of
// any kind directly, nor a follower a leader (Raft paper, figure 4; with pre-vote, thesis 9.6).
RULE(r19, "R19", safety, "election_safety", "Raft paper, figure 4",
     "Within a term a broker follows one leader, votes once, and changes its role only as Raft "
     "allows.",
     RoleRules)

// CommitNotStuck
// A leader's commit index is the largest of its own term that a quorum has matched: no entry
// waits for an event that will not come. What a quorum has matched is computed twice: from the
// leader's own table, and from the append replies that were delivered to it.
RULE(r20, "R20", safety, "raft_state_sound", "Raft paper 5.3",
     "A leader's commit index does not lag behind what a quorum has confirmed.",
     Beliefs, Confirmations)

// ConfigRules
// A leader begins a change of members only when the one before is committed, and by sets that
// must agree: into a joint configuration from its old voters, out of it to its new ones (Raft
// paper, section 6). Only an operator may force another set: that of the remaining voters.
// Every node uses the last configuration in its log, committed or not, also after a truncation.
// A reassignment begins only if the leader hears a majority of the new voters.
// New voters catch up as learners, and a committed joint configuration ends at once.
RULE(r21, "R21", safety, "raft_state_sound", "Raft paper, section 6",
     "Membership changes are safe.",
     MembershipRules, Beliefs)

// SnapshotSound
// A snapshot is at a committed entry, with its term and the members of that place. It is byte
// for byte the same on every node that made it or received it, and its producers are those of
// the committed log. After silent damage beyond the budget, it may be at an entry that the
// cluster had committed and then lost; only its place and members are checked then.
RULE(r22, "R22", safety, "recovery_sound", "Raft paper, section 7",
     "A snapshot matches the committed log, and is the same on every broker.",
     SnapshotRules)

// LeaderNeverInstalls
// A leader takes no snapshot from another node.
RULE(r23, "R23", safety, "raft_state_sound", "",
     "A leader never installs another broker's snapshot.",
     SnapshotRules)

// RecoverSound
// A node recovers all that could be read on its disk when it started (entries, term and vote),
// and its disk then holds just that durably. Only where the disk is damaged, and with a floor
// that says so, may it recover less: all that stood before the first damage. A node does
// not destroy what it has synced: a power loss of an honest disk takes no committed entry that
// was durable there.
// The log records how far it is synced, so that a recovery can tell damage from
// a torn tail.
// sim/oracle/host_rules.cpp: a broker stops after a failed sync of its directory.
RULE(r24, "R24", safety, "recovery_sound", "",
     "A restart recovers everything that was readable on the disk, and nothing else.",
     RecoveryRules, SyncProofs)

// AsyncCompletionSafe: also sim/oracle/oracle.cpp
// What a node counts as stable of its own log is stored on its disk, entry for entry. A
// completion of an earlier log, or of a sync that was submitted before the write completed,
// proves nothing. So a node never compacts an entry in the step that appends it.
RULE(r25, "R25", safety, "recovery_sound", "",
     "Entries that a broker counts as stored are on its disk; a completion from before a "
     "truncation proves nothing.",
     Beliefs)

// RightToLead: also sim/oracle/host_rules.cpp
// A new leader has the votes of a quorum. It is a voter in the last configuration of its log,
// in the one before it, as the last one may not be committed yet, or in that of a candidate
// which asked for its vote (thesis 4.2.2). When a leader tells another node to campaign, that
// node stores the leader's whole log (thesis 3.10). A leader that the committed configuration
// leaves out steps down, and so does one that no quorum has answered for an election timeout
// (thesis 6.2). One that cannot transfer its leadership as asked refuses. One that stops
// transfers it to another voter, if it hears one. A node that knows its removal to
// be permanent does not campaign; until then it does. A leader that abandons a transfer reports
// the reason. A candidate needs a pre-vote, which no follower grants while it
// hears its leader.
// A leader that stops or leaves tells a complete successor to campaign, and that
// one does.
// A replica without a leader obeys an operator's order to continue alone. Other voters that
// learn of the order's term stop campaigning, but only until they have the order's log entry.
RULE(r26, "R26", safety, "election_safety", "Raft thesis 3.10, 4.2.2, 6.2, 9.6",
     "Leadership is won, kept and handed over legitimately.",
     VoteRules, RoleRules, Beliefs, QuorumContact, PreVotes, Handovers, Successors, CalmTransfers)

// Operators. Checked in drills, on a copy of the cluster: sim/drills/drill.h.

// WrongDirectoryRefused: sim/drills/refusals.cpp
// A broker refuses a directory that is incomplete or does not fit its flags. It logs why, and
// changes no file. sim/oracle/host_rules.cpp, in every run: a replica serves only after the
// durable manifest lists it.
RULE(r27, "R27", safety, "operations_safe", "",
     "A broker refuses a directory that is incomplete or does not fit its flags, logs why, and "
     "changes no file. A replica serves only after the durable manifest lists it.")

// WrongPeerIgnored: sim/drills/wrong_peers.cpp
// A broker takes no entry from peers of another cluster, or for a topic that they number
// differently, and it logs the disagreement. It stops if a majority is of another cluster.
// sim/drills/added_topic.cpp: a broker on a new disk is the founding member only of topics that
// no former disk of it has held, and an appended topic gets a leader. A peer that has met another
// directory of a voter does not count its vote, and says so.
RULE(r28, "R28", safety, "operations_safe", "",
     "A broker takes no entry from another cluster, or for a topic that a peer numbers "
     "differently. On a new disk it is the founding member only of topics that it never held. "
     "Peers that know its former directory do not count its vote.")

// RepairKeepsEntries: sim/drills/repairs.cpp, sim/drills/migration.cpp
// After --accept-loss or --force-leader the broker leads, with every entry before the damage,
// and with all entries if the damaged file was restored. It logs a loss. Neither flag acts on a
// partition for which the manual forbids it. A migration keeps what the directory has recorded.
// All this holds with a power loss at any disk operation.
// A replica without a leader obeys an order to continue alone. sim/drills/older_copy.cpp: replicas
// end equal, and a broker that gives up records logs that, and keeps them in a file.
// sim/drills/full_disk.cpp: a broker that has kept its reserve starts on a full disk.
RULE(r29, "R29", safety, "operations_safe", "",
     "A repair keeps every entry before the damage, or all if the file was restored, and logs a "
     "loss. A repair flag acts only where the manual says. A migration loses nothing. "
     "Replicas with two histories end equal, and keep a copy of the records that they drop.")

// Administrators, whose client speaks the Kafka protocol: sim/clients/admin_client.h.

// NewestMoveWins
// A broker ranks a reassignment that it accepts above every one that it knows. A leader pursues
// the newest one that it knows, and begins no other move.
RULE(r30, "R30", safety, "requests_sound", "",
     "The newest accepted reassignment of a partition wins, also after a restart.",
     NewestMove)

// RequestsAnswered
// A broker answers an administrative or unsupported request as the manual says. It closes the
// connection of a request that it cannot read, and no other connection. A healthy cluster carries
// out an order: sim/drills/orders.cpp.
RULE(r31, "R31", safety, "requests_sound", "",
     "A broker answers an administrative or unsupported request as the manual says. It closes "
     "the connection of a request that it cannot read, and no other connection. A healthy "
     "cluster carries out an order.",
     AdminAnswers)

// NothingToldEarly: also sim/oracle/settled_records.cpp
// What R16 demands of Raft's messages, for all else. An answer about a group follows the commit of
// an entry that its broker appended after the change; the acceptance of a move follows the durable
// manifest. The manifest, the marks and the synced end of a log state only what already holds.
RULE(r32, "R32", safety, "requests_sound", "",
     "A broker tells a client nothing, and records nothing as settled, before it is committed and "
     "durable.",
     GroupChecks, SyncProofs)

// The broker, as its clients see it.

// AckImpliesCommitted
// An acks=all success names an entry that is committed.
RULE(b1, "B1", safety, "ack_is_durable", "",
     "An acks=all success names a committed entry.",
     ProduceAnswers)

// NoLostAck
// A leader that begins to commit in its term holds the last entry of an earlier term that was
// acknowledged (acks=all).
RULE(b2, "B2", safety, "no_lost_acks", "",
     "A new leader has every record that earlier terms acknowledged with acks=all.",
     CommitRules)

// SeqExactlyOnce, when an entry is first committed
// Per (producer id, epoch) the committed batches carry every sequence number once, in order and
// without a gap, from 0 on (and after 2^31-1 from 0 again). A new epoch begins at 0, and an
// older one never comes back. A producer that the log itself had expired may begin again in its
// old epoch. Only the marks that leaders write into the log expire a producer, never the
// timestamp of a record. With permissive brokers an unknown or expired producer may begin
// anywhere (KIP-98; Kafka ProducerStateManager; KAFKA-4393, KAFKA-9144).
RULE(b3, "B3", safety, "no_duplicates", "KIP-98",
     "The log has each sequence number of an idempotent producer once, in order, without a gap.",
     EntryRules)

// NoPhantom: the judge, reports/judge.h
// No message stands in the log that no client sent there, nor more often than it was sent.
JUDGE_RULE("B4", safety, "no_duplicates no_phantoms", "",
     "No client reads a record that was never sent, or more copies than there were attempts.")

// OffsetBijection
// An offset names one batch: in acks, fetches and committed logs.
RULE(b5, "B5", safety, "offsets_consistent", "",
     "An offset names one batch, in answers, fetches and committed logs.",
     ProduceAnswers, FetchAnswers)

// HighWatermark
// A watermark shown is at most what is committed. A request made after some watermark had been
// shown, or some record acknowledged (acks=all), is shown no smaller one by the leader of that
// epoch or a later one. No record at or above it is served. No ListOffsets
// answer falls behind either, whichever node gives it (Raft thesis 6.4).
// The last stable offset equals the high watermark.
RULE(b6, "B6", safety, "high_watermark_sound", "Raft thesis 6.4",
     "The high watermark never falls or passes the commit index, no record at or above it is "
     "served, and the last stable offset equals it.",
     ShownOffsets, FetchAnswers)

// FetchContiguous
// A fetch is given the batch that holds its offset, and the ones right behind it, without a
// gap. Only the first batch of a response may exceed the size limits.
RULE(b7, "B7", safety, "no_reorder", "",
     "A fetch returns consecutive batches from its offset, and only the first may exceed the "
     "size limits.",
     FetchAnswers)

// ProducerOrder: the judge, reports/judge.h; in the committed log it is part of B3
// Messages of one idempotent producer stand in the order in which it sent them.
JUDGE_RULE("B8", safety, "no_reorder", "",
     "The records of one producer keep their order.")

// DedupAnswer
// "Appended before" (DUPLICATE_SEQUENCE_NUMBER) is said only of a batch that the leader's log
// has, stored as its acks level promises. (B5 and R16 check an answer with an offset.) A batch
// that is among the last five of the log is not rejected as out of order: its producer would
// retry it forever, or write it again (KIP-98). Nor is it answered without its offset.
RULE(b9, "B9", safety, "dedup_sound", "KIP-98",
     "Only a stored batch is answered as a duplicate, and a retry of one of the last five gets "
     "its offset, not an out-of-order error.",
     ProduceAnswers)

// ProducerStateFunctional
// The table of idempotent producers is the fold of the log: when a node becomes leader, and on
// every replica when the run has settled. Of expired producers, the last used leave it last.
// The clock that expires them is never ahead of the leader's own.
RULE(b10, "B10", safety, "dedup_sound", "",
     "The table of idempotent producers is a function of the log alone, and the clock that "
     "expires them is never ahead of the leader's.",
     SnapshotRules, ProducerExpiry)

// Retention
// An entry that moves the start of the records moves it to the same place on every replica, and
// not beyond what is committed (KAFKA-5634). A limit by size deletes only what exceeds it, down
// to the last batch, and a limit by age only what is older, by the clock of the leader. Both
// act under load, and have acted at the end. The start that clients are shown is at most the
// committed end, and never falls from one request to a later one, by the same measure as B6. No
// batch that ends before it is served. Every replica counts the retained bytes exactly.
// A leader that accepts a deletion of records orders it in its log.
RULE(b11, "B11", safety, "retention_sound", "KAFKA-5634",
     "Retention deletes the right records on every replica.",
     RetentionRules, ShownOffsets, FetchAnswers)

// Bytes
// Batches are served whole, each with the term that it was appended in.
RULE(b12, "B12", safety, "bytes_intact", "",
     "Batches are served whole, each with the term in which it was appended.",
     FetchAnswers)

// OneResponse
// Responses come in request order, carry the request's id and can be read as an answer to it,
// with one part for each of its partitions, and none follows the close of its connection. No
// partition that the broker leads is called unknown. Metadata names the leaders that the broker
// knows when the response leaves.
// Metadata has the address of each leader, and only replicas are in sync.
RULE(b13, "B13", safety, "all_requests_answered", "",
     "Each request gets one correct response.",
     ResponseRules)

// FateTruth
// A batch that was accepted is appended exactly once, and no other batch is. An attempt whose
// fate the broker knows as "not appended" was not appended, nor will it be while this process
// lives. An error code that proves to a client that nothing was appended leaves only with that
// fate. Success leaves only with the fate "committed", or "appended" where acks=1 (KAFKA-13574:
// a leader that loses its leadership knows nothing of what it had appended).
// No valid batch is refused as invalid or too large, and none with acks=1
// for lack of replicas.
// No leader refuses a known producer's next batch as out of order or fenced.
// sim/oracle/host_rules.cpp: a broker that drops a request with acks=0 closes its connection.
RULE(b14, "B14", safety, "no_phantoms", "KAFKA-13574",
     "A broker tells the truth about the fate of a batch.",
     AttemptFates, EntryRules, ProduceAnswers)

// CleanShutdown
// After a graceful stop every entry that the node held is durable.
RULE(b15, "B15", safety, "clean_shutdown", "",
     "After a graceful stop, every entry of the broker is durable.",
     RecoveryRules)

// CorruptionNeverSilent
// R24 where the disk gave the node damaged bytes. A node that continues with less than it held
// has taken damage for the end of its log, and would vote, lead and reject by a truncated view
// (Protocol-Aware Recovery, FAST 2018).
RULE(b16, "B16", safety, "bytes_intact", "Protocol-Aware Recovery, FAST 2018",
     "A broker does not mistake damage for the end of its log.",
     RecoveryRules)

// OffsetLookup
// ListOffsets returns the start of the records, the high watermark, or the first readable
// record at or after a time with its timestamp: by the committed log as the leader knew it at
// some moment between request and answer, and with all that clients had been told before the
// request, where B6 demands that. Whether a batch is compressed makes no difference (KIP-79).
// The answer names the leader epoch of that record; at the end, the leader's own (KIP-320).
RULE(b17, "B17", safety, "lookups_sound", "KIP-79, KIP-320",
     "ListOffsets returns the log start, the high watermark, or the first record at or after a "
     "time (also in a compressed batch), with its leader epoch.",
     OffsetLookups)

// LongPoll
// A fetch waits at the broker until records for it are committed, as many bytes as it asks for,
// and then no longer. Without them it is answered when its time is over, not before and not
// later (min_bytes and max_wait_ms of Kafka's fetch request).
RULE(b18, "B18", liveness, "polls_answered", "",
     "A waiting fetch is answered soon after it has enough bytes or its time is over, and not "
     "before.",
     LongPolls)

// MinInsync
// A leader refuses batches with acks=all while fewer replicas are in sync than
// min_insync_replicas demands (Kafka: NOT_ENOUGH_REPLICAS). It names none as in sync to clients
// that has long lacked entries, and omits no voter that has caught up.
// Other brokers omit a voter exactly while the newest notice of the leader names it. Only the
// leader sends such notices.
// A leader keeps telling the other brokers of a voter that is out of sync.
RULE(b19, "B19", safety, "ack_is_durable", "",
     "The set of in-sync replicas is accurate and enforced.",
     InSyncRule, RelayedSync)

// ProduceWait
// A produce request with acks=all is answered when the time is over for which its producer lets
// the broker wait for the replicas (timeout_ms of Kafka's produce request).
// No request times out earlier, and a stopping broker waits for those that it has admitted.
RULE(b20, "B20", liveness, "all_requests_answered", "",
     "An acks=all request times out when its timeout is over and no earlier, and a stopping "
     "broker waits for those that it admitted.",
     ProduceWaits)

// LeaderEpoch
// A fetch that names a leader epoch is served under that epoch only, and refused as outdated or
// as unknown only if it is (KIP-320).
RULE(b21, "B21", safety, "high_watermark_sound", "KIP-320",
     "A fetch that names a leader epoch is served under that epoch only.",
     FetchAnswers)

// OutOfRange
// OFFSET_OUT_OF_RANGE is answered only below the log start or beyond the true end.
RULE(b22, "B22", safety, "high_watermark_sound", "",
     "OFFSET_OUT_OF_RANGE is answered only below the log start or beyond the true end.",
     FetchAnswers)

// Consumer groups. The headers are in sim/oracle/groups/. After a legal loss in the partition of
// the offsets, G1 to G3 begin anew.

// OneOwner
// A partition has at most one owner in a generation, and a group's generations never repeat
// while it has offsets.
RULE(g1, "G1", safety, "groups_sound", "",
     "A partition has at most one owner in a generation, and a group's generations never repeat "
     "while it has offsets.",
     GroupChecks)

// FormerMemberRefused
// A commit of a former member or generation is refused.
RULE(g2, "G2", safety, "groups_sound", "",
     "A commit of a former member or generation is refused, also by the next coordinator.",
     GroupChecks)

// CommitsSurvive
// An acknowledged commit or deletion survives whatever an acknowledged message survives, and no
// answer shows an older one.
RULE(g3, "G3", safety, "commits_survive", "",
     "An acknowledged commit or deletion survives whatever an acknowledged message survives, and "
     "no answer shows an older one.",
     GroupChecks)

// GroupProgress: sim/oracle/group_progress.h
// After the faults a group of healthy members becomes stable, and reads every partition to its
// end, in bounded time.
RULE(g4, "G4", liveness, "groups_progress", "",
     "After the faults, a group of healthy members becomes stable, and reads every partition to "
     "its end, in bounded time.")

// RebalancesHaveCauses
// A coordinator admits members, removes them and rebalances exactly when a request or a timeout
// calls for it.
RULE(g5, "G5", safety, "groups_sound", "",
     "A coordinator admits members, removes them and rebalances only when a request or a "
     "timeout calls for it, and then within a budget.",
     GroupChecks)

// GroupAnswers
// An answer about a group agrees with the coordinator's state between request and answer.
RULE(g6, "G6", safety, "groups_sound", "",
     "An answer about a group agrees with the coordinator's state between request and answer.",
     GroupChecks)

// Liveness. L1 to L4 must hold when the run has settled after the faults.

// sim/oracle/settlement.cpp
// Every partition has a leader that committed in its own term.
RULE(l1, "L1", liveness, "recovers", "",
     "After the faults, every partition has a leader that committed in its own term.")

// sim/oracle/settlement.cpp
// A fresh acks=all message is acknowledged, and each consumer that is behind receives
// further records.
RULE(l2, "L2", liveness, "recovers", "",
     "After the faults, each partition acknowledges a new message, and each lagging consumer "
     "receives records.")

// sim/oracle/settlement.cpp
// All replicas of a partition are equal, and a broker on a new disk is a member again.
// An accepted change of members is complete if its voters run.
// Every broker names the leader, the replicas and those in sync, and
// lists no reassignment that could finish.
RULE(l3, "L3", liveness, "recovers replicas_identical", "",
     "After the faults, replicas and metadata converge.")

// sim/oracle/settlement.cpp; also checked at all times
// No client waits for an answer that will not come.
RULE(l4, "L4", liveness, "all_requests_answered", "",
     "No client ever waits for an answer that cannot come.",
     OwedAnswers)

// sim/oracle/host_rules.cpp, sim/run, sim/harness
// At all times elections, snapshots and events have causes, and stay below a bound. The run
// ends within its event budget, and each step of a broker within the run's limit of time.
// Each reply of a follower permits one window of bytes.
// sim/drills/restart.cpp: a start after a graceful stop uses the indexes of its segments.
RULE(l5, "L5", efficiency, "progress_during_faults", "",
     "There is no livelock and no needless work.",
     LinkCounters)

// sim/oracle/progress.cpp, progress_watch.h
// During the faults, a healthy majority of a partition's voters keeps committing.
RULE(l6, "L6", liveness, "progress_during_faults", "",
     "During faults, a healthy majority keeps committing.")

// sim/oracle/progress.cpp
// A leader whose own disk stores nothing, while a quorum of the other voters stores its
// entries, gives up its leadership within a bound.
RULE(l7, "L7", liveness, "progress_during_faults", "",
     "A leader whose disk stalls steps down if a quorum of the others stores its entries.")

// sim/oracle/host_rules.cpp
// After the faults, a broker holds no more than a few segments of disk space that it allocated
// and does not use, nor more than a few files that a snapshot has replaced. It keeps no more
// payloads in memory than broker.hot_buffer_bytes, and no undo records of committed entries.
// Idle producers expire, and leave the table.
// Snapshots replace deleted entries while clients write.
// At all times, a replica whose records are all deleted removes them from its log
// within a bound, also without further writes.
// sim/oracle/progress.cpp: without other faults, a full disk blocks no commit that its
// reserve could hold, and no log whose records are all deleted. Only essential files get
// the space of the reserve.
// Batches in flight stay within broker.admission_bytes.
// Those of one partition stay within its limits.
// The coordinator rewrites its log of offsets, and those of empty groups expire.
// sim/oracle/host_rules.cpp: a broker keeps no state of connections that have ended.
// sim/oracle/oracle.cpp: it sends records only with memory that its host has granted.
RULE(l8, "L8", efficiency, "space_returned", "",
     "Disk space and memory stay bounded.",
     ProducerExpiry, BacklogCounters, GroupChecks)

// sim/oracle/progress.cpp
// While a follower lacks committed entries, and it and its leader work, it stores further ones
// within a window, also while clients write. A leader sends every member a message once per
// election timeout, and entries to a lagging one that answers its heartbeats.
RULE(l9, "L9", liveness, "progress_during_faults", "",
     "Followers catch up, also during faults.",
     LinkCounters)

// With broker.preferred_leader_after, a leader begins to hand over to the preferred replica
// within a bound, once that one could lead.
RULE(l10, "L10", liveness, "progress_during_faults", "",
     "With `broker.preferred_leader_after`, the leader of a partition outside "
     "`__consumer_offsets` starts a handover within a bound once the preferred replica could "
     "lead.",
     LeaderReturns)

// sim/oracle/progress.cpp
// A graceful stop ends within its grace period. The broker waits for a successor no longer than
// raft.transfer_timeout, and for its disk only while operations are in flight or being retried.
RULE(l11, "L11", liveness, "progress_during_faults", "",
     "A graceful stop ends within its grace period, waiting at most `raft.transfer_timeout` for "
     "a successor, and for the disk only while I/O is pending.")

// sim/kernel/condition_watch.cpp
// The bounds and states that the scenario states in expect.that and expect.max_ack_gap hold.
RULE(l12, "L12", liveness, "acks_continue", "",
     "What the scenario states in `expect.that` and `expect.max_ack_gap` holds.")

#undef RULE
#undef JUDGE_RULE
// clang-format on
