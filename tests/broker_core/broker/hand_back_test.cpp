// Tests of how leaderships return to the preferred replicas.
#include "broker_core/broker/hand_back.h"

#include "tests/broker_core/broker/cluster_bench.h"

#include <map>

namespace broker {
namespace {

using test::ClusterBench;

Tuning returning(Duration after) {
    Tuning tuning = test::immediate_groups();
    tuning.broker.preferred_leader_after = after;
    return tuning;
}

/// How many partitions prefer each broker, if all are on these voters; none: where they were
/// created.
std::map<std::uint32_t, int> preferences(std::uint32_t brokers, std::uint32_t replicas,
                                         const std::vector<BrokerId>& voters, int partitions) {
    Topics const topics{{TopicConfig{.name = "orders",
                                     .partitions = static_cast<std::uint32_t>(partitions),
                                     .replication_factor = replicas}},
                        brokers};
    std::map<std::uint32_t, int> counts;
    for (const PartitionInfo& info : topics.partitions()) {
        const std::vector<BrokerId>& held = voters.empty() ? info.replicas : voters;
        BrokerId const preferred = topics.preferred(info.id, held);
        CHECK(std::binary_search(held.begin(), held.end(), preferred));
        ++counts[preferred.value()];
    }
    return counts;
}

}  // namespace

TEST_CASE("hand back: preferred replicas are spread evenly", "[broker]") {
    using Counts = std::map<std::uint32_t, int>;
    for (std::uint32_t const replicas : {1U, 2U, 3U, 4U, 5U}) {
        CHECK(preferences(5, replicas, {}, 20) == Counts{{1, 4}, {2, 4}, {3, 4}, {4, 4}, {5, 4}});
    }
    CHECK(preferences(4, 2, {BrokerId{1}, BrokerId{3}}, 8) == Counts{{1, 4}, {3, 4}});
    CHECK(preferences(3, 2, {BrokerId{1}, BrokerId{2}}, 12) == Counts{{1, 6}, {2, 6}});
    CHECK(preferences(5, 3, {BrokerId{2}, BrokerId{4}, BrokerId{5}}, 15) ==
          Counts{{2, 5}, {4, 5}, {5, 5}});
}

TEST_CASE("hand back: the leadership returns once the preferred replica was in sync for a while",
          "[broker]") {
    ClusterBench bench{3, returning(2_s)};
    bench.elect(2);
    bench.pass(1_s);

    SECTION("without a break") {
        bench.pass(700_ms);
        CHECK(bench.replica(2).leads());
        bench.pass(600_ms);
        CHECK(bench.replica(1).leads());
        bench.pass(10_s);
        CHECK(bench.replica(1).leads());
        CHECK(bench.probe(Probe::leadership_returned, 2) == 1);
    }
    SECTION("a break begins the time anew") {
        bench.cut(1);
        bench.pass(600_ms);
        bench.cut(0);
        bench.pass(1'800_ms);
        CHECK_FALSE(bench.replica(1).leads());
        bench.pass(1_s);
        CHECK(bench.replica(1).leads());
    }
}

TEST_CASE("hand back: with the knob at 0 a leadership stays", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.preferred_leader_after = Duration{};
    ClusterBench bench{3, tuning};
    bench.elect(2);
    bench.pass(60_s);
    CHECK(bench.replica(2).leads());
}

TEST_CASE("hand back: a broker that stops wants no leadership", "[broker]") {
    ClusterBench bench{3};
    bench.elect(1);
    bench.pass(500_ms);
    // Its disk has not stored the last entry, which keeps it from ending.
    bench.produce(test::batch_of(1));
    bench.deliver_from(1);
    bench.step(3, StopRequested{});
    REQUIRE(bench.node(3).state() == NodeState::final_commit);
    bench.advance(100_ms);
    bench.deliver_from(1);

    for (std::uint32_t const follower : {2U, 3U}) {
        int answers = 0;
        for (const auto& [to, datagram] : bench.in_flight(follower)) {
            raft::Received received;
            if (raft::decode(ByteSpan{datagram}.subspan(datagram_header_bytes), received) &&
                received.message.kind == raft::MessageKind::heartbeat_reply) {
                CHECK(received.message.declines_leadership == (follower == 3));
                ++answers;
            }
        }
        CHECK(answers > 0);
    }
}

TEST_CASE("hand back: a leader that stops leaves the choice of its successor to the stop",
          "[broker]") {
    ClusterBench bench{3, returning(2_s)};
    bench.elect(2);
    bench.pass(1'700_ms);
    Bytes const batch = test::batch_of(1);
    protocol::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 30'000;
    request.topics.push_back({"orders", {{0, batch}}});
    bench.request(2, 1, request, 7);  // its own disk keeps it from ending
    bench.step(2, StopRequested{});

    for (int round = 0; round < 12; ++round) {
        bench.advance(50_ms);
        bench.deliver_from(2);
        for (std::uint32_t const follower : {1U, 3U}) {
            bench.complete_disk(follower);
            bench.deliver_from(follower);
        }
    }

    CHECK(bench.probe(Probe::leadership_returned, 2) == 0);
    CHECK(bench.node(2).state() == NodeState::draining);
}

TEST_CASE("hand back: a leadership that keeps coming back waits longer, up to a limit",
          "[broker]") {
    Tuning tuning;
    tuning.broker.preferred_leader_after = 10_s;
    HandBack back{tuning};
    Time now{};
    std::vector<std::int64_t> waits;
    for (int round = 0; round < 6; ++round) {
        back.begin(now);
        Time const since = now;
        while (!back.is_due(now, true)) {
            now = now + 1_s;
        }
        waits.push_back((now - since).nanoseconds() / 1'000'000'000);
        back.handed_over(now);
        now = now + 2_s;  // and here it is again
    }
    CHECK(waits == std::vector<std::int64_t>{10, 20, 40, 80, 80, 80});

    now = now + 100_s;  // this time it could keep it
    back.begin(now);
    CHECK_FALSE(back.is_due(now, true));
    CHECK(back.is_due(now + 10_s, true));
}

TEST_CASE("hand back: a short wait outgrows the time that a stalled leader stays", "[broker]") {
    Tuning tuning;
    tuning.broker.preferred_leader_after = 100_ms;
    HandBack back{tuning};
    Time now{};
    for (int round = 0; round < 10; ++round) {
        back.handed_over(now);
        now = now + tuning.raft.stall_timeout;
        back.begin(now);
    }

    CHECK_FALSE(back.is_due(now, true));
    CHECK_FALSE(back.is_due(now + tuning.raft.stall_timeout * 4, true));
    CHECK(back.is_due(now + HandBack::longest_wait(tuning), true));
}

}  // namespace broker
