// Tests of fetches that find their records in the log's files and not in memory.
#include "tests/broker_core/broker/cluster_bench.h"

#include <map>

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::ClusterBench;
using Kind = ClusterBench::Kind;
using Offsets = std::vector<std::int64_t>;

Tuning with_buffer(std::uint64_t bytes) {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = bytes;
    return tuning;
}

/// One broker that leads. Offsets 0..2, 3..4, 5 and 6..9 are batches.
struct Leader : ClusterBench {
    explicit Leader(std::uint64_t buffer, std::uint32_t brokers = 1)
        : ClusterBench{brokers, with_buffer(buffer)} {
        elect(1);
        settle();
        for (std::int32_t const records : {3, 2, 1, 4}) {
            produce(batch_of(records));
            settle();
            take();
        }
    }
    void restart_with_another_segment() {
        kill(1);
        tuning().wal.segment_bytes = 4096;  // else the last segment is small, and is replaced
        boot(1);
        elect(1);
        settle();
    }
};

void ask_time(ClusterBench& bench, std::int64_t timestamp_ms) {
    protocol::ListOffsetsRequest message;
    protocol::ListOffsetsTopic& topic = message.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({0, timestamp_ms});
    bench.request(1, 1, message, 2);
}

protocol::ListOffsetsPartitionResponse take_time(ClusterBench& bench) {
    test::Sent const sent = bench.take();
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    return protocol::decode<protocol::ListOffsetsResponse>(frame->body, 2)->topics[0].partitions[0];
}

}  // namespace

TEST_CASE("fetch from disk: memory and files answer byte for byte the same", "[broker]") {
    Leader warm{1 << 20};
    Leader cold{0};
    std::int32_t const max_bytes = GENERATE(1, 150, 1 << 20);
    for (std::int64_t from = 0; from <= 10; ++from) {
        INFO("from " << from << " max bytes " << max_bytes);
        warm.fetch(Offset{from}, 0, 7, -1, max_bytes);
        cold.fetch(Offset{from}, 0, 7, -1, max_bytes);
        CHECK(cold.answers() == (from == 10 ? 1 : 0));
        cold.complete_disk(1);

        Bytes const from_memory = warm.take().frame;
        CHECK(cold.take().frame == from_memory);
    }
    CHECK(warm.probe(Probe::log_read_started) == 0);
    CHECK(cold.probe(Probe::fetch_from_disk) == 10);
}

TEST_CASE("fetch from disk: only records older than the buffer", "[broker]") {
    Leader bench{batch_of(4).size() + BrokerTuning{}.hot_entry_bytes};

    bench.fetch(Offset{6});
    CHECK(bench.take_fetched().offsets == Offsets{6, 7, 8, 9});
    bench.fetch(Offset{5});
    CHECK(bench.answers() == 0);
    bench.complete(1, Kind::read);

    CHECK(bench.take_fetched().offsets == Offsets{5, 6, 7, 8, 9});
}

TEST_CASE("fetch from disk: after a restart the records are found again", "[broker]") {
    Leader bench{0};
    bench.restart_with_another_segment();

    Offsets found;
    while (found.size() < 10) {  // one answer never reaches over the end of a segment
        bench.fetch(Offset{static_cast<std::int64_t>(found.size())});
        bench.complete_disk(1);
        Offsets const some = bench.take_fetched().offsets;
        REQUIRE_FALSE(some.empty());
        found.insert(found.end(), some.begin(), some.end());
    }

    CHECK(found == Offsets{0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
}

TEST_CASE("fetch from disk: no poll waits for more at the end of a segment", "[broker]") {
    Leader bench{0};
    bench.restart_with_another_segment();
    bench.produce(batch_of(1));
    bench.settle();
    bench.take();
    protocol::FetchRequest message;
    message.max_wait_ms = 10'000;
    message.min_bytes = 1 << 20;
    protocol::FetchTopic& topic = message.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({.index = 0, .fetch_offset = Offset{0}, .max_bytes = 1 << 20});

    bench.request(1, 1, message, 11);
    bench.complete_disk(1);

    CHECK_FALSE(bench.take_fetched().offsets.empty());
}

TEST_CASE("fetch from disk: a read from an earlier term does not serve truncated records",
          "[broker]") {
    Tuning tuning = with_buffer(0);
    tuning.wal.durability = Durability::write_cache;
    ClusterBench bench{3, tuning};
    bench.elect(1);
    bench.settle();
    std::map<std::string, Bytes> images[2];
    for (std::uint32_t const follower : {2U, 3U}) {
        for (std::string const& name : bench.disk(follower).list()) {
            images[follower - 2][name] = bench.disk(follower).content(name);
        }
    }
    // Completes everything except reads of node 1.
    auto const move = [&] {
        for (int round = 0; round < 12; ++round) {
            for (std::uint32_t const number : {1U, 2U, 3U}) {
                for (Kind const kind : {Kind::create, Kind::write, Kind::allocate, Kind::sync,
                                        Kind::rename, Kind::remove, Kind::sync_dir}) {
                    while (bench.disk(number).count(kind) > 0) {
                        bench.complete(number, kind);
                    }
                }
                while (number != 1 && bench.disk(number).count(Kind::read) > 0) {
                    bench.complete(number, Kind::read);  // for a follower
                }
                bench.deliver_from(number);
            }
        }
    };
    auto const lead = [&](std::uint32_t number) {
        for (int round = 0; round < 10 && !bench.replica(number).leads(); ++round) {
            bench.tick(number);
            move();
        }
        REQUIRE(bench.replica(number).leads());
    };

    // Offset 0 is committed, and node 1 is reading it from disk, when the others lose it in a power
    // loss.
    bench.produce(batch_of(1));
    bench.settle();
    REQUIRE(bench.take_produced().offset == 0);
    bench.fetch(Offset{0});
    REQUIRE(bench.disk().count(Kind::read) == 1);
    for (std::uint32_t const follower : {2U, 3U}) {
        bench.kill(follower);
        for (auto const& [name, bytes] : images[follower - 2]) {
            bench.disk(follower).content(name) = bytes;
        }
        bench.boot(follower);
    }
    bench.cut(1);
    lead(2);
    bench.cut(0);
    while (bench.replica(1).raft().log().last_term() < bench.replica(2).raft().term()) {
        bench.tick(2);
        move();
    }
    lead(1);
    while (bench.disk().count(Kind::read) > 0) {
        bench.complete(1, Kind::read);
    }

    CHECK(bench.take_fetched().error == KafkaError::not_leader_or_follower);
    CHECK(bench.answers() == 0);
    // The no-op of node 2 has that offset now.
    bench.fetch(Offset{0});
    bench.complete_disk(1);
    auto const fetched = bench.take_fetched();
    CHECK(fetched.error == KafkaError::none);
    CHECK(fetched.offsets.empty());
}

TEST_CASE("fetch from disk: a leader that steps down answers without its disk", "[broker]") {
    Leader bench{0, 3};
    bench.fetch(Offset{0});
    REQUIRE(bench.answers() == 0);

    bench.cut(1);
    bench.advance(1_s);

    REQUIRE_FALSE(bench.replica().leads());
    CHECK(bench.take_fetched().error == KafkaError::not_leader_or_follower);
    bench.complete(1, Kind::read);
    CHECK(bench.answers() == 0);
}

TEST_CASE("fetch from disk: a look-up by time ends when the leader steps down", "[broker]") {
    Leader bench{0, 3};
    ask_time(bench, 1000);
    bench.deliver_from(1);  // the leadership proof
    bench.deliver_from(2);
    REQUIRE(bench.disk().count(Kind::read) == 1);
    REQUIRE(bench.answers() == 0);

    bench.cut(1);
    bench.advance(1_s);

    CHECK(take_time(bench).error == KafkaError::not_leader_or_follower);
}

TEST_CASE("fetch from disk: a wait for the disk has no deadline", "[broker]") {
    Leader bench{0};
    bench.fetch(Offset{0}, 10);

    bench.advance(5_s);
    CHECK(bench.answers() == 0);
    bench.complete(1, Kind::read);

    CHECK(bench.take_fetched().offsets.size() == 10);
}

TEST_CASE("fetch from disk: a time is looked up in the one batch that has it", "[broker]") {
    Leader bench{0};

    ask_time(bench, 1001);  // later than every batch, as their headers show
    CHECK(take_time(bench).offset == Offset{-1});
    ask_time(bench, 1000);
    CHECK(bench.answers() == 0);
    CHECK(bench.disk().count(Kind::read) == 1);
    bench.complete(1, Kind::read);

    protocol::ListOffsetsPartitionResponse const found = take_time(bench);
    CHECK(found.offset == Offset{0});
    CHECK(found.timestamp_ms == 1000);
    CHECK(bench.disk().count(Kind::read) == 0);
}

TEST_CASE("fetch from disk: the look-ups of one request open at most 64 MiB", "[broker]") {
    Leader bench{0};
    Bytes const value(512 << 10);
    std::vector<partition::Record> const records{{.value = value, .timestamp_ms = 2000},
                                                 {.value = as_bytes("v"), .timestamp_ms = 2005}};
    Bytes batch;
    partition::encode_batch(batch, {}, records);
    bench.produce(batch);
    bench.settle();
    bench.take();
    protocol::ListOffsetsRequest message;
    protocol::ListOffsetsTopic& topic = message.topics.add();
    topic.name = "orders";
    for (int i = 0; i < 129; ++i) {
        topic.partitions.push_back({0, 2003});
    }

    bench.request(1, 1, message, 2);
    bench.complete_disk(1);

    test::Sent const sent = bench.take();
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    auto const response = protocol::decode<protocol::ListOffsetsResponse>(frame->body, 2);
    CHECK(response->topics[0].partitions[127].offset == Offset{11});
    CHECK(response->topics[0].partitions[128].offset == Offset{10});  // the batch's first record
}

TEST_CASE("fetch from disk: a result without a waiting client is dropped", "[broker]") {
    Leader bench{0};
    bench.fetch(Offset{0});
    bench.step(1, ConnectionClosed{ConnectionId{1}});

    bench.complete(1, Kind::read);

    CHECK(bench.answers() == 0);
    CHECK(bench.node().state() == NodeState::running);
}

TEST_CASE("fetch from disk: one request may name a partition more than once", "[broker]") {
    Leader bench{0};
    protocol::FetchRequest message;
    protocol::FetchTopic& topic = message.topics.add();
    topic.name = "orders";
    for (std::int64_t const from : {1, 7, 1}) {
        topic.partitions.push_back(
            {.index = 0, .fetch_offset = Offset{from}, .max_bytes = 1 << 20});
    }

    bench.request(1, 1, message, 11);
    bench.complete_disk(1);

    CHECK(bench.probe(Probe::log_read_started) == 2);  // two of them ask for the same
    CHECK(bench.answers() == 1);
}

TEST_CASE("fetch from disk: nothing is read for partitions behind a full response", "[broker]") {
    Leader bench{0};
    protocol::FetchRequest message;
    message.max_bytes = static_cast<std::int32_t>(batch_of(3).size()) + 10;
    protocol::FetchTopic& topic = message.topics.add();
    topic.name = "orders";
    for (std::int64_t const from : {0, 3, 5, 6}) {
        topic.partitions.push_back(
            {.index = 0, .fetch_offset = Offset{from}, .max_bytes = 1 << 20});
    }

    bench.request(1, 1, message, 11);
    bench.complete_disk(1);

    CHECK(bench.probe(Probe::log_read_started) == 1);
    CHECK(bench.answers() == 1);
}

TEST_CASE("fetch from disk: a broker that cannot read back its log stops and serves nothing",
          "[broker]") {
    Leader bench{0};
    bench.fetch(Offset{0});

    while (!bench.node().over()) {
        bench.complete(1, Kind::read, DiskOutcome::io_error);
    }

    CHECK(bench.node().state() == NodeState::failed);
    CHECK(bench.take().frame.empty());  // the connection was closed
    CHECK(bench.answers() == 0);
}

}  // namespace broker
