// Reachability probes: counters that prove which code ran in each node incarnation.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <source_location>
#include <string_view>
#include <vector>

namespace broker {

/// Code paths and rare states of the broker that reports count and scenarios can require.
/// They exist because of an incident: a log line that would have proved a write was searched for in
/// the output of a process that had never served a request. A probe that was never reached is
/// reported as 0, for the incarnation it belongs to. The enumerators are the public names (scenario
/// files use them), so renaming one breaks scenarios. The results of campaigns store their numbers,
/// so new ones go to the end.
// clang-format off
#define BROKER_PROBES(X)                                                                           \
    X(produce_entry, "a broker decoded a produce request")                                         \
    X(produce_admitted, "a produce request passed admission")                                      \
    X(admission_waited, "a request waited because too many produce bytes were in flight")          \
    X(memory_waited, "a request waited because of the machine's memory limit")                     \
    X(uncommitted_waited, "a request waited for its partition to commit")                          \
    X(log_queue_waited, "a request waited for its partition's log to store batches")               \
    X(admission_expired, "a request timed out while it waited for admission")                      \
    X(pipeline_full, "a connection reached its limit of unanswered requests")                      \
    X(reading_stopped, "a connection was not read for a while")                                    \
    X(produce_refused, "a broker rejected a batch before the append, with a definite error")       \
    X(produce_routed, "a produce request reached a leader that hears enough replicas")             \
    X(produce_validated, "a batch was complete and well formed")                                   \
    X(produce_timed_out, "a produce request timed out while its append continued")                 \
    X(dedup_checked, "a leader checked a batch against its producer's state")                      \
    X(duplicate_answered, "a retry was answered with the original offset")                         \
    X(duplicate_in_flight, "a retry of an uncommitted batch waits for its commit")                 \
    X(offset_reserved, "a leader assigned a base offset to a batch")                               \
    X(raft_proposed, "a batch entered the leader's log")                                           \
    X(wal_append_submitted, "a log frame joined a group commit")                                   \
    X(wal_write_submitted, "the log submitted the write of a group commit")                        \
    X(wal_append_done, "the write of a log frame completed")                                       \
    X(wal_sync_started, "the log submitted a sync")                                                \
    X(wal_sync_done, "a sync of the log completed")                                                \
    X(wal_stored_unsynced, "entries counted as stored once written, before a sync")                \
    X(wal_sync_by_time, "write_cache mode: the sync interval ended")                               \
    X(wal_write_continued, "a write was cut short, and the rest was written")                      \
    X(wal_sync_by_bytes, "write_cache mode: unsynced bytes reached their limit")                   \
    X(wal_sync_asked, "a weak durability mode synced for a rotation or the like")                  \
    X(wal_failed, "a write or sync failed, which stops the log")                                   \
    X(wal_truncated, "the log recorded a truncation")                                              \
    X(wal_installed, "a snapshot from the leader replaced the log on disk")                        \
    X(wal_base_durable, "a snapshot became durable, so recovery starts from it")                   \
    X(segment_removed, "the log removed a segment that a snapshot covers")                         \
    X(group_joined, "a log frame shared its write with earlier frames")                            \
    X(segment_rotated, "a full segment was sealed and a new one started")                          \
    X(segment_reserved, "the log created its next segment early, to reserve space")                \
    X(segment_recycled, "only in old results: the log reused an obsolete file")                    \
    X(space_short, "the disk had no space for a new file")                                         \
    X(space_back, "a full disk had space again for all rejected operations")                       \
    X(space_refused_append, "a follower without space ignored an append")                          \
    X(space_refused_produce, "a leader without space rejected a batch")                            \
    X(segment_renamed, "a new segment got its final name")                                         \
    X(directory_synced, "the name of a new segment became durable")                                \
    X(hard_state_write, "a new term or vote was submitted to the disk")                            \
    X(hard_state_durable, "a new term or vote became durable")                                     \
    X(synced_end_write, "the log recorded its synced end beside term and vote")                    \
    X(pre_vote_started, "an election timeout expired")                                             \
    X(election_started, "a pre-vote succeeded and the term was increased")                         \
    X(campaign_waited_for_sync, "a campaign waited until the end of the log was durable")          \
    X(vote_granted, "a voter granted its vote")                                                    \
    X(vote_refused, "a voter refused its vote")                                                    \
    X(leader_elected, "a candidate won an election")                                               \
    X(leader_stepped_down, "a leader stepped down")                                                \
    X(quorum_lost, "a leader stepped down because it heard no quorum")                             \
    X(append_sent, "a leader sent entries to a follower")                                          \
    X(append_rejected, "a follower rejected an append: its log does not match")                    \
    X(append_overlapped, "an append contained entries that were already present")                  \
    X(log_truncated, "a conflicting suffix was truncated")                                         \
    X(committed_cut, "a weak durability mode lost and truncated committed entries")                \
    X(follower_forgot, "a follower lost entries that it had confirmed")                            \
    X(raft_committed, "the commit index advanced")                                                 \
    X(raft_anchored, "in a weak durability mode, a quorum synced committed entries")               \
    X(config_appended, "a change of members was appended to the log")                              \
    X(config_joint, "a joint configuration was appended to the log")                               \
    X(voter_learns_first, "a new voter lacks entries and joins as a learner")                      \
    X(voter_promoted, "a change started that makes a caught-up learner a voter")                   \
    X(config_forced, "an operator declared voters lost permanently")                               \
    X(leader_left_group, "a leader stepped down after a change that removed it")                   \
    X(transfer_started, "a leader was asked to transfer its leadership")                           \
    X(transfer_sent, "a leader told its successor to start an election")                           \
    X(transfer_done, "a leader stepped down because its successor's term began")                   \
    X(full_leader_handed_over, "a leader handed over because its disk was full")                   \
    X(transfer_gave_up, "a leader's successor did not take over in time")                          \
    X(read_index_confirmed, "a read was answered after a round of heartbeats")                     \
    X(log_compacted, "a prefix of the log was replaced by a snapshot")                             \
    X(snapshot_started, "a leader began to send a snapshot to a follower")                         \
    X(snapshot_chunk_sent, "a leader sent a chunk of a snapshot")                                  \
    X(snapshot_chunk_refused, "a follower refused a chunk of another snapshot or offset")          \
    X(snapshot_corrupt, "a complete snapshot had an invalid checksum")                             \
    X(snapshot_installed, "a follower's log was replaced by the leader's snapshot")                \
    X(ack_sent, "a broker acknowledged a batch")                                                   \
    X(ack_all_sent, "a broker acknowledged a batch with acks=all")                                 \
    X(ack_one_sent, "a broker acknowledged a batch with acks=1")                                   \
    X(produce_released, "a broker released the memory of an answered batch")                       \
    X(retention_moved, "a leader deleted old records because of size or age")                      \
    X(records_deleted, "a leader deleted records on request")                                      \
    X(topic_created, "a broker created the log of a new partition")                                \
    X(topic_deleted, "a broker removed its replica of a deleted partition")                        \
    X(topic_deleted_late, "a broker that had missed a deletion removed its replica")               \
    X(log_start_applied, "the log start advanced on a replica")                                    \
    X(read_below_log_start, "a consumer requested deleted records")                                \
    X(flush_called, "the log closed a group commit early")                                         \
    X(fetch_served, "a fetch returned records")                                                    \
    X(fetch_parked, "a fetch waited for records")                                                  \
    X(fetch_from_disk, "a fetch returned records read from the log files")                         \
    X(time_from_disk, "a look-up by time read a batch from the log files")                         \
    X(log_read_started, "a read of entries from the log files was submitted")                      \
    X(log_payload_read_back, "entries for a follower were read from the log files")                \
    X(log_read_again, "a read returned wrong data or failed, and was retried")                     \
    X(shutdown_started, "a graceful stop began")                                                   \
    X(shutdown_draining, "a stopping broker waited for its admitted requests")                     \
    X(shutdown_with_open_group, "a stop began with log frames not yet written")                    \
    X(shutdown_with_waiters, "a stop began with unanswered requests")                              \
    X(shutdown_drained, "a stopping broker had answered every admitted request")                   \
    X(shutdown_committed, "a stopping broker had made its log frames durable")                     \
    X(shutdown_handed_over, "a stopping broker had handed over its partitions")                    \
    X(shutdown_handover_gave_up, "a stopping broker gave up a slow handover")                      \
    X(shutdown_synced, "a stopping broker had synced its clean-shutdown marks")                    \
    X(shutdown_grace_exceeded, "the grace period of a stop expired")                               \
    X(recovery_started, "a broker began to recover a log")                                         \
    X(recovery_after_clean_stop, "the end of a log matched its clean-shutdown mark")               \
    X(recovery_read_again, "recovery read a doubtful part of the log a second time")               \
    X(recovery_truncated_tail, "recovery truncated a torn write at the end of a log")              \
    X(recovery_copied_tail, "recovery rewrote frames that were not proven durable")                \
    X(recovery_log_replaced, "recovery replaced an outdated log by a received snapshot")           \
    X(wal_damage_found, "recovery found that acknowledged entries may be lost")                    \
    X(vote_withheld_damaged, "a broker withheld its vote because its log is damaged")              \
    X(wal_repaired, "a damaged log regained every committed entry")                                \
    X(recovery_done, "a broker finished recovering a log")                                         \
    X(producer_clock_marked, "a leader logged elapsed time, so that idle producers expire")        \
    X(offsets_changed, "an upgraded log began to give offsets to records only")                    \
    X(leadership_returned, "a leader began to hand over to the preferred replica")                 \
    X(stalled_leader_left, "a leader gave up because only its own disk stalled")                   \
    X(segment_indexed, "a segment got an index, so that a start need not read it")                 \
    X(recovery_used_index, "a start took entries from segment indexes")                            \
    X(log_read_after_start, "a broker read the entries that its start took from indexes")          \
    X(log_damage_met, "a read of the log in use found a damaged entry")                            \
    X(disk_replaced, "a leader began to replace a lost disk among the members")                    \
    X(reassignment_asked, "a client asked to move a partition to other brokers")                   \
    X(time_in_compressed, "a look-up by time decompressed a batch")                                \
    X(longer_log_was_older, "an election met a longer log that ends in an older term")             \
    X(vote_came_late, "a vote arrived after its candidate knew a later term")                      \
    X(cut_leader_leads_again, "with 5 voters, a leader led again after a truncation")              \
    X(snapshot_overtaken, "a local snapshot completed after the leader's was installed")           \
    X(snapshot_ends_in_conflict, "a follower had another entry where a snapshot ends")             \
    X(two_voters_removed, "a change of members removed two voters or more")                        \
    X(deposed_leader_asked, "a leader was deposed before it could prove its leadership")           \
    X(groups_led, "a broker began to serve consumer groups")                                       \
    X(groups_missed, "a client looked for a group, and no topic holds offsets")                    \
    X(group_offsets_rewritten, "the log of committed offsets was rewritten")                       \
    X(group_record_unknown, "the log of committed offsets held a record of unknown kind")          \
    X(retry_demanded, "an unknown producer began past sequence 0, and had to retry")               \
    X(producer_resumed, "a retired producer, or an unknown one, went on past sequence 0")          \
    X(batch_behind_refused, "a known producer must send an earlier batch again first")             \
    X(space_refused_sync, "a sync found no space, so the log wrote its frames again")              \
    X(space_borrowed, "waiting entries took space from the disk's reserve")                        \
    X(group_resumed, "a new coordinator took over the members of a group")                         \
    X(generation_too_large, "a coordinator stored a generation without its assignments")           \
    X(generation_not_stored, "a coordinator refused members that waited long for its log")         \
    X(member_session_ended, "a silent member was removed from its group")                          \
    X(member_missed_rebalance, "a member that did not join again in time was removed")             \
    X(member_missed_sync, "a member that sent no SyncGroup in time was removed")                   \
    X(group_expired, "a group without members and offsets was forgotten")                          \
    X(member_id_required, "a new member was given its id before it joined")                        \
    X(instance_replaced, "a new process took the place of a static member")                        \
    X(offset_fetch_hung_up, "a broker closed a connection to redirect an OffsetFetch")             \
    X(snapshot_superseded, "a leader's snapshot replaced one that still waited for the disk")      \
    X(offset_expired, "a coordinator deleted an offset of a group that had no members for long")   \
    X(fetch_lacked_room, "a fetch waited for the memory of its response")
// clang-format on

enum class Probe : std::uint8_t {
#define BROKER_PROBE_ENUMERATOR(name, meaning) name,
    BROKER_PROBES(BROKER_PROBE_ENUMERATOR)
#undef BROKER_PROBE_ENUMERATOR
};

inline constexpr std::array probe_names = {
#define BROKER_PROBE_NAME(name, meaning) std::string_view{#name},
    BROKER_PROBES(BROKER_PROBE_NAME)
#undef BROKER_PROBE_NAME
};
/// In the order of probe_names: the event that each probe counts, for reports.
inline constexpr std::array probe_meanings = {
#define BROKER_PROBE_MEANING(name, meaning) std::string_view{meaning},
    BROKER_PROBES(BROKER_PROBE_MEANING)
#undef BROKER_PROBE_MEANING
};
inline constexpr std::size_t probe_count = probe_names.size();

constexpr std::string_view name_of(Probe probe) {
    return probe_names[static_cast<std::size_t>(probe)];
}

/// The probe called `name`; nullopt if there is none.
constexpr std::optional<Probe> probe_named(std::string_view name) {
    for (std::size_t i = 0; i < probe_count; ++i) {
        if (probe_names[i] == name) {
            return static_cast<Probe>(i);
        }
    }
    return std::nullopt;
}

struct ProbeHit {
    Probe probe;
    std::source_location where;
};
/// While it is set, it receives each probe that this thread reaches. The log of a replay shows
/// them.
inline constinit thread_local std::vector<ProbeHit>* probe_hits = nullptr;

/// The counters of one node incarnation. Counting has no effect on the node.
class Probes {
public:
    void reached(Probe probe, std::uint64_t times = 1,
                 std::source_location where = std::source_location::current()) {
        counts_[static_cast<std::size_t>(probe)] += times;
        if (probe_hits != nullptr && times > 0) [[unlikely]] {
            list({probe, where});
        }
    }
    [[nodiscard]] std::uint64_t count(Probe probe) const {
        return counts_[static_cast<std::size_t>(probe)];
    }
    void add(const Probes& other) {
        for (std::size_t i = 0; i < probe_count; ++i) {
            counts_[i] += other.counts_[i];
        }
    }

    friend bool operator==(const Probes&, const Probes&) = default;

private:
    [[gnu::cold, gnu::noinline]] static void list(ProbeHit hit) { probe_hits->push_back(hit); }

    std::array<std::uint64_t, probe_count> counts_{};
};

}  // namespace broker
