// Tests of brokers whose disks are full: which broker leads, which errors clients get, and what is
// stored afterwards.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::ClusterBench;

Tuning small_segments() {
    Tuning tuning = test::immediate_groups();
    tuning.wal.segment_bytes = 4096;
    return tuning;
}

/// Three brokers that know the free space of each other; the first one leads.
struct SmallDisks : ClusterBench {
    SmallDisks() : ClusterBench{3, small_segments()} {
        elect(1);
        settle();
        pass(3);
    }
    void pass(int heartbeats) {
        for (int i = 0; i < heartbeats; ++i) {
            advance(small_segments().raft.heartbeat);
            settle();
        }
    }
    /// Produces to the first broker until it rejects a batch; returns the error.
    KafkaError fill() {
        for (int i = 0; i < 100; ++i) {
            produce(batch_of(10));
            settle();
            KafkaError const error = take_produced().error;
            if (error != KafkaError::none) {
                return error;
            }
        }
        return KafkaError::none;
    }
};

}  // namespace

TEST_CASE("full disk: a leader without space transfers leadership to a broker with space",
          "[broker]") {
    SmallDisks bench;
    bench.disk(1).full = true;

    CHECK(bench.fill() == KafkaError::not_leader_or_follower);

    CHECK(bench.probe(Probe::space_short) == 1);
    CHECK(bench.probe(Probe::full_leader_handed_over) == 1);
    CHECK((bench.replica(2).leads() || bench.replica(3).leads()));
}

TEST_CASE("full disk: a follower without space confirms nothing it cannot store, and catches up",
          "[broker]") {
    SmallDisks bench;
    bench.disk(3).full = true;

    CHECK(bench.fill() == KafkaError::none);  // the other two are enough
    CHECK(bench.probe(Probe::space_refused_append, 3) > 0);
    CHECK(bench.replica(3).wal().progress().last_index() <
          bench.replica().wal().progress().last_index());
    CHECK(bench.replica(3).wal().progress().flushed() ==
          bench.replica(3).wal().progress().last_index());
    bench.disk(3).full = false;
    bench.pass(20);

    CHECK(bench.probe(Probe::space_back, 3) == 1);
    CHECK(bench.replica(3).wal().progress().flushed() ==
          bench.replica().wal().progress().last_index());
}

TEST_CASE("full disk: if no broker has space the leader stays, rejects records and serves reads",
          "[broker]") {
    SmallDisks bench;
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        bench.disk(number).full = true;
    }
    bench.produce(batch_of(1, 7, 0));
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::none);

    CHECK(bench.fill() != KafkaError::none);
    bench.pass(3);
    // Before the brokers know each other's free space, one may transfer leadership to the next.
    for (std::uint32_t const number : {2U, 3U}) {
        if (bench.replica(number).leads()) {
            bench.step(number, AdminRequested{1, PartitionId{0}, TransferLeadership{BrokerId{1}}});
            bench.settle();
        }
    }
    LogIndex const last = bench.replica().wal().progress().last_index();
    bench.pass(10);
    CHECK(bench.fill() == KafkaError::kafka_storage_error);
    CHECK(bench.replica().leads());
    CHECK(bench.replica().wal().progress().last_index() == last);
    CHECK(bench.node().metrics().logs_short_of_space == 1);
    bench.produce(batch_of(1, 7, 0));  // a retry of a stored batch
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::none);
    bench.fetch(Offset{1});
    CHECK(bench.take_fetched().error == KafkaError::none);
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        bench.disk(number).full = false;
    }
    bench.pass(10);
    bench.produce(batch_of(1));
    bench.settle();

    CHECK(bench.take_produced().error == KafkaError::none);
}

TEST_CASE("full disk: followers use their reserves for a commit, and the leader rejects records",
          "[broker]") {
    SmallDisks bench;
    for (std::uint32_t const number : {2U, 3U}) {
        bench.disk(number).full = true;
        bench.disk(number).reserve = 1 << 20;
    }
    while (bench.probe(Probe::space_refused_append, 2) == 0) {
        bench.produce(batch_of(10), 1);
        bench.settle();
        REQUIRE(bench.take_produced().error == KafkaError::none);
    }
    LogIndex const last = bench.replica().wal().progress().last_index();
    CHECK(bench.replica().raft().commit() < last);

    bench.pass(20);

    CHECK(bench.replica().raft().commit() == last);
    CHECK(bench.fill() == KafkaError::kafka_storage_error);
    CHECK(bench.replica().wal().progress().last_index() == last);
}

TEST_CASE("full disk: a follower keeps its reserve while the others commit", "[broker]") {
    SmallDisks bench;
    bench.disk(3).full = true;
    bench.disk(3).reserve = 1 << 20;

    CHECK(bench.fill() == KafkaError::none);
    bench.pass(20);

    CHECK(bench.probe(Probe::space_borrowed, 3) == 0);
    CHECK(bench.fill() == KafkaError::none);
}

TEST_CASE("full disk: a new leader learns where the log of a full follower ends", "[broker]") {
    SmallDisks bench;
    bench.disk(3).full = true;
    bench.produce(batch_of(1000));  // waits for a segment, so that no further entry fits
    bench.settle();
    REQUIRE(bench.fill() == KafkaError::none);
    LogIndex const end = bench.replica(3).wal().progress().last_index();

    bench.step(1, AdminRequested{1, PartitionId{0}, TransferLeadership{BrokerId{2}}});
    bench.pass(5);

    REQUIRE(bench.replica(2).leads());
    const auto& leader = std::get<raft::Leader>(bench.replica(2).raft().role());
    CHECK(std::prev(leader.peers().end())->progress.next() == end.next());
}

TEST_CASE("full disk: a deleted topic frees its files, although its log waits for space",
          "[broker]") {
    SmallDisks bench;
    bench.disk(3).full = true;
    bench.disk(3).reserve = 1;  // for names
    bench.produce(batch_of(1000));
    bench.settle();
    REQUIRE(bench.replica(3).wal().progress().queued() > 0);

    bench.step(1, AdminRequested{1, PartitionId{0}, DeletePartition{}});
    bench.pass(10);

    CHECK(bench.disk(3).list_with_prefix("p0") == std::vector<std::string>{"p0.deleted"});
}

}  // namespace broker
