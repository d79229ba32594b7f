// Tests of what brokers tell each other, and clients, about leaders.
#include "broker_core/broker/leaders.h"

#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::audit;
using test::ClusterBench;
using test::orders;

constexpr ClusterId cluster{9};  // of the bench

/// Partition 0 has replicas on the first two of three brokers.
struct ThreeBrokers : ClusterBench {
    ThreeBrokers() : ClusterBench{3, test::immediate_groups(), {}, 2} {}
};

struct Told {
    std::int32_t controller = 0;
    std::vector<std::string> topics;
    std::int32_t leader = 0;  // of the first topic
    KafkaError error = KafkaError::none;
    std::vector<std::int32_t> voters;
};

Told take_told(ClusterBench& bench, std::uint32_t number) {
    test::Sent const sent = bench.take(number);
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    auto const response = protocol::decode<protocol::MetadataResponse>(frame->body, 4);
    REQUIRE(response.has_value());
    Told told{.controller = response->controller_id};
    for (const protocol::MetadataTopic& topic : response->topics) {
        told.topics.emplace_back(topic.name);
    }
    const protocol::MetadataPartition& partition = response->topics[0].partitions[0];
    told.leader = partition.leader_id;
    told.error = partition.error;
    told.voters.assign(partition.replica_nodes.begin(), partition.replica_nodes.end());
    return told;
}

Told ask(ClusterBench& bench, std::uint32_t number) {
    bench.request(number, 1, protocol::MetadataRequest{}, 4);
    return take_told(bench, number);
}

void tell(ClusterBench& bench, std::uint32_t from, std::uint32_t to, ByteSpan datagram) {
    bench.step(to, DatagramReceived{BrokerId{from}, datagram});
}

}  // namespace

TEST_CASE("leaders: a broker names the leader of a partition that it does not hold", "[broker]") {
    ThreeBrokers bench;
    Told const before = ask(bench, 3);
    CHECK(before.error == KafkaError::leader_not_available);

    bench.elect(1);

    for (std::uint32_t const number : {1U, 2U, 3U}) {
        Told const told = ask(bench, number);
        INFO("asked n" << number);
        CHECK(told.error == KafkaError::none);
        CHECK(told.leader == 1);
        CHECK(told.voters == std::vector<std::int32_t>{1, 2});
    }
}

TEST_CASE("leaders: among many partitions an election announces only its own", "[broker]") {
    TopicConfig const many{.name = "many", .partitions = 100, .replication_factor = 1};
    ClusterBench bench{2, test::immediate_groups(), {}, 1, false, {many}};
    bench.pass(2_s);
    auto const announced = [&] {
        std::size_t count = 0;
        for (const auto& [to, datagram] : bench.in_flight(2)) {
            count += is_notice(datagram, NoticeKind::leader)
                         ? decode_leader_notice(datagram)->size()
                         : 0;
        }
        return count;
    };

    bench.step(2, AdminRequested{1, audit, CreatePartition{}});
    bench.complete_disk(2);
    std::size_t before = 0;
    for (int ticks = 0; ticks < 10'000 && !bench.node(2).replica(audit)->leads(); ++ticks) {
        bench.tick(2);
        before = announced();
        bench.complete_disk(2);
    }
    CHECK(announced() == before + 1);

    bench.pass(10_s);  // longer than a notice counts
    CHECK(bench.node(2).leader_of(orders, bench.now()) == BrokerId{1});
    CHECK(bench.node(1).leader_of(audit, bench.now()) == BrokerId{2});
}

TEST_CASE("leaders: metadata behind a parked fetch is composed when it leaves", "[broker]") {
    ThreeBrokers bench;
    bench.elect(1);
    bench.fetch(Offset{0}, 10'000);
    bench.request(1, 1, protocol::MetadataRequest{}, 4);
    bench.request(1, 1, protocol::MetadataRequest{}, 4);
    REQUIRE(bench.answers() == 0);

    SECTION("a deposed leader no longer names itself") {
        bench.step(1, AdminRequested{1, orders, TransferLeadership{BrokerId{2}}});
        bench.settle();
        CHECK(bench.take_fetched().error == KafkaError::not_leader_or_follower);
        CHECK(take_told(bench, 1).leader != 1);
        CHECK(take_told(bench, 1).leader != 1);
    }
    SECTION("a stop does not wait for it") {
        bench.step(1, StopRequested{});
        CHECK(bench.answers() == 3);
        CHECK(bench.probe(Probe::shutdown_drained) == 1);
    }
    SECTION("it ends with its connection") {
        bench.step(1, ConnectionClosed{ConnectionId{1}});
        CHECK(bench.answers() == 0);
        CHECK(bench.node().metrics().requests_unanswered == 0);
    }
}

TEST_CASE("leaders: a broker whose disk fails sends the errors behind metadata", "[broker]") {
    ThreeBrokers bench;
    bench.elect(1);
    bench.produce(test::batch_of(1));
    bench.request(1, 1, protocol::MetadataRequest{}, 4);
    bench.produce(test::batch_of(1));

    bench.complete(1, ClusterBench::Kind::write, DiskOutcome::io_error);

    CHECK(bench.take_produced().error == KafkaError::kafka_storage_error);
    CHECK(take_told(bench, 1).controller == 1);
    CHECK(bench.take_produced().error == KafkaError::kafka_storage_error);
}

TEST_CASE("leaders: a new leader is known at once, a lost notice is repeated", "[broker]") {
    ThreeBrokers bench;
    bench.elect(1);
    bool const is_lost = GENERATE(false, true);
    bench.cut(is_lost ? 3 : 0);

    bench.step(1, AdminRequested{1, orders, TransferLeadership{BrokerId{2}}});
    bench.settle();
    REQUIRE(bench.replica(2).leads());
    CHECK(ask(bench, 3).leader == (is_lost ? 1 : 2));
    bench.cut(0);
    for (int i = 0; i < 10; ++i) {
        bench.advance(50_ms);
        bench.settle();
    }

    CHECK(ask(bench, 3).leader == 2);
}

TEST_CASE("leaders: a leader that falls silent is forgotten", "[broker]") {
    ThreeBrokers bench;
    bench.elect(1);
    REQUIRE(ask(bench, 3).leader == 1);

    bench.kill(1);
    bench.advance(1_s);

    Told const told = ask(bench, 3);
    CHECK(told.error == KafkaError::leader_not_available);
    CHECK(told.leader == -1);
}

TEST_CASE("leaders: no broker names a controller that may have failed", "[broker]") {
    ThreeBrokers bench;
    bench.elect(1);
    bench.kill(1);

    for (std::uint32_t const number : {2U, 3U}) {
        Told const told = ask(bench, number);
        CHECK(told.leader == 1);  // not known to have failed
        CHECK(told.controller == static_cast<std::int32_t>(number));
    }
}

TEST_CASE("leaders: where every broker is a member, no notice is sent", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    for (int i = 0; i < 20; ++i) {
        bench.advance(50_ms);
        for (std::uint32_t number = 1; number <= 3; ++number) {
            for (const auto& [to, datagram] : bench.in_flight(number)) {
                CHECK_FALSE(is_notice(datagram, NoticeKind::leader));
            }
        }
        bench.settle();
    }
}

TEST_CASE("leaders: a topic that was created elsewhere is listed", "[broker]") {
    ThreeBrokers bench;  // "audit" has replicas on brokers 2 and 3
    CHECK(ask(bench, 1).topics == std::vector<std::string>{"orders"});

    tell(bench, 2, 1,
         encode_leader_notice(cluster, std::vector{LedPartition{audit, Term{1}, {BrokerId{2}}}}));

    CHECK(ask(bench, 1).topics == std::vector<std::string>{"orders", "audit"});
}

TEST_CASE("leaders: of two notices the one of the later term counts", "[broker]") {
    HeardLeaders heard{Duration{9}};
    Time const now{1};
    Time const until{10};
    hear(heard, now, orders, {BrokerId{2}, Term{5}});

    hear(heard, now, orders, {BrokerId{1}, Term{4}});
    REQUIRE(heard.find(orders, now) != nullptr);
    CHECK(heard.find(orders, now)->leader == BrokerId{2});
    CHECK(heard.find(orders, until) == nullptr);
    CHECK(heard.find(audit, now) == nullptr);
    hear(heard, until, orders, {BrokerId{1}, Term{4}});

    CHECK(heard.find(orders, until)->leader == BrokerId{1});  // the other one has expired
}

TEST_CASE("leaders: a notice comes back as it was sent, and no part of it does", "[broker]") {
    std::vector<LedPartition> const led{{orders, Term{3}, {BrokerId{1}, BrokerId{2}}},
                                        {audit, Term{7}, {}}};
    Bytes const datagram = encode_leader_notice(cluster, led);
    REQUIRE(is_notice(datagram, NoticeKind::leader));
    REQUIRE(decode_leader_notice(datagram).has_value());
    CHECK(*decode_leader_notice(datagram) == led);

    ThreeBrokers bench;
    std::size_t const first_bytes = datagram_header_bytes + 1 + 4 + 8 + 1 + 2 * 4;
    for (std::size_t size = 0; size < datagram.size(); ++size) {
        Bytes const cut{datagram.begin(), datagram.begin() + static_cast<std::ptrdiff_t>(size)};
        if (is_notice(cut, NoticeKind::leader)) {
            bool const is_whole = size == datagram_header_bytes + 1 || size == first_bytes;
            CHECK(decode_leader_notice(cut).has_value() == is_whole);
        }
        if (size != first_bytes) {
            tell(bench, 2, 3, cut);
        }
    }
    CHECK(ask(bench, 3).error == KafkaError::leader_not_available);
}

TEST_CASE("leaders: a notice of unknown partitions or another cluster changes nothing",
          "[broker]") {
    ThreeBrokers bench;
    std::vector const unknown{LedPartition{PartitionId{2}, Term{1}, {}},
                              LedPartition{no_partition, Term{1}, {}}};
    std::vector const known{LedPartition{orders, Term{1}, {}}};

    tell(bench, 2, 3, encode_leader_notice(cluster, unknown));
    tell(bench, 2, 3, encode_leader_notice(ClusterId{8}, known));
    // A kind of datagram that a later version may send.
    Bytes later = encode_leader_notice(cluster, known);
    later[datagram_header_bytes] = std::byte{0x80};
    tell(bench, 2, 3, later);

    CHECK(ask(bench, 3).error == KafkaError::leader_not_available);
}

TEST_CASE("leaders: a transfer that is refused or abandoned names its reason", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bool const lags = GENERATE(false, true);
    auto const reason = [&](FactKind kind) {
        const std::vector<Fact>& facts = bench.node().facts();
        auto const at = std::find_if(facts.begin(), facts.end(),
                                     [&](const Fact& fact) { return fact.kind == kind; });
        return std::string{at == facts.end() ? "" : at->reason};
    };
    auto const refusal = [&](std::uint32_t to) {
        bench.step(1, AdminRequested{1, orders, TransferLeadership{BrokerId{to}}});
        return reason(FactKind::admin_refused);
    };

    CHECK(refusal(9).ends_with("not a voter"));
    CHECK(refusal(2).empty());
    CHECK(refusal(3).ends_with("in progress"));
    if (!lags) {
        bench.deliver_from(1);
        bench.deliver_from(2);
    }
    bench.cut(2);
    for (int tick = 0; tick < 100 && bench.replica().raft().leadership().transferring(); ++tick) {
        bench.settle();
        bench.tick(1);
    }
    CHECK(reason(FactKind::transfer_failed)
              .ends_with(lags ? "catch up in time" : "election in time"));
}

TEST_CASE("leaders: a broker that stops during a transfer reports it", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.shutdown_grace = 10_ms;
    ClusterBench bench{3, tuning};
    bench.elect(1);
    bench.cut(1);
    bench.step(1, StopRequested{});
    for (int tick = 0; tick < 100 && !bench.node().over(); ++tick) {
        bench.settle();
        bench.tick(1);
    }

    REQUIRE_FALSE(bench.node().facts().empty());
    CHECK(bench.node().facts().back().kind == FactKind::transfer_failed);
}

}  // namespace broker
