// Mechanisms: how a broker came to break a rule.
//
// A rule says which promise is false. Several rules notice one bug, and one rule notices many bugs.
// The mechanism says which step went wrong, by the state of disks and brokers at that moment
// (post_mortem.h), so campaigns list findings by it. No verdict and no signature depends on it.
//
// Where several mechanisms can explain one violation, the most specific one stands first here. The
// later violations of a run rule out those that cannot explain them, too (symptoms.h).
#pragma once

#include <bitset>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

namespace brokersim {

// clang-format off
#define BROKERSIM_MECHANISMS(X)                                                                    \
    /* The log reports an entry as stored, and the disk lacks it. */                               \
    X(write_error_ignored, "a write failed, and the log counts its entries as stored")             \
    X(sync_error_ignored, "a sync failed, and the log counts its entries as durable")              \
    X(full_disk_ignored, "a write found no space, and the log counts its entries as stored")       \
    X(short_write_ignored, "a write was cut short, and the log never wrote the rest")              \
    X(segment_removed_early, "the log removed a segment before its snapshot was durable")          \
    X(live_segment_removed, "the log removed a segment that no snapshot covers")                   \
    X(frames_overwritten, "the log wrote over frames that it had written before")                  \
    X(frames_garbled, "the log wrote bytes that are not the frames of its entries")                \
    X(replaced_entry_counted, "the log counts an index as stored by a write that it truncated")    \
    X(write_not_completed, "the log counts entries as stored that no completed write holds")       \
    X(segment_misnamed, "the entries are in a file that lacks the name of their segment")          \
    X(boot_name_not_synced, "recovery created a segment, and no sync covers its name")             \
    X(name_not_synced, "the log rolled to a segment, and no sync covers its name")                 \
    X(segment_cut_short, "a segment has lost the end that its successor continues")                \
    X(frontier_ahead, "a frame states that the log is durable beyond the last sync")               \
    X(cache_trusted, "recovery counts frames as durable that are only in the page cache")          \
    X(sealed_segment_not_synced, "the log rolled, and no sync covers the end of the old segment")  \
    X(write_not_synced, "the log counts a write as durable that no completed sync covers")         \
    X(frames_behind_gap, "the frames stand behind a gap, where no recovery reaches them")          \
    X(hard_state_not_synced, "the log reports term and vote as durable before their sync")         \
    /* The log is right, and a message does not wait for it. */                                    \
    X(snapshot_confirmed_early, "a follower confirms a snapshot that is not stored yet")           \
    X(confirmed_at_write, "a broker confirms entries once they are written, before their sync")    \
    X(confirmed_ahead_of_log, "a broker confirms entries that its log has not stored yet")         \
    X(term_not_own, "a node sends a term that it has not reached")                                 \
    X(vote_before_stored, "a node sends a vote before that vote is durable")                       \
    X(message_before_term, "a node sends a message before its term is durable")                    \
    X(message_before_log, "messages wait neither for their term nor for their entries")            \
    X(vote_after_its_term, "a node sends a vote after it has stored a later term")                 \
    /* Counting */                                                                                 \
    X(new_disk_counted_as_old, "a broker on a new disk counts as the member that it was")          \
    X(vote_of_earlier_term, "a candidate counts a vote of an earlier term")                        \
    X(reply_of_earlier_term, "a leader counts a reply of an earlier term")                         \
    X(elected_without_quorum, "a candidate leads without the votes of a quorum")                   \
    X(joint_quorum_miscounted, "a leader miscounts the two majorities of a joint configuration")   \
    X(leader_counts_itself_early, "a leader counts its own copy before it is stored")              \
    X(half_counted_as_majority, "a leader takes half of the voters for a majority")                \
    X(leader_waits_for_all, "a leader waits for more voters than a majority")                      \
    X(quorum_miscounted, "a leader's commit index does not follow from its match indexes")         \
    X(confirmation_not_recorded, "a leader's match index lags behind what a follower confirmed")   \
    X(follower_not_counted, "a leader does not count a follower that is in sync")                  \
    X(follower_not_announced, "a leader counts a follower as in sync, and says otherwise")         \
    X(commit_by_heartbeat, "a follower commits an entry of another history on a heartbeat")        \
    X(commit_by_append, "a follower commits an entry of another history on an append")             \
    X(resent_at_rejection, "a leader sends its window again at the first rejection")               \
    X(uncommitted_entry_read, "a broker reads entries beyond its commit index for a client")       \
    X(truncated_entry_read, "a broker reads an entry from a place that it has truncated")          \
    X(read_back_breaks_down, "a broker fails a check on entries that it read from its log")        \
    X(install_breaks_down, "a follower fails a check while it installs a snapshot")                \
    X(produce_at_follower, "a broker that may not append fails a check on a produce request")      \
    /* Recovery */                                                                                 \
    X(role_survives_restart, "a node does not restart as a follower")                              \
    X(hard_state_misread, "recovery reads a term or a vote that the node has not stored last")     \
    X(damage_read_back, "a running broker reads damaged bytes, and takes them for entries")        \
    X(damage_accepted, "recovery takes torn or damaged bytes for entries")                         \
    X(damage_taken_for_end, "recovery ends the log at damaged bytes, and reports no damage")       \
    X(misread_taken_for_end, "recovery believes a wrong read of bytes that the disk holds intact") \
    X(recovery_drops_entries, "recovery drops entries or a vote that the disk holds")              \
    X(entries_before_term, "the disk holds entries of a later term than its hard state")           \
    X(truncation_not_replayed, "recovery misreads an intact log that holds a truncation")          \
    X(stop_incomplete, "a graceful stop ends before its log is synced and marked")                 \
    X(clean_mark_wrong, "the clean-shutdown mark names an end that the disk does not hold")        \
    /* Standstill */                                                                               \
    X(sync_never_submitted, "the log has written entries, and submits no sync for them")           \
    X(completion_missed, "the disk has completed a write, and the log still waits for it")         \
    X(fetch_wakeup_wrong, "a broker's timer does not match the deadlines of its parked fetches")   \
    X(expired_request_kept, "a broker wakes up for an expired request, and does not answer it")    \
    X(request_deadline_late, "a broker sets a later deadline than the producer's timeout")         \
    X(admitted_bytes_leak, "a broker holds admitted bytes without a request that they belong to")  \
    X(snapshot_never_arrives, "a leader sends chunks of a snapshot without end")                   \
    X(compaction_passes_limit, "a broker compacts further than Raft allows it to")                 \
    X(snapshot_replaced, "Raft lets a leader replace a snapshot that is being sent")               \
    X(tail_compacted, "Raft lets a leader compact the entries behind a sent snapshot")             \
    X(damage_met_again, "a broker stops again and again at damage that its starts overlook")       \
    X(lost_disk_stays_member, "the members still name a disk that was replaced")                   \
    X(follower_not_repaired, "a leader hears a follower that lacks entries, and never repairs it") \
    /* Producers and consumers */                                                                  \
    X(ack_after_leadership, "a broker acknowledges a batch after its leadership has ended")        \
    X(retry_acked_early, "a leader acknowledges a retry before its original is committed")         \
    X(ack_before_copies, "a leader acknowledges a batch before enough replicas store it")          \
    X(success_before_commit, "a broker answers acks=all with success after its own append")        \
    X(failure_answered_as_success, "a broker reports success for a batch that it has given up")    \
    X(appended_again_at_stop, "a broker that stops appends batches a second time")                 \
    X(appended_again, "a leader appends a batch a second time")                                    \
    X(producer_clock_ahead, "the clock that expires producers is ahead of the log's marks")        \
    X(producer_forgotten_early, "a table forgets producers although it has room for them")         \
    X(first_batch_skipped, "a leader accepts a producer that does not begin at sequence 0")        \
    X(old_epoch_accepted, "a leader accepts a batch of a fenced producer epoch")                   \
    X(mistaken_for_duplicate, "a leader answers a batch that its log lacks as a duplicate")        \
    X(epoch_begins_late, "a leader accepts a new epoch that does not begin at sequence 0")         \
    X(sequence_skipped, "a leader accepts a batch although the one before it is missing")          \
    X(last_batch_repeated, "a leader accepts a retry of the producer's last batch as new")         \
    X(earlier_batch_repeated, "a leader accepts a retry of an earlier batch as new")               \
    X(producers_missing, "the table of producers is empty, and the log has producers")             \
    X(snapshot_lacks_producers, "a snapshot has no producers, and the log has some")               \
    X(producer_not_restored, "the table of producers lacks one that the log has")                  \
    X(table_not_rolled_back, "the table of producers holds changes that the log lacks")            \
    X(snapshot_unreadable, "a broker cannot read the state in a snapshot")                         \
    X(size_wrong_after_install, "a replica miscounts its bytes after it installed a snapshot")     \
    X(size_miscounted, "a replica miscounts the bytes that retention decides by")                  \
    X(old_round_confirms_read, "a deposed leader confirms a read by heartbeats sent before it")    \
    X(read_not_confirmed, "a deposed leader answers a read without asking a quorum")               \
    X(old_watermark_shown, "a leader shows a watermark below one that clients have seen")          \
    X(large_batch_left_out, "a leader leaves out a first batch that exceeds the fetch's limit")    \
    X(fetch_offset_misplaced, "a leader looks for the offset of a fetch in the wrong entry")       \
    X(deleted_record_found, "a look-up by time finds a record below the log start")                \
    X(append_time_ignored, "a look-up by time ignores that a batch has its append time")           \
    X(wrong_record_of_batch, "a look-up by time finds the right batch, and a wrong record in it")  \
    X(wrong_answer_by_time, "a look-up by time returns a wrong offset or timestamp")
// clang-format on

enum class Mechanism : std::uint8_t {
#define BROKERSIM_MECHANISM_ENUMERATOR(name, words) name,
    BROKERSIM_MECHANISMS(BROKERSIM_MECHANISM_ENUMERATOR)
#undef BROKERSIM_MECHANISM_ENUMERATOR
};

/// "short_write_ignored".
std::string_view name_of(Mechanism mechanism);
/// "a write was cut short, and the log never wrote the rest".
std::string_view words_of(Mechanism mechanism);

/// The mechanisms that can explain a violation.
class Mechanisms {
public:
    Mechanisms() = default;
    Mechanisms(std::initializer_list<Mechanism> mechanisms) {
        for (Mechanism const mechanism : mechanisms) {
            add_if(true, mechanism);
        }
    }

    Mechanisms& add_if(bool fits, Mechanism mechanism) {
        if (fits) {
            bits_.set(static_cast<std::size_t>(mechanism));
        }
        return *this;
    }
    [[nodiscard]] bool empty() const { return bits_.none(); }
    [[nodiscard]] bool contains(Mechanism mechanism) const {
        return bits_.test(static_cast<std::size_t>(mechanism));
    }
    /// The most specific one. Requires !empty().
    [[nodiscard]] Mechanism first() const;
    [[nodiscard]] std::vector<Mechanism> all() const;

    friend Mechanisms operator&(Mechanisms one, const Mechanisms& other) {
        one.bits_ &= other.bits_;
        return one;
    }
    friend bool operator==(const Mechanisms&, const Mechanisms&) = default;

    static constexpr std::size_t most = 128;

private:
    std::bitset<most> bits_;
};

}  // namespace brokersim
