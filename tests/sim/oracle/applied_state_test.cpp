// Tests of the state that the log produces: members, snapshots, the start of the records, copies.
#include "sim/oracle/invariants/snapshot_rules.h"
#include "tests/sim/oracle/watched_cluster.h"

namespace brokersim {

using test::WatchedCluster;

namespace {

broker::AdminRequested asked(decltype(broker::AdminRequested::what) what) {
    broker::AdminRequested request;
    request.partition = PartitionId{0};
    request.what = std::move(what);
    return request;
}

}  // namespace

TEST_CASE("R21: a membership change that skips the joint configuration", "[sim]") {
    for (bool const skipped : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        broker::ChangeMembers change;
        for (std::uint32_t const id : {1U, 2U}) {
            change.voters.push_back(broker::Member{broker::BrokerId{id}, broker::DiskUuid{id}});
        }
        cluster.step(1, asked(change));
        CHECK_FALSE(cluster.fired("R21"));
        if (skipped) {
            // As if the entries before had held no configuration.
            InfoLog& memory = cluster.partition().replicas[0].log;
            std::vector<EntryInfo> entries;
            for (LogIndex at{1}; at <= memory.last_index(); ++at) {
                entries.push_back(*memory.at(at));
            }
            memory.truncate(LogIndex{1});
            for (EntryInfo const& entry : entries) {
                memory.push(entry);
            }
        }

        cluster.settle();

        CHECK(cluster.replica(1).raft().configuration().voters == change.voters);
        CHECK(cluster.fired("R21") == skipped);
    }
}

TEST_CASE("R21: a broker uses a configuration that is no longer in its log", "[sim]") {
    for (bool const kept : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        broker::ChangeMembers change;
        for (std::uint32_t const id : {1U, 2U}) {
            change.voters.push_back(broker::Member{broker::BrokerId{id}, broker::DiskUuid{id}});
        }
        cluster.step(1, asked(change));
        InfoLog& memory = cluster.partition().replicas[0].log;
        if (kept) {
            memory.truncate(
                memory.last_index());  // as if it had been cut, and raft had not seen it
        }

        cluster.produce(1, "a");

        CHECK(cluster.fired("R21") == kept);
    }
}

TEST_CASE("B11: one entry moves the log start to two offsets", "[sim]") {
    for (std::int64_t const other : {3, 2}) {
        WatchedCluster cluster{0, 2, 1};
        for (std::uint32_t const host : {1U, 2U}) {
            cluster.elect(host);
            cluster.produce(host, "a");
            cluster.produce(host, "b");
            cluster.settle();
            std::int64_t const start = host == 1 ? 3 : other;
            cluster.step(host, asked(broker::DeleteRecords{broker::Offset{start}}));
            cluster.settle();
            CHECK(cluster.replica(host).records().log_start() == broker::Offset{start});
        }

        CHECK(cluster.fired("B11") == (other == 2));
    }
}

TEST_CASE("B11: more records are removed than the limit requires", "[sim]") {
    std::uint64_t batch = 0;
    auto const delete_one_of_two = [&](std::uint64_t limit, bool hidden) {
        WatchedCluster cluster{0, 1, 1, limit};
        if (hidden) {
            cluster.hide_requests();
        }
        cluster.elect(1);
        cluster.produce(1, "a");
        cluster.produce(1, "b");
        cluster.settle();
        batch = cluster.replica(1).raft().log().at(LogIndex{3}).size_bytes();
        cluster.step(1, asked(broker::DeleteRecords{broker::Offset{2}}));
        cluster.settle();
        CHECK(cluster.replica(1).records().log_start() == broker::Offset{2});
        return cluster.fired("B11");
    };

    CHECK_FALSE(delete_one_of_two(0, false));
    CHECK(delete_one_of_two(0, true));
    // The first batch may go only if the second one fills the limit.
    CHECK_FALSE(delete_one_of_two(batch, true));
    CHECK(delete_one_of_two(batch + 1, true));
}

TEST_CASE("R22: a snapshot beyond the commit index", "[sim]") {
    for (bool const uncommitted : {false, true}) {
        WatchedCluster cluster{0, 1, 1};
        cluster.elect(1);
        for (int i = 0; i < 1'200; ++i) {
            cluster.produce(1, "a");
            cluster.settle();
        }
        cluster.step(1, asked(broker::DeleteRecords{broker::Offset{-1}}));
        cluster.settle();
        cluster.produce(1, "b");
        cluster.settle();
        LogIndex const snapshot = cluster.replica(1).raft().log().start();
        REQUIRE(snapshot > LogIndex{1'000});
        if (uncommitted) {
            cluster.partition().committed.truncate(snapshot);
        }

        SnapshotRules{cluster.evidence()}.on(SnapshotAdopting{cluster.at(1)});

        CHECK(cluster.fired("R22") == uncommitted);
    }
}

TEST_CASE("R23: a leader installs a snapshot; a follower may", "[sim]") {
    for (bool const lying : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        cluster.cut(3);
        for (int i = 0; i < 1'200; ++i) {
            cluster.produce(1, "a");
            cluster.settle();
        }
        cluster.step(1, asked(broker::DeleteRecords{broker::Offset{-1}}));
        cluster.settle();
        cluster.report_as(3, lying ? 1 : 3);
        cluster.cut(0);
        for (int i = 0; i < 3; ++i) {
            cluster.heartbeat(1);
        }

        CHECK(cluster.node(3).probes().count(broker::Probe::snapshot_installed) == 1);
        CHECK(cluster.fired("R23") == lying);
    }
}

TEST_CASE("R5: an entry that moves the log start is applied twice", "[sim]") {
    for (bool const again : {false, true}) {
        WatchedCluster cluster{0, 2, 1};
        for (std::uint32_t const host : {1U, 2U}) {
            cluster.elect(host);
            cluster.produce(host, "a");
            cluster.settle();
            cluster.report_as(host, again ? 1 : host);
            cluster.step(host, asked(broker::DeleteRecords{broker::Offset{2}}));
            cluster.settle();
        }

        CHECK(cluster.fired("R5") == again);
    }
}

TEST_CASE("R17: after a crash too few disks have a committed entry", "[sim]") {
    for (bool const lost : {false, true}) {
        WatchedCluster cluster{3, 0, 3};
        cluster.elect(1);
        cluster.produce(1, "a");
        cluster.settle();
        InfoLog& committed = cluster.partition().committed;
        if (lost) {
            // As if another entry had been committed than the disks hold.
            EntryInfo last = *committed.at(committed.last_index());
            last.chain ^= 1U;
            committed.truncate(committed.last_index());
            committed.push(last);
        }

        cluster.stream.on_down(2);

        CHECK(cluster.fired("R17") == lost);
    }
}

TEST_CASE("R17: an entry lost to a power loss still counts; it was stored when acknowledged",
          "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.settle();

    for (std::uint32_t const host : {2U, 3U}) {
        cluster.truth.power_lost(host);
        cluster.truth.survivors_told(host);
        cluster.stream.on_down(host);
    }

    CHECK_FALSE(cluster.fired("R17"));
}

TEST_CASE("R17: entries that an older image lacks count as stored once", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.settle();
    std::vector<DiskImage> old;
    for (std::uint32_t const host : {2U, 3U}) {
        old.push_back(cluster.disk(host).files().image());
    }
    cluster.produce(1, "b");
    cluster.settle();

    for (std::uint32_t const host : {2U, 3U}) {
        cluster.disk(host).files().replace(old[host - 2]);
        cluster.stream.on_down(host);
    }

    CHECK(cluster.truth.durable_log(2, PartitionId{0}).last_index() == LogIndex{2});
    CHECK_FALSE(cluster.fired("R17"));
}

TEST_CASE("R4: a lost entry excuses no later leader after it is restored", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.settle();
    DiskImage const old = cluster.disk(2).files().image();
    cluster.produce(1, "b");
    cluster.settle();
    DiskImage const whole = cluster.disk(2).files().image();
    const FoldedLog& log = cluster.truth.durable_log(2, PartitionId{0});
    LogIndex const last = log.last_index();
    std::uint64_t const chain = log.at(last)->chain;
    auto const excuses = [&](std::uint64_t term) {
        return cluster.losses.may_lack(PartitionId{0}, last, chain, Term{term});
    };
    CHECK_FALSE(excuses(1));

    cluster.losses.disk(2).next_power_loss = true;
    cluster.disk(2).files().replace(old);
    CHECK(excuses(1));
    CHECK(excuses(9));
    cluster.disk(2).files().replace(whole);

    CHECK(excuses(1));  // of the term in which it was lost, it may have voted without it
    CHECK_FALSE(excuses(2));
}

}  // namespace brokersim
