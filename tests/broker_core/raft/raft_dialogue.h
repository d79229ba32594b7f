// A cluster of Raft machines whose time, network and disks move only by the commands of a dialogue.
//
// Commands (N: node 1..; A->B: from node A to node B):
//   cluster voters=3 [nodes=M] [append-bytes=B] [inflight=K] [inflight-bytes=B] [chunk=B]
//           [unsynced=1] [stall-ms=S]   followers with empty logs; nodes: only the first `voters`
//                       of them are members; unsynced: entries count as stored once they are
//                       written; stall-ms: how long a leader may wait for its own disk
//   log N terms=1,1,2 [term=T] [vote=V] [floor=F]   node N starts again with this durable log; F:
//                       damage took entries that it may have confirmed in terms up to there
//   tick N              time moves to N's deadline, and N handles it
//   wait ms=50          time moves, and no node handles it
//   deliver A->B [nth=K]    messages in flight arrive in order; or only the K-th
//   drop A->B [nth=K]       the same messages are lost
//   copy A->B           the oldest message is duplicated
//   probe A->B term=T after=I/T commit=C   B gets an append without entries, as from A
//   stabilize [cut=N]   everything arrives, but nothing from or to N; then the state of all
//   propose N text..    the leader appends clients' entries, in one step of its broker
//   change N voters=1,2 [learners=3]   the leader begins a change of members
//   force N voters=1,2       the other voters are declared permanently lost
//   transfer N to=M     the leader transfers leadership
//   full N              its disk has no space any more
//   successor N         the node to which leader N would transfer leadership;
//                       and the one among nodes with disk space
//   read N id=K         the leader is asked for a read index
//   compact N index=I   a snapshot replaces the entries up to I, on disk too
//   compactable N       how far its followers allow N to compact
//   shed N              N keeps only the headers of committed, stored entries in memory
//   read-back N         its disk answers with the entries that N asked for first
//   members N           the current configuration
//   synced N            where entries count once written: a sync of them completes
//   anchor N            how far nothing can undo what it knows to be committed
//   stable N            how far it counts its own log as durable
//   stale N index=I term=T generation=G   a proof of durability from an earlier state of its log
//   wipe N              it restarts with an empty disk, which has another id
//   manual N            its disk completes nothing until `durable` or `vote-durable`
//   automatic N         its disk completes at once again
//   durable N           all of the log of N is synced
//   vote-durable N      its term and vote are synced
//   restart N           it restarts with its durable state
//   show N
#pragma once

#include "broker_core/raft/raft.h"
#include "tests/support/datadriven.h"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace broker::raft {

class Dialogue {
public:
    std::string run(test::Command const& command);

private:
    struct Waiting {
        BrokerId to;
        LogIndex durable_first;
        std::uint64_t hard_state_number = 0;
        Bytes bytes;
    };
    struct Node {
        std::optional<Raft> raft;
        bool manual = false;
        DiskUuid uuid;
        Stored disk;       // durable
        HardState stored;  // handed to the disk
        std::uint64_t stored_number = 0;
        Generation generation;  // of the log: cuts and installs
        std::uint64_t durable_number = 0;
        LogIndex synced;
        std::vector<Waiting> waiting;
        std::deque<ReadBack> wanted;  // being read back
    };
    struct Link {
        std::uint32_t from;
        std::uint32_t to;
    };

    void cluster(test::Command const& command);
    void start(std::uint32_t id);
    void set_log(std::uint32_t id, test::Command const& command);
    std::vector<Member> members_of(std::string const& list) const;
    void say_outcome(std::uint32_t id, Result<void> const& outcome);
    void show_members(std::uint32_t id);
    void step(std::uint32_t id, Input const& input);
    void deliver_bytes(std::uint32_t to, Bytes const& bytes);
    void deliver(Link link, std::int64_t nth);
    void probe(Link link, test::Command const& command);
    void drop(Link link, std::int64_t nth);
    void stabilize(std::uint32_t cut);
    void perform(std::uint32_t id);
    void release(std::uint32_t id);
    void sync_log(std::uint32_t id);
    static Entry const& on_disk(Node const& node, LogIndex index);
    void read_back(std::uint32_t id);
    void sync_vote(std::uint32_t id);
    void show(std::uint32_t id);
    void say(std::string const& line);

    std::map<std::uint32_t, Node> nodes_;
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::deque<Bytes>> links_;
    std::deque<Link> order_;  // of sending, for stabilize
    Configuration bootstrap_;
    RaftTuning tuning_;
    bool unsynced_quorum_ = false;
    Probes probes_;
    Time now_{1'000'000'000};
    bool quiet_ = false;
    std::string output_;
};

}  // namespace broker::raft
