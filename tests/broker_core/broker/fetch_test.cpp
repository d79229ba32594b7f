// Tests of fetching and of the other questions a client may ask.
#include "tests/broker_core/broker/cluster_bench.h"
#include "tests/support/compressed_batch.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::batch_of;
using test::ClusterBench;
using Kind = ClusterBench::Kind;
using Offsets = std::vector<std::int64_t>;

/// One broker that leads. Offsets 0..2 and 3..4 are two batches.
struct FilledLeader : ClusterBench {
    FilledLeader() : ClusterBench{1} {
        elect(1);
        produce(batch_of(3));
        produce(batch_of(2));
        settle();
        take();
        take();
    }
};

template <class Decode>
auto decoded(test::Sent const& sent, std::int16_t version, Decode decode) {
    REQUIRE_FALSE(sent.frame.empty());
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    REQUIRE(frame.has_value());
    auto response = decode(frame->body, version);
    REQUIRE(response.has_value());
    return std::move(*response);
}

void ask_offset(ClusterBench& bench, std::int64_t timestamp, std::string_view name = "orders") {
    protocol::ListOffsetsRequest message;
    protocol::ListOffsetsTopic& topic = message.topics.add();
    topic.name = name;
    topic.partitions.push_back({0, timestamp});
    bench.request(1, 1, message, 2);
}

protocol::ListOffsetsPartitionResponse answered_offset(ClusterBench& bench) {
    test::Sent const sent = bench.take();
    return decoded(sent, 2, protocol::decode<protocol::ListOffsetsResponse>)
        .topics[0]
        .partitions[0];
}

protocol::ListOffsetsPartitionResponse list_offsets(ClusterBench& bench, std::int64_t timestamp,
                                                    std::string_view name = "orders") {
    ask_offset(bench, timestamp, name);
    return answered_offset(bench);
}

ProducerId new_producer(ClusterBench& bench) {
    bench.request(1, 1, protocol::InitProducerIdRequest{}, 1);
    test::Sent const sent = bench.take();
    auto const response = decoded(sent, 1, protocol::decode<protocol::InitProducerIdResponse>);
    CHECK(response.error == KafkaError::none);
    return response.producer_id;
}

}  // namespace

TEST_CASE("fetch: whole batches from the one that holds the offset, up to the watermark",
          "[broker]") {
    FilledLeader bench;

    bench.fetch(Offset{0});
    auto const all = bench.take_fetched();
    bench.fetch(Offset{1});
    auto const inside = bench.take_fetched();
    bench.fetch(Offset{3});
    auto const last = bench.take_fetched();

    CHECK(all.watermark == 5);
    CHECK(all.offsets == Offsets{0, 1, 2, 3, 4});
    CHECK(inside.offsets == Offsets{0, 1, 2, 3, 4});
    CHECK(last.offsets == Offsets{3, 4});
}

TEST_CASE("fetch: nothing at or above the watermark is served", "[broker]") {
    FilledLeader bench;
    bench.produce(batch_of(1));
    bench.complete(1, Kind::write);  // written, not synced: not committed
    REQUIRE(bench.replica().offsets().log_end() == Offset{6});

    bench.request(
        1, 2,
        [] {
            protocol::FetchRequest message;
            protocol::FetchTopic& topic = message.topics.add();
            topic.name = "orders";
            topic.partitions.push_back(
                {.index = 0, .fetch_offset = Offset{0}, .max_bytes = 1 << 20});
            return message;
        }(),
        11);

    auto const fetched = bench.take_fetched();
    CHECK(fetched.watermark == 5);
    CHECK(fetched.offsets == Offsets{0, 1, 2, 3, 4});
}

TEST_CASE("fetch: a limit cuts between batches, and one batch is always served", "[broker]") {
    FilledLeader bench;

    bench.fetch(Offset{0}, 0, 0, -1, 1);

    CHECK(bench.take_fetched().offsets == Offsets{0, 1, 2});
}

TEST_CASE("fetch: at the watermark a poll waits, and new records wake it", "[broker]") {
    FilledLeader bench;

    bench.fetch(Offset{5}, 500, 8);
    CHECK(bench.answers() == 0);
    CHECK(bench.probe(Probe::fetch_parked) == 1);
    bench.produce(batch_of(1), 0);
    bench.complete(1, Kind::write);
    CHECK(bench.answers() == 0);
    bench.complete_sync(1);

    auto const fetched = bench.take_fetched();
    CHECK(fetched.correlation == 8);
    CHECK(fetched.offsets == Offsets{5});
    CHECK(fetched.watermark == 6);
}

TEST_CASE("fetch: a poll that nothing wakes is answered empty after its wait", "[broker]") {
    FilledLeader bench;
    bench.fetch(Offset{5}, 50);

    bench.advance(49_ms);
    CHECK(bench.answers() == 0);
    bench.advance(1_ms);

    auto const fetched = bench.take_fetched();
    CHECK(fetched.error == KafkaError::none);
    CHECK(fetched.offsets.empty());
    CHECK(fetched.watermark == 5);
}

TEST_CASE("fetch: a waiting poll ends with the leadership", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.settle();
    bench.fetch(Offset{0}, 100'000);
    CHECK(bench.answers() == 0);
    bench.cut(1);

    bench.advance(1_s);

    CHECK(bench.take_fetched().error == KafkaError::not_leader_or_follower);
}

TEST_CASE("fetch: before the own-term commit the watermark is unknown", "[broker]") {
    ClusterBench bench{1};
    bench.advance(300_ms);
    while (!bench.replica().leads()) {
        bench.complete(1, bench.disk().pending().front().kind);
    }

    bench.fetch(Offset{0});
    CHECK(bench.take_fetched().error == KafkaError::offset_not_available);
    CHECK(list_offsets(bench, protocol::timestamp_latest).error ==
          KafkaError::leader_not_available);
    bench.settle();
    bench.fetch(Offset{0});

    CHECK(bench.take_fetched().error == KafkaError::none);
}

TEST_CASE("fetch: an offset outside of the log is out of range", "[broker]") {
    FilledLeader bench;

    bench.fetch(Offset{-1});
    CHECK(bench.take_fetched().error == KafkaError::offset_out_of_range);
    bench.fetch(Offset{6});  // beyond the end of the log, and no other broker can lead
    CHECK(bench.take_fetched().error == KafkaError::offset_out_of_range);
}

TEST_CASE("fetch: a leader refuses other epochs than its own, and 0 names none", "[broker]") {
    ClusterBench bench{3};
    bench.elect(2);
    bench.step(2, AdminRequested{1, test::orders, TransferLeadership{BrokerId{1}}});
    bench.settle();
    auto const error_for = [&](std::int32_t epoch) {
        bench.fetch(Offset{0}, 0, 0, epoch);
        bench.settle();
        return bench.take_fetched().error;
    };

    CHECK(error_for(0) == KafkaError::none);
    CHECK(error_for(1) == KafkaError::fenced_leader_epoch);
    CHECK(error_for(2) == KafkaError::none);
    CHECK(error_for(3) == KafkaError::unknown_leader_epoch);
}

TEST_CASE("fetch: only a confirmed leader rejects an offset beyond the log end", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.settle();
    bench.fetch(Offset{8}, 0, 1);
    CHECK(bench.answers() == 0);  // another leader may have committed offset 9

    SECTION("it leads") {
        bench.settle();
        CHECK(bench.take_fetched().error == KafkaError::offset_out_of_range);
    }
    SECTION("it lost leadership without noticing") {
        bench.cut(1);
        bench.advance(1_s);
        CHECK(bench.take_fetched().error == KafkaError::not_leader_or_follower);
    }
}

TEST_CASE("fetch: the limit of the request is shared by its partitions", "[broker]") {
    FilledLeader bench;
    protocol::FetchRequest message;
    message.max_bytes = static_cast<std::int32_t>(batch_of(3).size());
    protocol::FetchTopic& topic = message.topics.add();
    topic.name = "orders";
    for (std::int64_t const from : {1, 4}) {
        topic.partitions.push_back(
            {.index = 0, .fetch_offset = Offset{from}, .max_bytes = 1 << 20});
    }

    bench.request(1, 1, message, 11);

    test::Sent const sent = bench.take();
    auto const response = decoded(sent, 11, protocol::decode<protocol::FetchResponse>);
    CHECK(response.topics[0].partitions[0].records.size() == batch_of(3).size());
    CHECK(response.topics[0].partitions[1].records.empty());
}

TEST_CASE("fetch: a broker that does not lead reports it", "[broker]") {
    ClusterBench bench{3};
    bench.elect(2);

    bench.fetch(Offset{0});

    CHECK(bench.take_fetched().error == KafkaError::not_leader_or_follower);
}

TEST_CASE("list offsets: earliest, latest, and the first record since a timestamp", "[broker]") {
    FilledLeader bench;

    CHECK(list_offsets(bench, protocol::timestamp_earliest).offset == Offset{0});
    CHECK(list_offsets(bench, protocol::timestamp_latest).offset == Offset{5});
    CHECK(list_offsets(bench, 1000).offset == Offset{0});
    CHECK(list_offsets(bench, 1000).timestamp_ms == 1000);
    CHECK(list_offsets(bench, 1001).offset == Offset{-1});
    CHECK(list_offsets(bench, -3).error == KafkaError::unsupported_version);  // MAX_TIMESTAMP
    CHECK(list_offsets(bench, -11).offset == Offset{0});
    CHECK(list_offsets(bench, -1, "nothing").error == KafkaError::unknown_topic_or_partition);
}

TEST_CASE("list offsets: a time is found inside a compressed batch", "[broker]") {
    test::Packing const packing = GENERATE(from_range(test::every_packing));
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = GENERATE(std::uint64_t{1} << 20U, std::uint64_t{0});
    ClusterBench bench{1, tuning};
    bench.elect(1);
    std::vector<partition::Record> const records{
        {.value = as_bytes("one"), .timestamp_ms = 1000},
        {.value = as_bytes("two"), .timestamp_ms = 2000},
        {.value = as_bytes("three"), .timestamp_ms = 3000}};
    Bytes batch;
    partition::encode_batch(batch, {}, records);
    bench.produce(test::compressed_batch(packing, batch));
    bench.settle();
    REQUIRE(bench.take_produced().offset == 0);

    auto const look_up = [&](std::int64_t timestamp_ms) {
        ask_offset(bench, timestamp_ms);
        bench.settle();  // a batch that is no longer in memory comes from the disk
        return answered_offset(bench);
    };

    CHECK(look_up(1500).offset == Offset{1});
    CHECK(look_up(1500).timestamp_ms == 2000);
    CHECK(look_up(3000).offset == Offset{2});
    CHECK(look_up(3001).offset == Offset{-1});
}

TEST_CASE("produce: a batch with no or a wrong maximum timestamp gets the right one", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.retention_time = 10_s;
    ClusterBench bench{1, tuning};
    bench.elect(1);
    bench.pass(20_s);
    std::int64_t const now_ms = bench.now().nanoseconds() / 1'000'000;
    bool const has_times = GENERATE(true, false);
    std::vector<partition::Record> const records{
        {.value = as_bytes("one"), .timestamp_ms = has_times ? now_ms - 15'000 : -1},
        {.value = as_bytes("two"), .timestamp_ms = has_times ? now_ms : -1}};
    Bytes batch;
    partition::encode_batch(batch, {}, records);
    bool const is_compressed = GENERATE(false, true);
    if (is_compressed) {
        batch = test::compressed_batch(*std::begin(test::every_packing), batch);
    }
    std::int64_t const wrong_ms = now_ms + GENERATE(-15'000, 60'000);
    partition::set_max_timestamp(batch, GENERATE(false, true) ? -1 : wrong_ms);
    bench.produce(batch);
    bench.settle();
    REQUIRE(bench.take_produced().offset == 0);
    bench.pass(5_s);

    const Bytes& stored =
        bench.replica().raft().log().at(bench.replica().offsets().index_of(Offset{0})).payload;
    CHECK(partition::validate_produced(stored, stored.size()).has_value());
    CHECK(bench.replica().records().log_start() == Offset{0});
    CHECK(list_offsets(bench, now_ms).offset == Offset{has_times ? 1 : 0});
    bench.pass(10_s);
    CHECK(bench.replica().records().log_start() == Offset{2});
}

TEST_CASE("metadata: brokers, partitions, and the leader if it is known", "[broker]") {
    ClusterBench bench{3};
    auto const ask = [&](std::uint32_t number) {
        bench.request(number, 1, protocol::MetadataRequest{}, 4);
        return bench.take(number);
    };

    test::Sent const early = ask(1);
    auto const before = decoded(early, 4, protocol::decode<protocol::MetadataResponse>);
    bench.elect(2);
    bench.settle();
    test::Sent const late = ask(1);
    auto const after = decoded(late, 4, protocol::decode<protocol::MetadataResponse>);

    REQUIRE(before.topics.size() == 1);
    CHECK(before.topics[0].partitions[0].error == KafkaError::leader_not_available);
    CHECK(after.brokers.size() == 3);
    CHECK(after.topics[0].name == "orders");
    CHECK(after.topics[0].partitions[0].leader_id == 2);
    CHECK(after.topics[0].partitions[0].replica_nodes.size() == 3);
}

TEST_CASE("metadata: an unknown topic gets an error, and only requested topics are listed",
          "[broker]") {
    FilledLeader bench;
    protocol::MetadataRequest message;
    message.topics.emplace();
    message.topics->push_back("nothing");

    bench.request(1, 1, message, 4);

    test::Sent const sent = bench.take();
    auto const response = decoded(sent, 4, protocol::decode<protocol::MetadataResponse>);
    REQUIRE(response.topics.size() == 1);
    CHECK(response.topics[0].error == KafkaError::unknown_topic_or_partition);
}

TEST_CASE("api versions: the whole table, and how to retry after an unknown version", "[broker]") {
    ClusterBench bench{1};

    bench.request(1, 1, protocol::ApiVersionsRequest{}, 0);
    test::Sent const known = bench.take();
    Bytes frame;
    protocol::append_request(frame, protocol::RequestInfo{0, 5, {}},
                             protocol::ApiVersionsRequest{});
    store_be(frame.data() + 6, std::int16_t{99});
    bench.step(1, RequestReceived{ConnectionId{1}, ByteSpan{frame}.subspan(4)});
    test::Sent const unknown = bench.take();

    CHECK(decoded(known, 0, protocol::decode<protocol::ApiVersionsResponse>).api_keys.size() ==
          protocol::offered_apis.size());
    auto const answer = decoded(unknown, 0, protocol::decode<protocol::ApiVersionsResponse>);
    CHECK(answer.error == KafkaError::unsupported_version);
    CHECK(answer.api_keys.size() == 1);
}

TEST_CASE("init producer id: ids differ, also over restarts", "[broker]") {
    FilledLeader bench;
    std::vector<ProducerId> ids;

    for (int life = 0; life < 3; ++life) {
        ids.push_back(new_producer(bench));
        ids.push_back(new_producer(bench));
        bench.kill(1);
        bench.boot(1);
    }

    std::sort(ids.begin(), ids.end());
    CHECK(ids.front() >= ProducerId{0});
    CHECK(std::adjacent_find(ids.begin(), ids.end()) == ids.end());
}

TEST_CASE("init producer id: a broker that starts or stops asks the client to wait", "[broker]") {
    ClusterBench bench{1};
    auto const ask = [&] {
        bench.request(1, 1, protocol::InitProducerIdRequest{}, 1);
        test::Sent const sent = bench.take();
        return decoded(sent, 1, protocol::decode<protocol::InitProducerIdResponse>).error;
    };
    REQUIRE(ask() == KafkaError::none);

    bench.kill(1);
    bench.begin_boot(1);
    REQUIRE_FALSE(bench.node().serving());
    CHECK(ask() == KafkaError::coordinator_load_in_progress);
    bench.complete_disk(1);
    CHECK(ask() == KafkaError::none);
}

TEST_CASE("init producer id: a broker without partitions gives ids, too", "[broker]") {
    ClusterBench bench{2, test::immediate_groups(), {}, 1};
    REQUIRE(bench.node(2).replica(PartitionId{0}) == nullptr);

    bench.request(2, 1, protocol::InitProducerIdRequest{}, 1);

    test::Sent const sent = bench.take(2);
    CHECK(decoded(sent, 1, protocol::decode<protocol::InitProducerIdResponse>).error ==
          KafkaError::none);
}

TEST_CASE("metadata: in version 0 an empty list asks for every topic", "[broker]") {
    ClusterBench bench{1};
    auto const topics = [&](std::int16_t version) {
        protocol::MetadataRequest message;
        message.topics.emplace();
        bench.request(1, 1, message, version);
        test::Sent const sent = bench.take();
        return decoded(sent, version, protocol::decode<protocol::MetadataResponse>).topics.size();
    };

    CHECK(topics(0) == 1);
    CHECK(topics(1) == 0);
}

TEST_CASE("connections: a malformed frame closes its connection and no other", "[broker]") {
    FilledLeader bench;
    bench.fetch(Offset{5}, 500);  // parked on connection 1
    Bytes const garbage(9, std::byte{0xff});
    Bytes unknown_api;
    protocol::append_request(unknown_api, protocol::RequestInfo{0, 5, {}},
                             protocol::ApiVersionsRequest{});
    store_be(unknown_api.data() + 4, std::int16_t{77});

    bench.step(1, RequestReceived{ConnectionId{2}, garbage});
    bench.step(1, RequestReceived{ConnectionId{3}, ByteSpan{unknown_api}.subspan(4)});
    bench.request(1, 4, protocol::ApiVersionsRequest{}, 0);

    for (std::uint64_t connection : {2U, 3U}) {
        test::Sent const sent = bench.take();
        CHECK(sent.connection == ConnectionId{connection});
        CHECK(sent.frame.empty());
    }
    CHECK(bench.take().connection == ConnectionId{4});
    CHECK(bench.answers() == 0);
    bench.advance(500_ms);
    CHECK(bench.take().connection == ConnectionId{1});
}

TEST_CASE("connections: a body cut short closes the connection, and its earlier requests with it",
          "[broker]") {
    FilledLeader bench;
    bench.produce(batch_of(1), -1, 1);
    Bytes frame;
    protocol::append_request(frame, protocol::RequestInfo{11, 5, {}}, protocol::FetchRequest{});

    bench.step(1, RequestReceived{ConnectionId{1}, ByteSpan{frame}.subspan(4, frame.size() - 6)});

    CHECK(bench.take().frame.empty());
    bench.settle();
    CHECK(bench.answers() == 0);
    CHECK(bench.node().admitted_bytes() == 0);
}

TEST_CASE("offsets: version 4 names the epoch of an offset, and fences other epochs", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.produce(test::batch_of(2));
    bench.settle();
    REQUIRE(bench.take_produced().offset == 0);
    bench.step(1, AdminRequested{1, PartitionId{0}, TransferLeadership{BrokerId{2}}});
    bench.settle();
    REQUIRE(bench.replica(2).raft().term() == Term{2});
    auto const ask = [&](std::int64_t timestamp, std::int32_t epoch = -1) {
        protocol::ListOffsetsRequest message;
        protocol::ListOffsetsTopic& topic = message.topics.add();
        topic.name = "orders";
        topic.partitions.push_back({0, timestamp, epoch});
        bench.request(2, 1, message, 4);
        bench.settle();
        test::Sent const sent = bench.take(2);
        return decoded(sent, 4, protocol::decode<protocol::ListOffsetsResponse>)
            .topics[0]
            .partitions[0];
    };

    CHECK(ask(protocol::timestamp_earliest).leader_epoch == 1);
    CHECK(ask(protocol::timestamp_latest, 2).leader_epoch == 2);
    CHECK(ask(INT64_MAX).leader_epoch == -1);
    CHECK(ask(protocol::timestamp_latest, 1).error == KafkaError::fenced_leader_epoch);
    CHECK(ask(protocol::timestamp_latest, 3).error == KafkaError::unknown_leader_epoch);
}

}  // namespace broker
