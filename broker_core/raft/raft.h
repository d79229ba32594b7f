// One Raft node of one partition as a pure state machine: step(now, input), then ready().
//
// It has no disk, network or clock. Everything to be stored, sent and applied is in Ready, which
// the broker performs in a fixed order (Raft paper, figure 2, and thesis chapters 3, 4, 6.4 and
// 9.6). Elections use pre-vote and randomised timeouts. A leader that hears no quorum for an
// election timeout steps down, and so does one whose own disk stalls while a quorum of the others
// stores its entries. A node that hears a leader rejects vote requests, unless that leader
// itself requested the election to transfer its leadership.
//
// Storage is asynchronous. Appended entries count for this node only after step() received the
// log's proof, DurableLog; a vote counts only after DurableVote. Messages that rely on stored state
// leave this machine sealed, and only the log can open them.
//
// Files: elections in election.cpp, the follower's side of the log in append.cpp, the leader's in
// replication.cpp, snapshots in snapshot.cpp, changes of members in membership.cpp, leadership
// transfer and reads in leadership.cpp, voters with a damaged log in repair.cpp.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/base/hard_state.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/random.h"
#include "broker_core/base/result.h"
#include "broker_core/base/sealed.h"
#include "broker_core/base/tuning.h"
#include "broker_core/raft/configuration.h"
#include "broker_core/raft/log.h"
#include "broker_core/raft/message.h"
#include "broker_core/raft/progress.h"
#include "broker_core/raft/role.h"

#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

namespace broker::raft {

struct Config {
    Member self;
    /// The initial members of the group; configurations in the log and its snapshot supersede it.
    Configuration bootstrap;
    RaftTuning tuning;
    std::uint64_t seed = 0;  // for the election timeouts
    /// Entries count as stored before they are synced (Durability). A voter that lost power may
    /// then return without entries that it had confirmed, and a quorum without them may elect a
    /// leader that replaces committed entries. This node then follows the new leader, and treats
    /// only the log up to anchor() as permanent. Changes of members and snapshots must never be
    /// undone, so they wait for the anchor.
    bool unsynced_quorum = false;
    PayloadMemory payloads = {};
    /// Whether this node lets offsets count records (ControlKind::count_records).
    bool count_records = true;
    /// The log may keep an entry for so long before it writes it: no sign of a stalled disk.
    Duration write_delay = {};
};

/// The durable state that a node restarts from.
struct Stored {
    HardState hard_state;
    Snapshot snapshot;           // index 0: none
    std::vector<Entry> entries;  // after the snapshot and `heads`
    EntryHeads heads;            // of the oldest entries after the snapshot
};

/// The deadline passed.
struct Tick {};
/// A client batch. Only a leader accepts it (see accepts_proposals()).
struct Propose {
    Bytes payload;
    bool control = false;
};
using Input = std::variant<Tick, const Received*, DurableLog, DurableVote>;

/// A message and the last entry that must be durable before it may leave (0: none). In addition,
/// every message waits for the hard state of its step, so that it never names a term that this node
/// may forget.
struct SealedMessage {
    SealedMessage(const Message& content, LogIndex needed)
        : to{content.to}, durable_first{needed}, message{content} {}

    BrokerId to;
    LogIndex durable_first;
    Sealed<Message> message;
    std::vector<Entry> read_back;  // the entries of an append, if the log has only their heads
};

/// Entries that a follower needs but whose payloads are not in memory: the caller reads `first` and
/// as many up to `last` as are stored and fit into one append from the disk, and passes them to
/// Raft::take_read_back().
struct ReadBack {
    std::uint64_t number = 0;
    LogIndex first;
    LogIndex last;
};

/// The result of read_index(): a read may return everything committed up to `index` (thesis 6.4).
struct ReadReady {
    std::uint64_t id = 0;
    LogIndex index;
    bool lost = false;  // the leadership ended before it was confirmed
};

/// The effects of a step, to be performed in the order of the fields.
struct Ready {
    std::optional<HardState> hard_state;
    /// log().snapshot(), received from the leader, replaced the whole log: the old entries
    /// contradict it or end before it.
    bool install = false;
    std::optional<LogIndex> truncate_from;
    std::optional<LogIndex> append_from;  // entries from here to the end of the log are new
    Fifo<SealedMessage> messages;
    std::vector<ReadBack> wanted;
    std::optional<LogIndex> commit;  // the new commit index
    bool became_leader = false;
    bool stepped_down = false;
    const char* transfer_failure = nullptr;  // why a leadership transfer ended without success
    std::vector<ReadReady> reads;

    [[nodiscard]] bool empty() const {
        return messages.empty() && !commit && !append_from && !hard_state && !truncate_from &&
               !install && !became_leader && !stepped_down && wanted.empty() && reads.empty() &&
               transfer_failure == nullptr;
    }
    void clear() {
        hard_state.reset();
        install = false;
        truncate_from.reset();
        append_from.reset();
        messages.clear();
        wanted.clear();
        commit.reset();
        became_leader = false;
        stepped_down = false;
        transfer_failure = nullptr;
        reads.clear();
    }
};

class Raft {
public:
    /// Starts as a follower.
    Raft(Config config, Stored stored, Time now, Probes& probes);

    void step(Time now, const Input& input);
    /// Appends the proposal. send_proposals() sends it to the followers: one append carries all
    /// proposals of a broker's step (thesis 10.2.2, batching).
    void propose(Propose&& proposal);
    [[nodiscard]] bool has_unsent_proposals() const { return proposals_unsent_; }
    void send_proposals(Time now);

    /// Starts a change of members, through a joint configuration if voters change; its next steps
    /// follow as entries commit. A new voter that lacks committed entries joins as a learner, and
    /// the change waits until it has caught up. The waiting change is dropped if another one is
    /// requested or this leadership ends; the new member then remains a learner. Errors:
    /// not_leader; busy, while a change is in progress or no entry of this term is committed
    /// (Ongaro's single-server bug of 2015); invalid.
    Result<void> change_members(Time now, Configuration target,
                                TargetQuorum quorum = TargetQuorum::assumed);
    /// Drops a waiting change with a verified quorum, unless it leads to these voters. Leader only.
    void cancel_change_unless(const std::vector<Member>& voters);
    /// Forces a configuration of some of the current voters, including this node, or of this node
    /// alone: a learner may have the best log, and damage may have taken a promotion. The operator
    /// declares that the other voters are lost permanently: their disks must never vote again.
    /// Elections use `target` at once, in memory only, and need the votes of all its members. The
    /// elected leader writes `target` as the first entry of its term; from then on it is an
    /// ordinary configuration. The term jumps beyond any that the lost voters may have reached
    /// by elections, and beyond `highest_term`, which may stem from an earlier forced one.
    /// Entries that only they held are lost, even committed ones. Repeating the call with the same
    /// target is no error. Errors: busy, while a leader is heard (then no force is needed);
    /// invalid. Source: unclean election of KIP-966; CockroachDB loss of quorum recovery.
    Result<void> force_members(Time now, Configuration target, Term highest_term = {});
    /// Transfers the leadership to a voter once its log is complete. Proposals are rejected
    /// meanwhile. The transfer is abandoned after transfer_timeout. Errors: not_leader, busy,
    /// invalid.
    Result<void> transfer_leadership(Time now, BrokerId to);
    /// Requests an index that covers everything committed so far. Ready::reads returns it once a
    /// quorum has confirmed this leader. Errors: not_leader; busy, while no entry of this term is
    /// committed.
    Result<void> read_index(Time now, std::uint64_t id);
    /// Returns a snapshot that covers the log up to `index`. Requires that the log holds that entry
    /// and that it is <= anchor(). `state` is the state of the layer above Raft as of that entry.
    [[nodiscard]] Snapshot snapshot_at(LogIndex index, Bytes state) const;
    /// Replaces the covered entries with the snapshot, which must be durable.
    void compact(Snapshot snapshot);
    /// Drops payloads beyond the limit of Config::payloads. Only committed entries up to `stored`
    /// are affected, since those can be read back from the disk.
    void shed(LogIndex stored) { log_.shed(std::min(commit_, stored), config_.payloads); }
    void limit_payloads(std::uint64_t bytes) { config_.payloads.whole_bytes = bytes; }
    /// Passes the entries read for a ReadBack: those from its `first` on, or none if the log no
    /// longer has them. Every ReadBack must be answered; the leader ignores a result that it no
    /// longer needs.
    void take_read_back(const ReadBack& wanted, std::vector<Entry> entries);

    /// The effects of all steps since the last call. The caller performs and then clears them.
    [[nodiscard]] Ready& ready() { return ready_; }
    [[nodiscard]] Time next_deadline() const;

    [[nodiscard]] Term term() const { return hard_state_.term; }
    [[nodiscard]] HardState hard_state() const { return hard_state_; }
    [[nodiscard]] bool is_leader() const { return std::holds_alternative<Leader>(role_); }
    /// False on a leader that is transferring its leadership, or is no voter.
    [[nodiscard]] bool accepts_proposals() const;
    [[nodiscard]] bool transferring() const;
    /// The leader of this term, if this node knows it; else 0.
    [[nodiscard]] BrokerId leader() const {
        if (is_leader()) {
            return config_.self.id;
        }
        const auto* follower = std::get_if<Follower>(&role_);
        return follower != nullptr ? follower->leader : BrokerId{};
    }
    [[nodiscard]] const Role& role() const { return role_; }
    [[nodiscard]] const Log& log() const { return log_; }
    [[nodiscard]] LogIndex commit() const { return commit_; }
    /// The last entry that this node counts as durable in its own log.
    [[nodiscard]] LogIndex stable() const { return stable_; }
    /// The last permanently committed entry: no power loss can undo it. Where entries count before
    /// they are synced, that is the last entry of a leader's own term that a quorum has synced.
    [[nodiscard]] LogIndex anchor() const { return config_.unsynced_quorum ? anchor_ : commit_; }
    /// Whether this node follows a leader, and has lacked committed entries for an election timeout
    /// or since its start. A follower under load lacks those in flight only for moments.
    [[nodiscard]] bool is_catching_up(Time now) const {
        return !is_leader() && leader() != BrokerId{} && lacks_committed_ &&
               now >= up_to_date_until_;
    }
    /// The current configuration: the latest in the log, committed or not, unless a forced one is
    /// not in the log yet.
    [[nodiscard]] const Configuration& configuration() const {
        return forced_ ? *forced_ : configurations_.back().configuration;
    }
    /// Whether configuration() is a forced one, so that an election needs all of its voters.
    [[nodiscard]] bool is_forced() const { return forced_.has_value(); }
    /// Whether this node knows the term of a forced configuration that its log lacks. It must not
    /// campaign: while former voters copy the forced leader's log, they may form a quorum again.
    [[nodiscard]] bool is_fenced() const;
    [[nodiscard]] bool is_electable() const;
    /// The configuration as of the entry `index`, which must be in the log or be its start.
    [[nodiscard]] const Configuration& configuration_at(LogIndex index) const;
    [[nodiscard]] const Member& self() const { return config_.self; }
    [[nodiscard]] bool is_voter() const { return configuration().is_voter(config_.self); }
    /// Whether this node may vote and campaign: not while its log lacks entries due to damage.
    [[nodiscard]] bool can_vote() const;
    /// Whether an entry of the leader's own term is committed. Only then does its commit index
    /// cover everything ever committed (Raft paper 5.4.2 and 8).
    [[nodiscard]] bool leads_with_own_commit() const;
    /// Payload bytes of the entries after commit(), inherited ones included; 0 on a follower.
    [[nodiscard]] std::uint64_t uncommitted_bytes() const { return uncommitted_bytes_; }
    /// Whether a snapshot is being sent to a member that was heard recently.
    [[nodiscard]] bool sends_snapshot() const;
    /// The last permanently committed entry that can be compacted without another snapshot for a
    /// member that is catching up after one (Progress).
    [[nodiscard]] LogIndex compactable() const;
    /// Whether this leader heard the member recently (Progress).
    [[nodiscard]] bool hears(const Member& member) const;
    /// The number of voters, this node included, that hold the log as it was when their silence
    /// would have begun to count, and were heard recently (Progress). Leader only.
    [[nodiscard]] std::size_t voters_in_sync() const;
    /// Whether a voter is one of these. presumed: this leader is new, and the voter had no time to
    /// confirm the log to it yet, but nothing speaks against the voter.
    enum class Standing : std::uint8_t { in_sync, presumed, out_of_sync };
    [[nodiscard]] Standing standing_of(const Member& voter) const;
    /// Whether the leadership could go to another voter at once, as far as this leader knows: that
    /// one is in sync, has free space, and does not stop.
    [[nodiscard]] bool could_lead(const Member& voter) const;
    /// The number of voters that store the log up to `index`, as far as this leader knows.
    [[nodiscard]] std::size_t copies_of(LogIndex index) const;
    /// The best voter for an immediate leadership transfer among those heard recently: preferably
    /// one whose disk has free space, then the one with the longest log. Leader only.
    [[nodiscard]] std::optional<BrokerId> best_successor() const;
    /// The same, but only a voter that reported free space.
    [[nodiscard]] std::optional<BrokerId> successor_with_space() const;

    /// Whether this node may append ControlKind::count_records: all other members have said that
    /// they know it, or the log is empty and none has said the opposite.
    [[nodiscard]] bool may_count_records() const;

    /// Sets whether the local disk is full. A full node reports that to its leader, and campaigns
    /// only after the other voters had a chance to: a leader with a full disk is better than none,
    /// since it serves reads and can delete old records.
    void set_full(bool full) { full_ = full; }
    /// Whether this node leads a member whose disk is full; and hears no quorum without those.
    [[nodiscard]] bool has_full_follower() const;
    [[nodiscard]] bool needs_full_follower() const;
    /// This node will stop soon, so its leader should choose another successor.
    void set_leaving() { leaving_ = true; }

private:
    void on_tick(Time now);
    void on_message(Time now, const Received& received);
    void dispatch(Time now, const Received& received);
    void note_record_counter(const Message& message);
    void note_leader_commit(Time now, LogIndex committed);
    /// Handles the term of a message. Returns whether the message is to be processed further.
    bool settle_term(Time now, const Message& message);
    void on_durable(const DurableLog& durable);
    void on_vote_durable(Time now, const DurableVote& durable);

    // Elections (election.cpp)
    void become_follower(Time now, Term term, BrokerId leader);
    void become_pre_candidate(Time now);
    void become_candidate(Time now, bool force);
    void become_leader(Time now);
    void on_vote_request(Time now, const Message& message);
    void note_needed_vote(Time now, LogIndex candidates_last);
    void on_pre_vote_reply(Time now, const Message& message);
    void on_vote_reply(Time now, const Message& message);
    void count_vote(Time now, const Member& voter);
    void campaign(Time now);
    /// Restores this node's right to vote once its log has recovered the entries lost by damage.
    void maybe_lift_floor();
    [[nodiscard]] bool may_campaign() const;
    [[nodiscard]] bool leader_is_heard(Time now) const;
    [[nodiscard]] const Leader::Peer* best_successor_peer() const;
    Time draw_election_deadline(Time now);

    // The follower's side of the log (append.cpp)
    void on_append(Time now, const Received& received);
    bool apply_append(const Message& message, std::span<const EntryView> entries);
    /// Returns false if the append is empty, or too many are held.
    bool hold(const Received& received);
    void apply_held();
    void on_heartbeat(Time now, const Message& message);
    void commit_to(LogIndex index);

    // The leader's side of the log (replication.cpp)
    void on_append_reply(Time now, const Message& message);
    void on_heartbeat_reply(Time now, const Message& message);
    void append_own(Entry entry);
    void send_appends(Time now);
    void maybe_send_append(Leader::Peer& peer, bool even_empty);
    /// An append message that starts at `first`, without entries yet.
    [[nodiscard]] Message append_at(LogIndex first) const;
    /// After a message that the leader sends one at a time: a probe or a chunk.
    void maybe_begin_round(Progress& progress);
    void maybe_read_back(Progress& progress);
    void send_heartbeats(Time now);
    void send_heartbeat(Leader::Peer& peer);
    void check_quorum(Time now);
    [[nodiscard]] static bool holds_recent_log(const Leader& leader, const Leader::Peer& peer);
    void maybe_commit();
    void maybe_anchor();
    /// Called before a truncation from `first` on: lowers the commit index if committed entries are
    /// affected, which only the loss of unsynced entries can cause.
    void lower_commit(LogIndex first);
    /// Rejects a message because the log does not match the leader's at `index`, where the leader
    /// has an entry of message.log_term. The reply names the last index where the logs may match.
    void refuse(const Message& message, LogIndex index);
    /// The progress of a member; nullptr if it is not a member or this node does not lead.
    [[nodiscard]] Leader::Peer* peer_of(const Member& member);

    // Snapshots (snapshot.cpp)
    void send_chunk(Leader::Peer& peer);
    void on_snapshot(Time now, const Received& received);
    void on_snapshot_reply(const Message& message);
    void install(const Message& message, Snapshot snapshot);

    // Members (membership.cpp)
    void note_configuration(LogIndex index, const Entry& entry);
    void forget_configurations_from(LogIndex first);
    void forget_configurations_before(LogIndex start);
    void append_configuration(Time now, Configuration configuration);
    void append_control(Time now, Bytes payload);
    /// Whether each voter of `target` is a voter already or holds the log up to `index`.
    [[nodiscard]] bool may_vote(const Configuration& target, LogIndex index);
    void begin_catch_up_round(Time now);
    [[nodiscard]] bool has_target_quorum(const Leader::Joining& joining);
    void begin_change(Time now, Configuration target);
    /// Completes a waiting change once its new voters have caught up. Returns whether it started.
    bool maybe_promote(Time now);
    /// Updates the peers to the current configuration; replication to a new one starts at `next`.
    void update_peers(LogIndex next);
    /// Advances a change of members after a commit. Leader only.
    void advance_change(Time now);

    // Leadership (leadership.cpp)
    void advance_transfer(Time now);
    void send_timeout_now(const Member& successor);
    void on_timeout_now(Time now);
    /// Steps down once a change without this leader is committed.
    void leave_group(Time now);
    /// Gives up the leadership if only this node's own disk has stalled. Call once per heartbeat.
    void maybe_leave_stalled(Time now);
    void confirm_reads();
    void lose_reads();

    void send(const Member& to, Message message, LogIndex durable_first = LogIndex{});
    void reply(const Message& to, Message message, LogIndex durable_first = LogIndex{});
    void persist() { ready_.hard_state = hard_state_; }

    Config config_;
    Probes& probes_;
    Random random_;
    HardState hard_state_;
    Log log_;
    Role role_;
    LogIndex commit_;  // Invariant: log_.start() <= commit_ <= log_.last_index().
    LogIndex stable_;  // Stored on this node. Invariant: stable_ <= log_.last_index().
    LogIndex synced_;  // Survives a power loss of this node. Invariant: synced_ <= stable_.
    /// Follower: the log is known to match the leader of this term up to here.
    LogIndex verified_;
    bool lacks_committed_ = false;  // by the last append or heartbeat of a leader
    Time up_to_date_until_;         // an election timeout after it last lacked no such entry
    LogIndex anchor_;               // see anchor(). Invariant: log_.start() <= anchor_ <= commit_.
    /// Incremented by each truncation and install, so that a proof for an earlier log is ignored.
    Generation generation_;
    /// Invariant while leading: the payload bytes of (commit_, last_index] that are in memory.
    std::uint64_t uncommitted_bytes_ = 0;
    bool proposals_unsent_ = false;
    bool full_ = false;
    bool leaving_ = false;
    struct Heard {
        Member member;
        bool counts_records;  // in its last message
    };
    std::vector<Heard> heard_;
    std::uint64_t wanted_ = 0;  // number of the last ReadBack
    std::vector<LogIndex> match_scratch_;
    Ready ready_;

    struct ConfigurationAt {
        LogIndex from;
        Configuration configuration;
    };
    /// Ascending; the first one applies at log_.start(). Never empty.
    std::vector<ConfigurationAt> configurations_;
    /// A candidate with an older log asked for this node's vote, though this node's own log gives
    /// it none. Reset when a leader is heard.
    bool vote_is_needed_ = false;
    BrokerId last_heard_;  // the last other leader, of whatever term; 0: none since it led or began
    /// Set by force_members() until the log gets a configuration, or the no-op of a new leader. A
    /// restart forgets it.
    std::optional<Configuration> forced_;

    /// Whether this node has led since its start, and whether its log was truncated since.
    enum class Led : std::uint8_t { never, yes, truncated_since };
    Led led_ = Led::never;

    /// An append that arrived before its predecessor: datagrams overtake each other, and rejecting
    /// each of them would cost a round trip. Only appends of the current term are held.
    struct Held {
        Message message;
        std::vector<Entry> entries;
    };
    static constexpr std::size_t held_capacity_min = 64;
    std::vector<Held> held_;

    /// A snapshot being received, identified by its sender's term and its last entry.
    struct Incoming {
        Term term;
        LogIndex index;
        Term log_term;
        std::uint64_t total = 0;
        Bytes bytes;
    };
    std::optional<Incoming> incoming_;
};

}  // namespace broker::raft
