// Reachability probes: counters that prove which code ran in each node incarnation.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace broker {

/// Code paths and rare states of the broker that reports count and scenarios can require.
/// They exist because of an incident: a log line that would have proved a write was searched for in
/// the output of a process that had never served a request. A probe that was never reached is
/// reported as 0, for the incarnation it belongs to. The enumerators are the public names (scenario
/// files use them), so renaming one breaks scenarios. The results of campaigns store their numbers,
/// so new ones go to the end.
#define BROKER_PROBES(X)                                                                           \
    X(produce_entry)             /* P1 a produce request was decoded */                            \
    X(produce_admitted)          /* P2 it passed admission */                                      \
    X(admission_waited)          /* a request waited: too many produce bytes in flight */          \
    X(memory_waited)             /* the same, but because of the memory limit of the machine */    \
    X(uncommitted_waited)        /* or too many uncommitted bytes of its partition */              \
    X(log_queue_waited)          /* or too many batches of its partition's log not stored yet */   \
    X(admission_expired)         /* it expired: REQUEST_TIMED_OUT, never appended */               \
    X(pipeline_full)             /* a connection reached its limit of unanswered requests */       \
    X(reading_stopped)           /* a connection was not read for a while */                       \
    X(produce_refused)           /* rejected before the append, with a definite error */           \
    X(produce_routed)            /* P3 its partition is led here with enough replicas heard */     \
    X(produce_validated)         /* P4 its batch is complete and well formed */                    \
    X(produce_timed_out)         /* answered REQUEST_TIMED_OUT; its append continues */            \
    X(dedup_checked)             /* P5 the producer state was consulted */                         \
    X(duplicate_answered)        /* a retry was answered with the original offset */               \
    X(duplicate_in_flight)       /* a retry of an uncommitted batch waits for its commit */        \
    X(offset_reserved)           /* P6 a base offset was assigned */                               \
    X(raft_proposed)             /* P7 the batch entered the leader's log */                       \
    X(wal_append_submitted)      /* a frame joined an open group */                                \
    X(wal_write_submitted)       /* the write of a group was submitted to the disk */              \
    X(wal_append_done)           /* P8 a frame's write completed */                                \
    X(wal_sync_started)          /* a sync was submitted */                                        \
    X(wal_sync_done)             /* a sync completed */                                            \
    X(wal_stored_unsynced)       /* entries counted as stored once written, before a sync */       \
    X(wal_sync_by_time)          /* write_cache: a sync was due because of its interval */         \
    X(wal_write_continued)       /* a write was cut short, and the rest was written */             \
    X(wal_sync_by_bytes)         /* write_cache: a sync was due because of unsynced bytes */       \
    X(wal_sync_asked)            /* not fsync: for a rotation, truncation, control entry, .. */    \
    X(wal_failed)                /* a write or sync failed, and with it the log, permanently */    \
    X(wal_truncated)             /* a truncation frame was appended */                             \
    X(wal_installed)             /* a base from the leader replaced the whole log */               \
    X(wal_base_durable)          /* a base is durable: recovery starts from it */                  \
    X(segment_removed)           /* a segment within the base was removed */                       \
    X(group_joined)              /* a frame joined a group that was not empty */                   \
    X(segment_rotated)           /* a full segment was sealed and a new one started */             \
    X(segment_reserved)          /* the next segment's file was created early, for its space */    \
    X(segment_recycled)          /* of these, by reusing an obsolete file */                       \
    X(space_short)               /* the disk had no space for a new file */                        \
    X(space_back)                /* and all rejected operations have succeeded since */            \
    X(space_refused_append)      /* a follower without space ignored an append */                  \
    X(space_refused_produce)     /* a leader without space rejected a batch */                     \
    X(segment_renamed)           /* a new segment got its final name */                            \
    X(directory_synced)          /* its name became durable */                                     \
    X(hard_state_write)          /* a new term or vote was submitted to the disk */                \
    X(hard_state_durable)        /* and became durable */                                          \
    X(synced_end_write)          /* the log's synced end was submitted to a hard-state slot */     \
    X(pre_vote_started)          /* an election timeout expired */                                 \
    X(election_started)          /* a pre-vote succeeded and the term was increased */             \
    X(campaign_waited_for_sync)  /* a campaign waited until the end of the log was durable */      \
    X(vote_granted)              /* */                                                             \
    X(vote_refused)              /* */                                                             \
    X(leader_elected)            /* */                                                             \
    X(leader_stepped_down)       /* */                                                             \
    X(quorum_lost)               /* a leader stepped down because it heard no quorum */            \
    X(append_sent)               /* P9 a leader sent entries to a follower */                      \
    X(append_rejected)           /* a follower rejected an append: its log does not match */       \
    X(append_overlapped)         /* an append contained entries that were already present */       \
    X(log_truncated)             /* a conflicting suffix was truncated */                          \
    X(committed_cut)             /* unsynced quorum: committed entries were lost, and truncated */ \
    X(follower_forgot)           /* a follower lost entries that it had confirmed */               \
    X(raft_committed)            /* P10 the commit index advanced */                               \
    X(raft_anchored)             /* not fsync: a quorum has synced up to there, too */             \
    X(config_appended)           /* a change of members was appended to the log */                 \
    X(config_joint)              /* of these, one with two sets of voters */                       \
    X(voter_learns_first)        /* a new voter lacks entries and joins as a learner */            \
    X(voter_promoted)            /* a change started that makes a caught-up learner a voter */     \
    X(config_forced)             /* an operator declared voters lost permanently */                \
    X(leader_left_group)         /* a leader stepped down after a change that removed it */        \
    X(transfer_started)          /* a leader was asked to transfer its leadership */               \
    X(transfer_sent)             /* it sent timeout_now to its successor */                        \
    X(transfer_done)             /* it stepped down when its successor's term started */           \
    X(full_leader_handed_over)   /* it did so because its disk was full */                         \
    X(transfer_gave_up)          /* the successor did not take over in time */                     \
    X(read_index_confirmed)      /* a read was answered after a round of heartbeats */             \
    X(log_compacted)             /* a prefix of the log was replaced by a snapshot */              \
    X(snapshot_started)          /* a snapshot is being sent to a follower */                      \
    X(snapshot_chunk_sent)       /* */                                                             \
    X(snapshot_chunk_refused)    /* a chunk of another snapshot, term or offset */                 \
    X(snapshot_corrupt)          /* a complete snapshot had an invalid checksum */                 \
    X(snapshot_installed)        /* a follower's log was replaced by the leader's snapshot */      \
    X(ack_sent)                  /* P11 a success response left, acks 1 or all */                  \
    X(ack_all_sent)              /* of these, acks=all */                                          \
    X(ack_one_sent)              /* of these, acks=1 */                                            \
    X(produce_released)          /* P12 the bytes of an answered batch were returned */            \
    X(retention_moved)           /* a leader deleted old records because of size or age */         \
    X(records_deleted)           /* a leader deleted records on request */                         \
    X(topic_created)             /* a broker created the log of a new partition */                 \
    X(topic_deleted)             /* a broker removed its replica of a deleted partition */         \
    X(topic_deleted_late)        /* of these, one that had missed the deletion */                  \
    X(log_start_applied)         /* the log start advanced on a replica */                         \
    X(read_below_log_start)      /* a consumer requested deleted records */                        \
    X(flush_called)              /* the open group was closed early */                             \
    X(fetch_served)              /* a fetch returned records */                                    \
    X(fetch_parked)              /* a fetch waited for records */                                  \
    X(fetch_from_disk)           /* a fetch returned records read from the log files */            \
    X(time_from_disk)            /* a look-up by time read a batch from the log files */           \
    X(log_read_started)          /* a read of entries from the log files was submitted */          \
    X(log_payload_read_back)     /* entries for a follower were read from the log files */         \
    X(log_read_again)            /* a read returned wrong data or failed, and was retried */       \
    X(shutdown_started)          /* */                                                             \
    X(shutdown_draining)         /* admitted requests continue until they are answered */          \
    X(shutdown_with_open_group)  /* frames were collected but not written yet */                   \
    X(shutdown_with_waiters)     /* requests were still unanswered */                              \
    X(shutdown_drained)          /* every admitted request was answered */                         \
    X(shutdown_committed)        /* every frame composed by then is durable */                     \
    X(shutdown_handed_over)      /* every offered partition has another leader */                  \
    X(shutdown_handover_gave_up) /* or a transfer took too long */                                 \
    X(shutdown_synced)           /* everything is durable, clean-shutdown marks included */        \
    X(shutdown_grace_exceeded)   /* the grace period expired */                                    \
    X(recovery_started)          /* */                                                             \
    X(recovery_after_clean_stop) /* the end of a log matched its clean-shutdown mark */            \
    X(recovery_read_again)       /* a doubtful result was read a second time */                    \
    X(recovery_truncated_tail)   /* a torn tail was truncated */                                   \
    X(recovery_copied_tail)      /* frames not proven durable were written again */                \
    X(recovery_log_replaced)     /* a void log was replaced by an installed base */                \
    X(wal_damage_found)          /* entries that may have been acknowledged were lost */           \
    X(vote_withheld_damaged)     /* a vote was denied because the log lacks such entries */        \
    X(wal_repaired)              /* the log has recovered every committed entry it had lost */     \
    X(recovery_done)             /* */                                                             \
    X(producer_clock_marked)     /* a leader logged elapsed time, so that idle producers expire */ \
    X(offsets_changed)           /* offsets of a log in use began to count records only */         \
    X(leadership_returned)       /* a leader began to hand over to the preferred replica */        \
    X(stalled_leader_left)       /* a leader gave up because only its own disk stalled */          \
    X(segment_indexed)           /* a segment got an index, so that a start need not read it */    \
    X(recovery_used_index)       /* a start took entries from segment indexes */                   \
    X(log_read_after_start)      /* the entries that a start took from indexes were read */        \
    X(log_damage_met)            /* a read of the log in use found a damaged entry */              \
    X(disk_replaced)             /* a leader began to replace a lost disk among the members */     \
    X(reassignment_asked)        /* a client wants other brokers to hold a partition */            \
    X(time_in_compressed)        /* a look-up by time decompressed a batch */                      \
    X(longer_log_was_older)      /* an election met a longer log that ends in an older term */     \
    X(vote_came_late)            /* a vote arrived after its candidate knew a later term */        \
    X(cut_leader_leads_again)    /* a leader leads again, truncated meanwhile, with 5 voters */    \
    X(snapshot_overtaken)        /* a local snapshot completed after the leader's was installed */ \
    X(snapshot_ends_in_conflict) /* a follower had another entry where a snapshot ends */          \
    X(two_voters_removed)        /* a change of members removed two voters or more */              \
    X(deposed_leader_asked)      /* a leader was deposed before it could prove its leadership */   \
    X(groups_led)                /* a broker began to serve consumer groups */                     \
    X(groups_missed)             /* a client looked for a group, and no topic holds offsets */     \
    X(group_offsets_rewritten)   /* the log of committed offsets was rewritten */                  \
    X(group_record_unknown)      /* it holds a record of another kind */                           \
    X(retry_demanded)            /* an unknown producer began behind sequence 0, and must retry */ \
    X(producer_resumed)          /* such a producer was accepted */                                \
    X(batch_behind_refused)      /* an unknown producer must send a refused batch again first */   \
    X(space_refused_sync)        /* a sync had no space: its groups are written again */           \
    X(space_borrowed)            /* waiting entries took space from the disk's reserve */          \
    X(group_resumed)             /* a new coordinator took over the members of a group */          \
    X(generation_too_large)      /* a generation was stored without its assignments */             \
    X(generation_not_stored)     /* members waited too long for the log, and were refused */       \
    X(member_session_ended)      /* a silent member was removed from its group */                  \
    X(member_missed_rebalance)   /* a member that did not join again in time was removed */        \
    X(member_missed_sync)        /* a member that sent no SyncGroup in time was removed */         \
    X(group_expired)             /* a group without members and offsets was forgotten */           \
    X(member_id_required)        /* a new member was given its id before it joined */              \
    X(instance_replaced)         /* a new process took the place of a static member */             \
    X(offset_fetch_hung_up)      /* a broker closed a connection to redirect an OffsetFetch */

enum class Probe : std::uint8_t {
#define BROKER_PROBE_ENUMERATOR(name) name,
    BROKER_PROBES(BROKER_PROBE_ENUMERATOR)
#undef BROKER_PROBE_ENUMERATOR
};

inline constexpr std::array probe_names = {
#define BROKER_PROBE_NAME(name) std::string_view{#name},
    BROKER_PROBES(BROKER_PROBE_NAME)
#undef BROKER_PROBE_NAME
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

/// The counters of one node incarnation. Counting has no effect on the node.
class Probes {
public:
    void reached(Probe probe, std::uint64_t times = 1) {
        counts_[static_cast<std::size_t>(probe)] += times;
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
    std::array<std::uint64_t, probe_count> counts_{};
};

}  // namespace broker
