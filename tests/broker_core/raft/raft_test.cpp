// Tests of the Raft machine: dialogues in tests/datadriven/raft, one story each.
#include "tests/broker_core/raft/raft_dialogue.h"
#include "tests/broker_core/raft/stand_in_log.h"

namespace broker::raft {
namespace {

void run_story(const char* name) {
    Dialogue dialogue;
    test::run_datadriven(std::filesystem::path{BROKERSIM_DATADRIVEN_DIR} / "raft" / name,
                         [&](test::Command const& command) { return dialogue.run(command); });
}

}  // namespace

TEST_CASE("raft: an election has a pre-vote, then a vote, and starts its term with a no-op",
          "[raft]") {
    run_story("election.txt");
}

TEST_CASE("raft: no vote for a log that is not up to date, nor while a leader is active",
          "[raft]") {
    run_story("refused_votes.txt");
}

TEST_CASE("raft: a split vote elects no leader and another term decides", "[raft]") {
    run_story("split_vote.txt");
}

TEST_CASE("raft: votes and appends wait for what must be durable before them", "[raft]") {
    run_story("disk_before_message.txt");
}

TEST_CASE("raft: conflicting logs are reconciled term by term", "[raft]") {
    run_story("conflict.txt");
}

TEST_CASE("raft: an entry of an old term is never committed by counting (figure 8)", "[raft]") {
    run_story("figure_8.txt");
}

TEST_CASE("raft: a follower commits only entries that the message verified", "[raft]") {
    run_story("commit_clamped.txt");
}

TEST_CASE("raft: doubled, reordered and stale messages change nothing", "[raft]") {
    run_story("reordered.txt");
}

TEST_CASE("raft: a leader without contact to a quorum steps down", "[raft]") {
    run_story("check_quorum.txt");
}

TEST_CASE("raft: a single node leads itself once its vote and its entries are durable", "[raft]") {
    run_story("single_node.txt");
}

TEST_CASE("raft: entries that are no longer in memory are read back for a follower", "[raft]") {
    run_story("shed_payloads.txt");
}

TEST_CASE("raft: a new voter joins as a learner until it has caught up", "[raft]") {
    run_story("voter_learns_first.txt");
}

TEST_CASE("raft: a restarted node keeps its term, its vote and its log, and no role", "[raft]") {
    run_story("restart.txt");
}

TEST_CASE("raft: an unsynced quorum may lose entries, and followers accept the next leader",
          "[raft]") {
    run_story("unsynced_quorum.txt");
}

TEST_CASE("raft: a membership change needs entries that a quorum has synced", "[raft]") {
    run_story("unsynced_members.txt");
}

TEST_CASE("raft: snapshots cover only entries that a quorum has synced", "[raft]") {
    run_story("unsynced_snapshot.txt");
}

TEST_CASE("raft: a follower whose disk lied about syncs receives its lost entries again",
          "[raft]") {
    run_story("follower_forgot.txt");
}

TEST_CASE("raft: a follower whose disk reverted to entries of a higher term gets the log again",
          "[raft]") {
    run_story("follower_went_back.txt");
}

TEST_CASE("raft: voters are exchanged by way of a joint configuration", "[raft]") {
    run_story("joint_change.txt");
}

TEST_CASE("raft: in a joint configuration neither side of a network partition decides alone",
          "[raft]") {
    run_story("joint_under_partition.txt");
}

TEST_CASE("raft: a learner receives the log but has no vote until it is promoted", "[raft]") {
    run_story("learner.txt");
}

TEST_CASE("raft: a leader that leaves the group leads until that has committed", "[raft]") {
    run_story("remove_leader.txt");
}

TEST_CASE("raft: a membership change waits for the previous one and for a commit of the term",
          "[raft]") {
    run_story("one_change_at_a_time.txt");
}

TEST_CASE("raft: an unclean election lets the last voter lead alone, in a new term", "[raft]") {
    run_story("forced_members.txt");
}

TEST_CASE("raft: a truncated configuration is no longer used", "[raft]") {
    run_story("change_cut.txt");
}

TEST_CASE("raft: a broker outside the configuration may still lead or be elected", "[raft]") {
    run_story("unknown_candidate.txt");
}

TEST_CASE("raft: a removed node does not disrupt the others", "[raft]") {
    run_story("removed_node.txt");
}

TEST_CASE("raft: a group shrinks to one", "[raft]") {
    run_story("shrink_to_one.txt");
}

TEST_CASE("raft: leadership is transferred to a successor with the whole log", "[raft]") {
    run_story("transfer.txt");
}

TEST_CASE("raft: leadership is transferred only after the successor's log is durable", "[raft]") {
    run_story("transfer_slow_disk.txt");
}

TEST_CASE("raft: a leadership transfer that does not complete is aborted", "[raft]") {
    run_story("transfer_gives_up.txt");
}

TEST_CASE("raft: a leader whose disk stalls leaves to a quorum that stores its entries", "[raft]") {
    run_story("stalled_disk.txt");
}

TEST_CASE("raft: a leader whose disk stalls stays if the other disks have stalled, too", "[raft]") {
    run_story("stalled_disks.txt");
}

TEST_CASE("raft: a node whose disk is full is the last choice for a successor", "[raft]") {
    run_story("full_disk.txt");
}

TEST_CASE("raft: a read is answered after a round of heartbeats", "[raft]") {
    run_story("read_index.txt");
}

TEST_CASE("raft: a leader that lost leadership answers no read", "[raft]") {
    run_story("read_index_deposed.txt");
}

TEST_CASE("raft: a follower that is too far behind receives a snapshot", "[raft]") {
    run_story("snapshot_install.txt");
}

TEST_CASE("raft: chunks are lost, duplicated and replaced by another snapshot", "[raft]") {
    run_story("snapshot_chunks.txt");
}

TEST_CASE("raft: a request for an earlier chunk waits for the next heartbeat", "[raft]") {
    run_story("snapshot_late_requests.txt");
}

TEST_CASE("raft: a follower rejects a repeated probe again", "[raft]") {
    run_story("lost_rejection.txt");
}

TEST_CASE("raft: a delayed rejection of a confirmed entry costs no snapshot", "[raft]") {
    run_story("late_rejection.txt");
}

TEST_CASE("raft: a snapshot transfer ends with the term of its leader", "[raft]") {
    run_story("snapshot_leader_change.txt");
}

TEST_CASE("raft: a log that conflicts with a snapshot is removed", "[raft]") {
    run_story("snapshot_conflict.txt");
}

TEST_CASE("raft: an append that starts inside the snapshot truncates nothing", "[raft]") {
    run_story("append_into_snapshot.txt");
}

TEST_CASE("raft: an entry that was truncated and appended again is not durable yet", "[raft]") {
    run_story("aba_write.txt");
}

TEST_CASE("raft: a voter with another disk is another member", "[raft]") {
    run_story("wiped_voter.txt");
}

TEST_CASE("raft: a voter with a damaged log has no vote until it is repaired", "[raft]") {
    run_story("damaged_voter.txt");
}

TEST_CASE("raft: entries proposed in one step are sent in one append", "[raft]") {
    run_story("batching.txt");
}

TEST_CASE("raft: the window counts bytes", "[raft]") {
    run_story("inflight_bytes.txt");
}

TEST_CASE("raft: a group of one grows", "[raft]") {
    run_story("single_grows.txt");
}

TEST_CASE("raft: a broker that a pending change removes still campaigns", "[raft]") {
    run_story("left_out_but_needed.txt");
}

TEST_CASE("raft: a learner campaigns when its log is the newest and others need its vote",
          "[raft]") {
    run_story("learner_but_needed.txt");
}

TEST_CASE("raft: a snapshot and the entries behind it stay until their follower has caught up",
          "[raft]") {
    run_story("snapshot_keeps_log.txt");
}

TEST_CASE("raft: a lagging follower gets entries as fast as it confirms them", "[raft]") {
    run_story("catch_up.txt");
}

TEST_CASE("raft: a leader goes back once a gap has lasted for half a heartbeat", "[raft]") {
    run_story("lasting_gap.txt");
}

TEST_CASE("raft: older entries of a new leader commit only with an entry of its own term",
          "[raft]") {
    Member const self{BrokerId{1}, DiskUuid{}};
    Stored stored{HardState{Term{1}, BrokerId{}}, {}, {}};
    stored.entries.push_back(Entry{Term{1}, false, Bytes(7)});
    stored.entries.push_back(Entry{Term{1}, false, Bytes(5)});
    Probes probes;
    Raft raft{Config{self, Configuration{{self}, {}, {}}, RaftTuning{}, 1}, std::move(stored),
              Time{}, probes};
    Time const now = raft.next_deadline();

    raft.step(now, Input{Tick{}});
    raft.step(now, Input{wal::HardStateFile::synced(raft.term(), self.id)});
    REQUIRE(raft.is_leader());
    // Its own first entry says that offsets count records, and has a random number.
    CHECK(raft.leadership().uncommitted_bytes() == 12 + 1 + 8);
    raft.step(now,
              Input{wal::Progress::synced(raft.log().last_index(), raft.term(), Generation{})});

    CHECK(raft.leadership().uncommitted_bytes() == 0);
}

}  // namespace broker::raft
