// Tests of producing: when an answer may leave, and what it says.
#include "tests/broker_core/broker/leading_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::ClusterBench;
using test::LeaderOfThree;
using test::SingleLeader;
using Kind = ClusterBench::Kind;

}  // namespace

TEST_CASE("produce: acks=1 is answered when the write completed, before the sync", "[broker]") {
    SingleLeader bench;

    bench.produce(batch_of(2), 1, 7);
    CHECK(bench.answers() == 0);
    bench.complete(1, Kind::write);

    auto const answer = bench.take_produced();
    CHECK(answer.correlation == 7);
    CHECK(answer.error == KafkaError::none);
    CHECK(answer.offset == 0);
    CHECK(bench.disk().count(Kind::sync) == 1);
}

TEST_CASE("produce: acks=all is answered after the commit and the leader's own sync", "[broker]") {
    LeaderOfThree bench;

    bench.produce(batch_of(1), -1);
    bench.deliver_from(1);
    bench.complete_disk(2);
    bench.complete_disk(3);
    bench.deliver_from(2);
    bench.deliver_from(3);
    CHECK(bench.answers() == 0);  // durable on both followers, not here
    bench.complete(1, Kind::write);
    CHECK(bench.answers() == 0);
    bench.complete_sync(1);

    CHECK(bench.take_produced().offset == 0);
}

TEST_CASE("produce: acks=all waits for a quorum however durable the leader is", "[broker]") {
    LeaderOfThree bench;

    bench.produce(batch_of(1), -1);
    bench.complete_disk(1);
    CHECK(bench.answers() == 0);
    bench.deliver_from(1);
    CHECK(bench.answers() == 0);
    bench.complete_disk(2);
    bench.deliver_from(2);

    CHECK(bench.take_produced().error == KafkaError::none);
}

TEST_CASE("produce: acks=0 is appended and never answered", "[broker]") {
    SingleLeader bench;

    bench.produce(batch_of(3), 0);
    bench.settle();

    CHECK(bench.answers() == 0);
    CHECK(bench.replica().high_watermark() == Offset{3});
}

TEST_CASE("produce: an error of acks=0 closes the connection", "[broker]") {
    SingleLeader bench;

    bench.produce(batch_of(3), 0, 0, "nothing");

    CHECK(bench.take().frame.empty());
}

TEST_CASE("produce: each reason for rejecting a batch has its own code", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.message_max_bytes = 2000;
    SingleLeader bench{tuning};
    Bytes wrong_crc = batch_of(1);
    wrong_crc.back() ^= std::byte{1};
    Bytes two = batch_of(1);
    append(two, batch_of(1));
    Bytes cut = batch_of(1);
    cut.pop_back();

    bench.produce(batch_of(1), -1, 0, "nothing");
    CHECK(bench.take_produced().error == KafkaError::unknown_topic_or_partition);
    bench.produce(batch_of(1), -1, 0, "orders", 7);
    CHECK(bench.take_produced().error == KafkaError::unknown_topic_or_partition);
    bench.produce(batch_of(1), 2);
    CHECK(bench.take_produced().error == KafkaError::invalid_required_acks);
    bench.produce(wrong_crc);
    CHECK(bench.take_produced().error == KafkaError::corrupt_message);
    bench.produce(cut);
    CHECK(bench.take_produced().error == KafkaError::corrupt_message);
    bench.produce(two);
    CHECK(bench.take_produced().error == KafkaError::invalid_record);
    bench.produce(batch_of(300));
    CHECK(bench.take_produced().error == KafkaError::message_too_large);

    CHECK(bench.replica().offsets().log_end() == Offset{0});
    CHECK(bench.node().admitted_bytes() == 0);
    CHECK(bench.probe(Probe::produce_refused) == 7);
}

TEST_CASE("produce: a transactional request is refused", "[broker]") {
    SingleLeader bench;
    protocol::ProduceRequest message;
    message.transactional_id = "t";
    Bytes const batch = batch_of(1);
    protocol::ProduceTopic& topic = message.topics.add();
    topic.name = "orders";
    topic.partitions.push_back({0, batch});

    bench.request(1, 1, message, 7);

    CHECK(bench.take_produced().error == KafkaError::invalid_request);
}

TEST_CASE("produce: a topic with an empty name does not exist", "[broker]") {
    SingleLeader bench;
    protocol::ProduceRequest message;
    Bytes const batch = batch_of(1);
    message.timeout_ms = 1000;
    message.topics.add().partitions.push_back({0, batch});

    bench.request(1, 1, message, 7);

    CHECK(bench.take_produced().error == KafkaError::unknown_topic_or_partition);
    CHECK(bench.replica().offsets().log_end() == Offset{0});
}

TEST_CASE("produce: a broker that does not lead reports it", "[broker]") {
    ClusterBench bench{3};
    bench.elect(2);

    bench.produce(batch_of(1));

    CHECK(bench.take_produced().error == KafkaError::not_leader_or_follower);
}

TEST_CASE("produce: a leader that steps down answers with an unknown outcome", "[broker]") {
    LeaderOfThree bench;
    bench.cut(1);
    bench.produce(batch_of(1));
    bench.settle();
    CHECK(bench.answers() == 0);

    bench.advance(1_s);

    CHECK_FALSE(bench.replica().leads());
    CHECK(bench.take_produced().error == KafkaError::not_leader_or_follower);
    CHECK(bench.replica().offsets().log_end() == Offset{1});
}

TEST_CASE("produce: a truncated entry is answered once, with an unknown outcome", "[broker]") {
    LeaderOfThree bench;
    bench.cut(1);
    bench.produce(batch_of(1));
    bench.settle();
    bench.elect(2);
    bench.cut(0);

    bench.advance(100_ms);
    bench.settle();

    CHECK(bench.take_produced().error == KafkaError::not_leader_or_follower);
    CHECK(bench.answers() == 0);
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("produce: one message may end a leadership, replace waiting entries, and commit",
          "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.raft.snapshot_threshold = 1;
    tuning.raft.trailing = 0;
    LeaderOfThree bench{tuning};
    bench.cut(1);
    bench.produce(batch_of(1));
    bench.settle();
    REQUIRE(bench.replica().leads());
    bench.elect(2);
    raft::Message message;
    message.from = BrokerId{2};
    message.from_disk = DiskUuid{2};
    message.to = BrokerId{1};
    message.to_disk = DiskUuid{1};
    message.term = bench.replica(2).raft().term();

    SECTION("an append") {
        message.kind = raft::MessageKind::append;
        message.index = LogIndex{1};
        message.log_term = bench.replica(2).raft().log().term_at(LogIndex{1});
        message.commit = LogIndex{2};
        message.first = LogIndex{2};
        message.count = 1;
    }
    SECTION("a snapshot") {
        Bytes const later = batch_of(1);
        protocol::ProduceRequest request;
        request.acks = -1;
        request.timeout_ms = 30'000;
        request.topics.push_back({"orders", {{0, later}}});
        bench.request(2, 1, request, 7);
        bench.settle();
        LogIndex const end = bench.replica(2).raft().log().last_index();
        bench.step(2, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{-1}}});
        bench.settle();
        const raft::Snapshot& snapshot = bench.replica(2).raft().log().snapshot();
        REQUIRE(snapshot.index >= end);
        message.kind = raft::MessageKind::snapshot;
        message.index = snapshot.index;
        message.log_term = snapshot.term;
        message.total = raft::encode_snapshot(snapshot).size();
        message.count = static_cast<std::uint32_t>(message.total);
    }
    Bytes datagram;
    append_le(datagram, std::uint64_t{9});
    append_le(datagram, std::uint32_t{0});
    raft::encode(datagram, message, bench.replica(2).raft().log());
    bench.step(1, DatagramReceived{BrokerId{2}, datagram});
    bench.settle();

    CHECK_FALSE(bench.replica().leads());
    CHECK(bench.replica().raft().commit() >= LogIndex{2});
    CHECK(bench.take_produced().error == KafkaError::not_leader_or_follower);
    CHECK(bench.answers() == 0);
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("produce: after its timeout a request is answered with 7, and its append continues",
          "[broker]") {
    LeaderOfThree bench;
    bench.produce(batch_of(1), -1, 5, "orders", 0, 40);

    bench.advance(39_ms);
    CHECK(bench.answers() == 0);
    bench.advance(1_ms);
    auto const answer = bench.take_produced();
    bench.settle();

    CHECK(answer.correlation == 5);
    CHECK(answer.error == KafkaError::request_timed_out);
    CHECK(bench.answers() == 0);
    CHECK(bench.replica().high_watermark() == Offset{1});
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("produce: responses are sent in request order, whatever completes first", "[broker]") {
    LeaderOfThree bench;

    bench.produce(batch_of(1), -1, 1);
    bench.produce(batch_of(1), 9, 2);  // refused at once
    bench.produce(batch_of(1), 1, 3);  // done with the write
    bench.fetch(Offset{0}, 0, 4);      // done at once
    bench.complete_disk(1);
    CHECK(bench.answers() == 0);
    bench.settle();

    CHECK(bench.take_produced().correlation == 1);
    CHECK(bench.take_produced().correlation == 2);
    CHECK(bench.take_produced().correlation == 3);
    CHECK(bench.take_fetched().correlation == 4);
}

TEST_CASE("produce: connections do not wait for each other", "[broker]") {
    LeaderOfThree bench;

    bench.produce(batch_of(1), -1, 1);
    bench.request(1, 2, protocol::ApiVersionsRequest{}, 0, 2);

    CHECK(bench.take().connection == ConnectionId{2});
}

TEST_CASE("produce: offsets are contiguous, and a batch is stamped with the term", "[broker]") {
    SingleLeader bench;

    for (std::int32_t count : {3, 1, 2}) {
        bench.produce(batch_of(count));
    }
    bench.settle();

    CHECK(bench.take_produced().offset == 0);
    CHECK(bench.take_produced().offset == 3);
    CHECK(bench.take_produced().offset == 4);
    auto const& entry = bench.replica().raft().log().at(LogIndex{3});
    CHECK(partition::RecordBatchView{entry.payload}.base_offset() == Offset{3});
    CHECK(partition::RecordBatchView{entry.payload}.leader_epoch() == entry.term);
}

TEST_CASE("produce: a response names the log start offset", "[broker]") {
    SingleLeader bench;
    bench.produce(batch_of(3));
    bench.settle();
    CHECK(bench.take_produced().log_start == 0);
    bench.step(1, AdminRequested{1, PartitionId{0}, DeleteRecords{Offset{1}}});
    bench.settle();

    bench.produce(batch_of(1));
    bench.settle();

    CHECK(bench.take_produced().log_start == 1);
}

TEST_CASE("produce: requests with an older message format are refused, each partition",
          "[broker]") {
    SingleLeader bench;
    auto const version = static_cast<std::int16_t>(GENERATE(0, 1, 2));
    Bytes const message_set = batch_of(1);
    protocol::ProduceRequest message;
    message.acks = 1;
    for (std::string_view const name : {"orders", "nothing"}) {
        protocol::ProduceTopic& topic = message.topics.add();
        topic.name = name;
        topic.partitions.push_back({0, message_set});
    }

    bench.request(1, 1, message, version);

    test::Sent const sent = bench.take();
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    auto const response = protocol::decode<protocol::ProduceResponse>(frame->body, version);
    REQUIRE(response.has_value());
    REQUIRE(response->topics.size() == 2);
    for (const protocol::ProduceTopicResponse& topic : response->topics) {
        CHECK(topic.partitions[0].error == KafkaError::unsupported_version);
    }
    CHECK(bench.replica().offsets().log_end() == Offset{0});

    message.acks = 0;
    bench.request(1, 1, message, version);
    CHECK(bench.take().frame.empty());  // closed: the only way to report it
}

TEST_CASE("produce: a batch of which only the length arrived is too large", "[broker]") {
    SingleLeader bench;
    Bytes stand_in(8);
    append_be(stand_in, INT32_MAX);

    bench.produce(stand_in);

    CHECK(bench.take_produced().error == KafkaError::message_too_large);
}

TEST_CASE("produce: after a disconnect the client's bytes are released, and its append stays",
          "[broker]") {
    SingleLeader bench;
    bench.produce(batch_of(1));

    bench.step(1, ConnectionClosed{ConnectionId{1}});
    CHECK(bench.node().admitted_bytes() == 0);
    bench.settle();

    CHECK(bench.answers() == 0);
    CHECK(bench.replica().high_watermark() == Offset{1});
}

TEST_CASE("produce: one request for several partitions is answered once, part by part",
          "[broker]") {
    SingleLeader bench;
    Bytes const batch = batch_of(1);
    protocol::ProduceRequest message;
    protocol::ProduceTopic& orders = message.topics.add();
    orders.name = "orders";
    orders.partitions.push_back({0, batch});
    orders.partitions.push_back({4, batch});
    message.timeout_ms = 1000;

    bench.request(1, 1, message, 7, 3);
    CHECK(bench.answers() == 0);
    bench.settle();

    REQUIRE(bench.answers() == 1);
    test::Sent const sent = bench.take();
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    auto const response = protocol::decode<protocol::ProduceResponse>(frame->body, 7);
    REQUIRE(response.has_value());
    std::vector<KafkaError> errors;
    for (auto const& topic : response->topics) {
        for (auto const& part : topic.partitions) {
            errors.push_back(part.error);
        }
    }
    CHECK(errors ==
          std::vector<KafkaError>{KafkaError::none, KafkaError::unknown_topic_or_partition});
}

TEST_CASE("produce: a disk error stops the broker, and waiting requests get an unknown outcome",
          "[broker]") {
    for (Kind const kind : {Kind::write, Kind::sync}) {
        SingleLeader bench;
        bench.produce(batch_of(1), -1);
        if (kind == Kind::sync) {
            bench.complete(1, Kind::write);
        }

        bench.complete(1, kind, DiskOutcome::io_error);

        CHECK(bench.node().state() == NodeState::failed);
        CHECK(bench.node().over());
        REQUIRE(bench.answers() == 2);
        CHECK(bench.take_produced().error == KafkaError::kafka_storage_error);
        CHECK(bench.take().frame.empty());  // the connection was closed
    }
}

TEST_CASE("produce: a waiting ack is not sent after a disk error", "[broker]") {
    LeaderOfThree bench;
    bench.produce(batch_of(1), -1, 1);  // waits for the others
    bench.complete_disk(1);
    bench.produce(batch_of(1), 1, 2);  // done with the write
    bench.complete(1, Kind::write);

    bench.complete(1, Kind::sync, DiskOutcome::io_error);

    REQUIRE(bench.answers() == 2);
    auto const answer = bench.take_produced();
    CHECK(answer.correlation == 1);
    CHECK(answer.error == KafkaError::kafka_storage_error);
    CHECK(bench.take().frame.empty());  // the connection was closed
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("produce: a request without batches leaves its connection open", "[broker]") {
    SingleLeader bench{test::immediate_groups()};
    bench.produce(batch_of(1));

    bench.request(1, 1, protocol::ProduceRequest{.acks = 0}, 7, 1);
    bench.request(1, 1, protocol::ProduceRequest{.acks = -1}, 7, 2);
    bench.settle();

    REQUIRE(bench.answers() == 2);
    CHECK(bench.take_produced().error == KafkaError::none);
    Bytes empty;
    for (std::int32_t const field : {12, 2, 0, 0}) {  // size, correlation id, topics, throttle time
        append_be(empty, field);
    }
    CHECK(bench.take().frame == empty);
}

}  // namespace broker
