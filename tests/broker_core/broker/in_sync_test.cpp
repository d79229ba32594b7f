// Tests of the in-sync replicas that brokers tell clients.
#include "broker_core/broker/in_sync.h"

#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using test::ClusterBench;
using Ids = std::vector<std::int32_t>;

constexpr PartitionId first_partition{0};
constexpr ClusterId cluster_of_bench{9};  // of the bench

/// The in-sync replicas of orders/0, as this broker tells them.
Ids in_sync(ClusterBench& bench, std::uint32_t number) {
    while (bench.answers(number) > 0) {
        (void)bench.take(number);
    }
    bench.request(number, 1, protocol::MetadataRequest{}, 4);
    test::Sent const sent = bench.take(number);
    auto const frame = protocol::decode_response_frame(ByteSpan{sent.frame}.subspan(4));
    auto const response = protocol::decode<protocol::MetadataResponse>(frame->body, 4);
    REQUIRE(response.has_value());
    const protocol::MetadataPartition& partition = response->topics[0].partitions[0];
    return {partition.isr_nodes.begin(), partition.isr_nodes.end()};
}

std::size_t sync_notices(ClusterBench& bench) {
    std::size_t count = 0;
    for (std::uint32_t number = 1; number <= 3; ++number) {
        for (const auto& [to, datagram] : bench.in_flight(number)) {
            count += is_notice(datagram, NoticeKind::sync) ? 1U : 0U;
        }
    }
    return count;
}

}  // namespace

TEST_CASE("in sync: a broker vouches for no follower after a slow boot", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.kill(2);
    auto const recover_slowly = [&](const wal::RecoveryReport&) {
        bench.complete_disk(2);
        bench.pause(10_s);
        return Result<void>{};
    };
    REQUIRE(bench.launch(2).boot_each(recover_slowly).has_value());
    REQUIRE(bench.node(2).serving());

    bench.produce(test::batch_of(1));
    bench.deliver_from(1);

    CHECK(in_sync(bench, 2) == Ids{1});
}

TEST_CASE("in sync: every broker names a stopped voter until it has caught up", "[broker]") {
    std::uint32_t const replicas = GENERATE(0U, 2U);  // n3 is a member, or only hears notices
    ClusterBench bench{3, test::immediate_groups(), {}, replicas};
    bench.elect(1);
    bench.pass(1_s);
    Ids const all = replicas == 2 ? Ids{1, 2} : Ids{1, 2, 3};
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        CHECK(in_sync(bench, number) == all);
    }

    bench.kill(2);
    bench.pass(500_ms);
    if (replicas == 0) {
        CHECK(in_sync(bench, 1) == Ids{1, 3});
        CHECK(in_sync(bench, 3) == Ids{1, 3});
        bench.produce(test::batch_of(1));
        bench.settle();
    } else {
        bench.pass(1_s);  // no majority is left, so no leader
        CHECK(in_sync(bench, 3).empty());
    }

    bench.boot(2);
    CHECK(in_sync(bench, 2).size() < 2);
    bench.pass(2_s);
    for (std::uint32_t const number : {1U, 2U, 3U}) {
        CHECK(in_sync(bench, number) == all);
    }
}

TEST_CASE("in sync: a voter that answers without the recent log does not count", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.pass(1_s);
    // Its disk completes nothing, so it confirms no entry, but it answers heartbeats.
    bench.produce(test::batch_of(1));
    for (int i = 0; i < 50; ++i) {
        bench.advance(20_ms);
        for (int round = 0; round < 4; ++round) {
            bench.deliver_from(1);
            bench.complete_disk(1);
            bench.complete_disk(2);
            bench.deliver_from(2);
            bench.deliver_from(3);
        }
    }
    CHECK(in_sync(bench, 1) == Ids{1, 2});
    CHECK(in_sync(bench, 2) == Ids{1, 2});
    CHECK(in_sync(bench, 3) == Ids{1, 2});

    bench.pass(500_ms);
    CHECK(in_sync(bench, 1) == Ids{1, 2, 3});
    CHECK(in_sync(bench, 2) == Ids{1, 2, 3});
}

TEST_CASE("in sync: a healthy cluster sends no notice, and no election changes the list",
          "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.pass(1_s);
    for (std::uint32_t const to : {2U, 3U, 1U}) {
        std::uint32_t const from = to == 2 ? 1 : to == 3 ? 2 : 3;
        bench.step(from, AdminRequested{1, first_partition, TransferLeadership{BrokerId{to}}});
        // Step by step: the new leader has heard from no voter at first.
        for (int i = 0; i < 40; ++i) {
            CHECK(sync_notices(bench) == 0);
            for (std::uint32_t number = 1; number <= 3; ++number) {
                if (bench.replica(number).leads()) {
                    CHECK(in_sync(bench, number) == Ids{1, 2, 3});
                }
                bench.complete_disk(number);
                bench.deliver_from(number);
            }
            bench.advance(10_ms);
        }
        REQUIRE(bench.replica(to).leads());
    }
}

TEST_CASE("in sync: a new leader does not vouch for the one that fell silent", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.pass(1_s);
    bench.kill(1);
    bench.elect(2);

    CHECK(in_sync(bench, 2) == Ids{2, 3});
    CHECK(in_sync(bench, 3) == Ids{2, 3});
}

TEST_CASE("in sync: a new leader believes the former one about those it has not heard",
          "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.pass(1_s);
    bench.kill(3);
    bench.pass(500_ms);
    REQUIRE(in_sync(bench, 2) == Ids{1, 2});

    bench.step(1, AdminRequested{1, first_partition, TransferLeadership{BrokerId{2}}});
    for (int i = 0; i < 100 && !bench.replica(2).leads(); ++i) {
        bench.complete_disk(1);
        bench.deliver_from(1);
        bench.complete_disk(2);
        bench.deliver_from(2);
    }
    REQUIRE(bench.replica(2).leads());

    CHECK(in_sync(bench, 2) == Ids{1, 2});
}

TEST_CASE("in sync: without a leader a broker vouches for itself only", "[broker]") {
    ClusterBench bench{3, test::immediate_groups(), {}, 2};
    CHECK(in_sync(bench, 1) == Ids{1});
    CHECK(in_sync(bench, 2) == Ids{2});
    CHECK(in_sync(bench, 3).empty());
}

TEST_CASE("in sync: a lost notice is repeated", "[broker]") {
    ClusterBench bench{4};
    bench.elect(1);
    bench.pass(1_s);
    bench.kill(2);
    for (int i = 0; i < 100 && sync_notices(bench) == 0; ++i) {
        bench.advance(10_ms);
        if (sync_notices(bench) == 0) {
            bench.settle();
        }
    }
    bench.cut(3);
    bench.settle();
    bench.cut(0);
    REQUIRE(in_sync(bench, 3) == Ids{1, 2, 3, 4});

    bench.pass(400_ms);

    CHECK(in_sync(bench, 3) == Ids{1, 3, 4});
}

TEST_CASE("in sync: of two notices the later one counts, in whatever order they come", "[broker]") {
    HeardOutOfSync heard{Duration{9}};
    Time const now{1};
    Time const until{10};
    hear(heard, now, OutOfSync{first_partition, Term{2}, 7, {BrokerId{3}}});
    hear(heard, now, OutOfSync{first_partition, Term{2}, 6, {}});
    hear(heard, now, OutOfSync{first_partition, Term{1}, 9, {}});

    REQUIRE(heard.find(first_partition, now) != nullptr);
    CHECK(heard.find(first_partition, now)->voters == std::vector{BrokerId{3}});
    CHECK(heard.find(first_partition, until) == nullptr);
    CHECK(heard.find(PartitionId{1}, now) == nullptr);

    hear(heard, now, OutOfSync{first_partition, Term{3}, 1, {}});
    CHECK(heard.find(first_partition, now)->voters.empty());

    hear(heard, until, OutOfSync{first_partition, Term{3}, 0, {}});
    CHECK(heard.find(first_partition, until) == nullptr);
    hear(heard, until, OutOfSync{first_partition, Term{2}, 1, {}});  // a forced leader
    CHECK(heard.find(first_partition, until) != nullptr);
}

TEST_CASE("in sync: a notice comes back as it was sent, and a cut one changes nothing",
          "[broker]") {
    std::vector<OutOfSync> const sent{{first_partition, Term{3}, 4, {BrokerId{1}, BrokerId{2}}},
                                      {PartitionId{1}, Term{7}, 9, {}},
                                      {PartitionId{77}, Term{7}, 9, {}}};
    Bytes const datagram = encode_sync_notice(cluster_of_bench, sent);
    REQUIRE(is_notice(datagram, NoticeKind::sync));
    REQUIRE(decode_sync_notice(datagram).has_value());
    CHECK(*decode_sync_notice(datagram) == sent);

    ClusterBench bench{3};
    bench.elect(1);
    bench.pass(1_s);
    bench.step(2, DatagramReceived{BrokerId{1}, datagram});  // of a term that is over, or to come
    for (std::size_t size = datagram_header_bytes + 2; size < datagram_header_bytes + 20; ++size) {
        Bytes const cut{datagram.begin(), datagram.begin() + static_cast<std::ptrdiff_t>(size)};
        CHECK_FALSE(decode_sync_notice(cut).has_value());
        bench.step(2, DatagramReceived{BrokerId{1}, cut});
    }
    CHECK(in_sync(bench, 2) == Ids{1, 2, 3});
}

}  // namespace broker
