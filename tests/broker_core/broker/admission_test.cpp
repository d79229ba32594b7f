// Tests of backpressure: what waits for room, for how long, and what never does.
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::ClusterBench;
using Kind = ClusterBench::Kind;

/// One broker that leads.
struct AdmittingLeader : ClusterBench {
    explicit AdmittingLeader(Tuning const& tuning) : ClusterBench{1, tuning} { elect(1); }
};

}  // namespace

TEST_CASE("admission: it bounds the unanswered bytes, and is released with each answer",
          "[broker]") {
    Tuning tuning = test::immediate_groups();
    Bytes const batch = batch_of(1);
    tuning.broker.admission_bytes = 2 * batch.size();
    AdmittingLeader bench{tuning};

    bench.produce(batch, -1, 1);
    bench.produce(batch, -1, 2);
    CHECK(bench.node().admitted_bytes() == 2 * batch.size());
    CHECK(bench.reads(1));
    bench.produce(batch, -1, 3);
    CHECK_FALSE(bench.reads(1));
    CHECK(bench.node().admitted_bytes() == 2 * batch.size());
    bench.settle();

    for (int i = 0; i < 3; ++i) {
        CHECK(bench.take_produced().offset == i);
    }
    CHECK(bench.reads(1));
    CHECK(bench.node().admitted_bytes() == 0);
    CHECK(bench.probe(Probe::admission_waited) == 1);
    CHECK(bench.probe(Probe::admission_expired) == 0);
}

TEST_CASE("admission: a request for many partitions waits until each has room", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.raft.max_uncommitted_bytes = 1;
    TopicConfig const many{.name = "many", .partitions = 8, .replication_factor = 1};
    ClusterBench bench{1, tuning, {}, 0, false, {many}};
    bench.pass(2_s);
    Bytes const batch = batch_of(1);
    protocol::ProduceRequest wide;
    wide.acks = -1;
    wide.timeout_ms = 30'000;
    wide.topics.add().name = "many";
    for (std::int32_t const index : {7, 2, 5, 0, 2, 3}) {
        wide.topics[0].partitions.push_back({index, batch});
    }

    bench.produce(batch, -1, 1, "many", 2);
    bench.request(1, 2, wide, 7);
    bench.produce(batch, -1, 2, "many", 7);  // takes room that the waiting request had found
    for (auto const& [index, answered] : {std::pair{2U, 1U}, std::pair{7U, 2U}}) {
        CHECK_FALSE(bench.reads(2));
        bench.complete(1, Kind::write);
        bench.complete_sync(1, PartitionId{2 + index});
        CHECK(bench.answers() == answered);
    }

    CHECK(bench.reads(2));
    CHECK(bench.node().admitted_bytes() == 6 * batch.size());
}

TEST_CASE("admission: the machine may allow less than the tuning, and more again later",
          "[broker]") {
    AdmittingLeader bench{test::immediate_groups()};
    bench.step(1, MemoryLimited{1});
    bench.produce(batch_of(1), -1, 1);
    bench.produce(batch_of(1), -1, 2);
    CHECK_FALSE(bench.reads(1));
    CHECK(bench.probe(Probe::memory_waited) == 1);
    CHECK(bench.probe(Probe::admission_waited) == 0);

    bench.step(1, MemoryLimited{});

    CHECK(bench.reads(1));
    bench.settle();
    CHECK(bench.replica().offsets().log_end() == Offset{2});
}

TEST_CASE("admission: a request that times out while waiting is rejected and never appended",
          "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.admission_bytes = 1;
    tuning.broker.request_timeout = 50_ms;
    AdmittingLeader bench{tuning};
    bench.produce(batch_of(1), 0);  // alone it is always let in
    bench.produce(batch_of(1), -1, 2);
    CHECK_FALSE(bench.reads(1));

    bench.advance(50_ms);

    CHECK(bench.reads(1));
    CHECK(bench.probe(Probe::admission_expired) == 1);
    CHECK(bench.take_produced().error == KafkaError::request_timed_out);
    bench.settle();
    CHECK(bench.replica().offsets().log_end() == Offset{1});
}

TEST_CASE("admission: a request waits for space no longer than its own timeout", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.admission_bytes = 1;
    AdmittingLeader bench{tuning};
    bench.produce(batch_of(1), 0);
    bench.produce(batch_of(1), -1, 2, "orders", 0, 40);
    CHECK_FALSE(bench.reads(1));

    bench.advance(40_ms);

    CHECK(bench.reads(1));
    CHECK(bench.take_produced().error == KafkaError::request_timed_out);
    bench.settle();
    CHECK(bench.replica().offsets().log_end() == Offset{1});
}

TEST_CASE("admission: an acks=0 request counts until it is written", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.admission_bytes = 1;
    AdmittingLeader bench{tuning};

    bench.produce(batch_of(1), 0);
    CHECK(bench.node().admitted_bytes() > 0);
    bench.produce(batch_of(1), 0);
    CHECK_FALSE(bench.reads(1));
    CHECK(bench.replica().offsets().log_end() == Offset{1});
    bench.complete(1, Kind::write);
    CHECK(bench.reads(1));
    bench.settle();

    CHECK(bench.replica().offsets().log_end() == Offset{2});
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("admission: it waits for uncommitted bytes and for the queue of the log", "[broker]") {
    Tuning tuning = test::immediate_groups();
    Probe expected = Probe::uncommitted_waited;
    SECTION("uncommitted bytes") {
        tuning.raft.max_uncommitted_bytes = 1;
    }
    SECTION("log queue") {
        tuning.wal.queue_max = 1;
        expected = Probe::log_queue_waited;
    }
    AdmittingLeader bench{tuning};

    bench.produce(batch_of(1), -1, 1);
    bench.produce(batch_of(1), -1, 2);
    CHECK_FALSE(bench.reads(1));
    CHECK(bench.probe(expected) == 1);
    CHECK(bench.replica().offsets().log_end() == Offset{1});
    bench.settle();

    CHECK(bench.take_produced().offset == 0);
    CHECK(bench.take_produced().offset == 1);
    CHECK(bench.reads(1));
}

TEST_CASE("admission: a connection with too many unanswered requests is not read", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.pipelined_max = 2;
    AdmittingLeader bench{tuning};

    bench.produce(batch_of(1), -1, 1);
    CHECK(bench.reads(1));
    bench.produce(batch_of(1), -1, 2);
    CHECK_FALSE(bench.reads(1));
    CHECK(bench.probe(Probe::pipeline_full) == 1);
    bench.settle();

    CHECK(bench.reads(1));
}

TEST_CASE("admission: a stop rejects waiting requests, and reads and rejects new ones",
          "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.admission_bytes = 1;
    AdmittingLeader bench{tuning};
    bench.produce(batch_of(1), -1, 1);
    bench.produce(batch_of(1), -1, 2);

    bench.step(1, StopRequested{});
    CHECK(bench.reads(1));
    bench.settle();

    CHECK(bench.take_produced().error == KafkaError::none);
    CHECK(bench.take_produced().error == KafkaError::not_leader_or_follower);
}

TEST_CASE("admission: a connection with four unanswered fetches is not read", "[broker]") {
    AdmittingLeader bench{test::immediate_groups()};
    for (std::size_t round = 1; round <= 2; ++round) {
        for (int i = 0; i < 4; ++i) {
            CHECK(bench.reads(1));
            bench.fetch(Offset{0}, INT32_MAX);
        }
        CHECK_FALSE(bench.reads(1));

        bench.advance(30_s);  // no fetch waits longer

        CHECK(bench.answers() == 4 * round);
    }
}

TEST_CASE("admission: a client that leaves while it waits is forgotten", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.admission_bytes = 1;
    AdmittingLeader bench{tuning};
    bench.produce(batch_of(1), -1, 1);
    bench.produce(batch_of(1), -1, 2);

    bench.step(1, ConnectionClosed{ConnectionId{1}});
    bench.settle();

    CHECK(bench.answers() == 0);
    CHECK(bench.replica().offsets().log_end() == Offset{1});
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("admission: a request that is rejected anyway does not wait for space", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.admission_bytes = 1;
    tuning.broker.message_max_bytes = 2000;
    AdmittingLeader bench{tuning};
    bench.produce(batch_of(1), 0);  // alone it is always let in
    auto const produce = [&](std::uint64_t connection, std::string_view topic, Bytes const& batch) {
        protocol::ProduceRequest message;
        message.acks = -1;
        message.timeout_ms = 1000;
        protocol::ProduceTopic& target = message.topics.add();
        target.name = topic;
        target.partitions.push_back({0, batch});
        bench.request(1, connection, message, 7);
    };
    produce(1, "orders", batch_of(1));
    CHECK_FALSE(bench.reads(1));

    produce(2, "orders", batch_of(300));
    CHECK(bench.take_produced().error == KafkaError::message_too_large);
    produce(2, "nothing", batch_of(1));
    CHECK(bench.take_produced().error == KafkaError::unknown_topic_or_partition);
    produce(2, "orders", batch_of(1));
    CHECK_FALSE(bench.reads(1));
}

}  // namespace broker
