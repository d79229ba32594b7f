// Tests of what nodes believe after a step: each rule fires on a belief that the disks contradict,
// and not on the true one beside it.
#include "sim/oracle/invariants/beliefs.h"

#include "sim/oracle/invariants/role_rules.h"
#include "tests/sim/oracle/watched_cluster.h"

namespace brokersim {
namespace {

using test::WatchedCluster;

/// Makes an entry of a node's log in memory look like another one.
void tamper(WatchedCluster& cluster, std::uint32_t host, LogIndex index) {
    InfoLog& memory = cluster.partition().replicas[host - 1].log;
    std::vector<EntryInfo> entries;
    for (LogIndex at{1}; at <= memory.last_index(); ++at) {
        entries.push_back(*memory.at(at));
    }
    entries[index.value() - 1].chain ^= 1U;
    memory.truncate(LogIndex{1});
    for (const EntryInfo& entry : entries) {
        memory.push(entry);
    }
}

}  // namespace

TEST_CASE("R12: a leader counts an entry that is not on the follower's disk", "[sim]") {
    for (bool const lying : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        cluster.produce(1, "a");
        if (lying) {
            tamper(cluster, 1, LogIndex{2});
        }

        cluster.settle();

        CHECK(cluster.fired("R12") == lying);
        CHECK(cluster.violations.checks().of(Rule::r12) > 1);
    }
}

TEST_CASE("R19: a leader does not campaign; a follower that lost its leader does", "[sim]") {
    for (bool const lying : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        cluster.cut(2);
        cluster.report_as(2, lying ? 1 : 2);

        cluster.heartbeat(2);  // its deadline

        CHECK(cluster.replica(2).raft().role().index() == 1);  // it asks for pre-votes
        CHECK(cluster.fired("R19") == lying);
    }
}

TEST_CASE("R19: two leaders are followed in one term", "[sim]") {
    for (bool const other : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        // The same node in another cluster, in which another node won the same term.
        WatchedCluster elsewhere{3, 0, 3};
        elsewhere.elect(other ? 2 : 1);
        REQUIRE(cluster.replica(3).raft().term() == elsewhere.replica(3).raft().term());

        RoleRules roles{cluster.evidence()};
        roles.on(ReplicaHadInput{cluster.at(3)});
        roles.on(ReplicaHadInput{elsewhere.at(3)});

        CHECK(cluster.fired("R19") == other);
    }
}

TEST_CASE("R20: a leader may wait for its own sync, though its followers have the entry", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    cluster.settle();
    cluster.produce(1, "a");
    cluster.settle_but(1);

    CHECK(cluster.replica(1).raft().commit() == LogIndex{1});
    CHECK_FALSE(cluster.fired("R20"));
}

TEST_CASE("R25: an entry counts as stable but is not on the broker's own disk", "[sim]") {
    for (bool const lying : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        cluster.elect(1);
        cluster.settle();
        cluster.produce(1, "a");
        if (lying) {
            tamper(cluster, 1, LogIndex{2});
        }

        cluster.settle();

        CHECK(cluster.fired("R25") == lying);
    }
}

}  // namespace brokersim
