// Tests of compaction beside followers that are behind.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {

using test::batch_of;
using test::ClusterBench;

TEST_CASE("compaction: it waits while a follower receives the snapshot", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 4;
    tuning.raft.trailing = 0;
    tuning.raft.snapshot_chunk = 1;
    ClusterBench bench{3, tuning};
    bench.elect(1);
    bench.settle();
    auto const start = [&] { return bench.replica().raft().log().start(); };
    auto const one_round = [&] {
        for (std::uint32_t const number : {1U, 2U, 3U}) {
            bench.complete_disk(number);
            bench.deliver_from(number);
        }
    };
    bench.kill(3);
    for (int i = 0; i < 6; ++i) {
        bench.produce(batch_of(1));
    }
    bench.settle();
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
    bench.settle();
    LogIndex const first = start();
    REQUIRE(first > LogIndex{});
    bench.boot(3);
    for (int i = 0; i < 20 && !bench.replica().raft().leadership().sends_snapshot(); ++i) {
        bench.advance(tuning.raft.heartbeat);
        one_round();
    }
    REQUIRE(bench.replica().raft().leadership().sends_snapshot());

    for (int i = 0; i < 6; ++i) {
        bench.produce(batch_of(1));
    }
    one_round();
    one_round();
    bench.step(1, AdminRequested{2, PartitionId{0}, DeleteRecords{Offset{-1}}});
    one_round();
    one_round();
    CHECK(bench.replica().records().log_start() > Offset{10});
    CHECK(start() == first);
    bench.settle();

    CHECK(bench.replica(3).offsets().log_end() == bench.replica().offsets().log_end());
    CHECK(start() > first);
}

TEST_CASE("compaction: a large snapshot waits for as many deleted bytes", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 0;
    ClusterBench bench{1, tuning};
    bench.elect(1);
    const raft::Log& log = bench.replica().raft().log();
    auto const delete_all = [&] {
        bench.settle();
        bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
        bench.settle();
    };
    for (std::int64_t producer = 0; producer < 50; ++producer) {
        bench.produce(batch_of(1, producer, 0));
    }
    delete_all();
    LogIndex const first = log.start();
    std::size_t const wanted = 2 * log.snapshot().state.size();
    REQUIRE(first > LogIndex{});

    Bytes const batch = batch_of(1);
    std::size_t deleted = 0;
    for (; log.start() == first && deleted < 2 * wanted; deleted += batch.size()) {
        bench.produce(batch);
        delete_all();
    }

    CHECK(deleted >= wanted);
    CHECK(deleted < wanted + batch.size());
}

TEST_CASE("compaction: control entries do not change the count of deleted bytes", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 2;
    ClusterBench bench{1, tuning};
    bench.elect(1);
    const raft::Log& log = bench.replica().raft().log();
    for (int round = 0; round < 3; ++round) {
        bench.produce(batch_of(1));
        bench.settle();
        bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
        bench.settle();

        // The trailing entries are the last batch and its deletion.
        CHECK(log.last_index() == log.start() + 2);
        CHECK(bench.replica().records().deleted_bytes() == batch_of(1).size());
    }
}

TEST_CASE("compaction: a snapshot that falls short of the log start is followed by another",
          "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 0;
    ClusterBench bench{3, tuning};
    bench.elect(1);
    // The disk of the third broker is behind when it learns of the deletions.
    auto const exchange = [&] {
        for (int round = 0; round < 4; ++round) {
            bench.complete_disk(1);
            bench.complete_disk(2);
            for (std::uint32_t const number : {1U, 2U, 3U}) {
                bench.deliver_from(number);
            }
        }
    };
    for (int i = 0; i < 10; ++i) {
        bench.produce(batch_of(100));
        if (i < 3) {
            bench.settle();
        }
        exchange();
    }
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{900}}});
    exchange();
    bench.advance(tuning.raft.heartbeat);
    exchange();
    auto const start = [&](std::uint32_t number) {
        return bench.replica(number).raft().log().start();
    };
    REQUIRE(start(3) > LogIndex{});
    REQUIRE(start(3) < start(2));

    bench.pass(1_s);

    CHECK(start(3) == start(2));
}

TEST_CASE("compaction: an idle partition without records keeps no entries", "[broker]") {
    Tuning const tuning = test::immediate_groups();
    ClusterBench bench{3, tuning};
    bench.elect(1);
    bench.settle();
    for (int i = 0; i < 6; ++i) {
        bench.produce(batch_of(1));
    }
    bench.settle();
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
    bench.settle();
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        CHECK(bench.replica(number).raft().log().start() == LogIndex{});
    }

    bench.pass(tuning.raft.election_timeout * 20);

    for (std::uint32_t const number : {1U, 2U, 3U}) {
        const raft::Log& log = bench.replica(number).raft().log();
        CHECK(log.start() == log.last_index());
    }
    Offset const end = bench.replica(3).offsets().log_end();
    bench.produce(batch_of(1));
    bench.settle();
    CHECK(bench.replica(3).offsets().log_end() == end + 1);
}

}  // namespace broker
