// Tests of brokers whose disk was lost: on a new one they vote again.
#include "broker_core/broker/notice.h"
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::ClusterBench;

constexpr Member new_third{BrokerId{3}, DiskUuid{30}};

/// Three voters with a leader and one record.
struct WithRecord : ClusterBench {
    explicit WithRecord(Tuning const& tuning = test::immediate_groups()) : ClusterBench{3, tuning} {
        elect(1);
        produce(test::batch_of(1));
        settle();
        REQUIRE(take_produced().error == KafkaError::none);
    }

    [[nodiscard]] std::vector<Member> voters(std::uint32_t number = 1) {
        return replica(number).raft().configuration().voters;
    }
    [[nodiscard]] std::vector<Member> learners() {
        return replica(1).raft().configuration().learners;
    }
};

std::vector<Member> formed(std::uint64_t third_disk = 3) {
    return {{BrokerId{1}, DiskUuid{1}},
            {BrokerId{2}, DiskUuid{2}},
            {BrokerId{3}, DiskUuid{third_disk}}};
}

}  // namespace

TEST_CASE("new disk: the broker learns the log, votes, and its vote counts", "[broker]") {
    WithRecord bench;

    bench.replace_disk(3, new_third.disk);
    bench.pass(2_s);

    CHECK(bench.voters() == formed(30));
    CHECK(bench.learners().empty());
    CHECK_FALSE(bench.replica(1).raft().configuration().joint());
    CHECK(bench.probe(Probe::voter_learns_first) == 1);
    CHECK(bench.replica(3).raft().log().last_index() == bench.replica(1).raft().log().last_index());
    bench.kill(2);
    bench.produce(test::batch_of(1));
    bench.settle();
    CHECK(bench.take_produced().error == KafkaError::none);
}

TEST_CASE("new disk: the broker repeats its notice until a leader hears it", "[broker]") {
    WithRecord bench;
    bench.replace_disk(3, new_third.disk);
    bench.cut(3);
    bench.pass(2_s);
    REQUIRE(bench.voters() == formed());
    bench.cut(0);

    bench.pass(2_s);

    CHECK(bench.voters() == formed(30));
}

TEST_CASE("new disk: another leader completes what the first one began", "[broker]") {
    WithRecord bench;
    bench.replace_disk(3, new_third.disk);
    bench.cut(3);
    bench.pass(2_s);
    // The leader hears of the new disk, and loses its leadership before that knows the log.
    bench.step(1,
               DatagramReceived{BrokerId{3}, encode_disk_notice(ClusterId{9}, {new_third.disk})});
    REQUIRE(bench.learners() == std::vector{new_third});
    bench.settle();
    bench.step(1, AdminRequested{1, PartitionId{0}, TransferLeadership{BrokerId{2}}});
    bench.settle();
    REQUIRE(bench.replica(2).leads());
    bench.cut(0);

    bench.pass(3_s);

    CHECK(bench.voters(2) == formed(30));
    CHECK(bench.voters(3) == formed(30));
}

TEST_CASE("new disk: a disk that still answers is not replaced", "[broker]") {
    WithRecord bench;
    Bytes const notice = encode_disk_notice(ClusterId{9}, {new_third.disk});
    Bytes const foreign = encode_disk_notice(ClusterId{8}, {new_third.disk});

    bench.step(1, DatagramReceived{BrokerId{3}, notice});
    CHECK(bench.learners().empty());
    bench.kill(3);
    bench.pass(2_s);
    bench.step(1, DatagramReceived{BrokerId{3}, foreign});
    bench.step(1, DatagramReceived{BrokerId{3}, ByteSpan{notice}.first(notice.size() - 1)});
    CHECK(bench.learners().empty());
    bench.step(1, DatagramReceived{BrokerId{4}, notice});  // no member, with whatever disk
    CHECK(bench.learners().empty());

    bench.step(1, DatagramReceived{BrokerId{3}, notice});
    CHECK(bench.learners() == std::vector{new_third});
    CHECK(bench.voters() == formed());  // until it holds the log
}

TEST_CASE("new disk: it is a founding member of fresh partitions only", "[broker]") {
    PartitionId const old{0};
    PartitionId const fresh{2};
    ClusterBench bench{3, test::immediate_groups(), {}, 0, false, {TopicConfig{"later", 1, 3}}};
    bench.replace_disk(2, DiskUuid{20}, fresh);
    bench.replace_disk(3, new_third.disk, fresh);

    bench.pass(3_s);

    CHECK(bench.node().leader_of(old, bench.now()) == BrokerId{});
    REQUIRE(bench.node().leader_of(fresh, bench.now()) != BrokerId{});
    CHECK(bench.node().replica(fresh)->raft().configuration().members() == formed());

    // Its next disk has forgotten that partition, too.
    bench.replace_disk(3, DiskUuid{31});
    bench.pass(3_s);
    CHECK(bench.node().replica(fresh)->raft().configuration().members() == formed(31));
}

TEST_CASE("new disk: a learner that turns out to be a founding member is dropped", "[broker]") {
    WithRecord bench;
    bench.kill(3);
    bench.pass(2_s);
    bench.step(1,
               DatagramReceived{BrokerId{3}, encode_disk_notice(ClusterId{9}, {new_third.disk})});
    bench.pass(2_s);  // a new member counts as heard until a quorum check has missed it
    REQUIRE(bench.learners() == std::vector{new_third});

    bench.step(
        1, DatagramReceived{BrokerId{3},
                            encode_disk_notice(ClusterId{9}, {new_third.disk, PartitionId{0}})});
    bench.settle();

    CHECK(bench.learners().empty());
    CHECK(bench.voters() == formed());
}

TEST_CASE("new disk: a member that joined later comes back, too", "[broker]") {
    ClusterBench bench{3, test::immediate_groups(), {}, 2, true};
    bench.elect(1);
    Member const first{BrokerId{1}, DiskUuid{1}};
    Member const third{BrokerId{3}, DiskUuid{3}};
    bench.step(1, AdminRequested{1, PartitionId{0}, ChangeMembers{{first, third}, {}}});
    bench.pass(1_s);
    REQUIRE(bench.replica(1).raft().configuration().voters == std::vector{first, third});
    bench.step(1, AdminRequested{2, PartitionId{0}, ChangeMembers{{first}, {third}}});
    bench.pass(1_s);

    bench.replace_disk(3, new_third.disk);
    bench.pass(3_s);

    CHECK(bench.replica(1).raft().configuration().learners == std::vector{new_third});
}

TEST_CASE("new disk: a leader on one finds its own lost disk among the members", "[broker]") {
    WithRecord bench;
    bench.replace_disk(3, new_third.disk);
    bench.pass(2_s);
    REQUIRE(bench.voters() == formed(30));
    bench.step(1, AdminRequested{1, PartitionId{0}, TransferLeadership{BrokerId{3}}});
    bench.settle();
    REQUIRE(bench.replica(3).leads());
    ChangeMembers const with_lost{formed(30), {{BrokerId{3}, DiskUuid{3}}}};
    bench.step(3, AdminRequested{2, PartitionId{0}, with_lost});

    bench.pass(2_s);

    CHECK(bench.replica(3).raft().configuration().learners.empty());
    CHECK(bench.voters(3) == formed(30));
}

TEST_CASE("new disk: a broker that receives nothing does not keep another one out", "[broker]") {
    ClusterBench bench{5};
    bench.elect(1);
    Member const new_fourth{BrokerId{4}, DiskUuid{40}};
    Member const new_fifth{BrokerId{5}, DiskUuid{50}};
    bench.replace_disk(4, new_fourth.disk);
    bench.replace_disk(5, new_fifth.disk);
    bench.cut(4);
    Bytes const notice = encode_disk_notice(ClusterId{9}, {new_fourth.disk});

    for (int i = 0; i < 10; ++i) {
        bench.step(1, DatagramReceived{BrokerId{4}, notice});  // its messages get through
        bench.pass(500_ms);
    }

    auto const has = [&](Member const& member) {
        return raft::is_among(bench.replica(1).raft().configuration().voters, member);
    };
    CHECK(has(new_fifth));
    CHECK_FALSE(has(new_fourth));
    bench.cut(0);
    bench.pass(3_s);
    CHECK(has(new_fourth));
    CHECK(bench.replica(1).raft().configuration().learners.empty());
}

TEST_CASE("new disk: a learner gets it back while a change waits for another broker", "[broker]") {
    ClusterBench bench{5, test::immediate_groups(), {}, 3, true};
    bench.elect(1);
    std::vector<Member> const voters = bench.replica(1).raft().configuration().voters;
    Member const fourth{BrokerId{4}, DiskUuid{4}};
    bench.step(1, AdminRequested{1, PartitionId{0}, ChangeMembers{voters, {fourth}}});
    bench.pass(1_s);
    REQUIRE(bench.replica(1).raft().configuration().learners == std::vector{fourth});
    bench.cut(5);
    ReassignPartition const with_fifth{{BrokerId{1}, BrokerId{2}, BrokerId{5}}};
    bench.step(1, AdminRequested{2, PartitionId{0}, with_fifth});
    bench.pass(1_s);
    REQUIRE(bench.replica(1).raft().configuration().learners.size() == 2);  // n5 lacks the log

    Member const new_fourth{BrokerId{4}, DiskUuid{40}};
    bench.replace_disk(4, new_fourth.disk);
    bench.pass(3_s);

    const raft::Configuration& now = bench.replica(1).raft().configuration();
    CHECK(now.voters == voters);
    CHECK(raft::is_among(now.learners, new_fourth));
}

TEST_CASE("new disk: a broker that was removed stays out", "[broker]") {
    WithRecord bench;
    ChangeMembers const without{{{BrokerId{1}, DiskUuid{1}}, {BrokerId{2}, DiskUuid{2}}}, {}};
    bench.step(1, AdminRequested{1, PartitionId{0}, without});
    bench.pass(1_s);
    REQUIRE(bench.voters() == without.voters);

    bench.replace_disk(3, new_third.disk);
    bench.pass(2_s);

    CHECK(bench.voters() == without.voters);
    CHECK(bench.learners().empty());
}

}  // namespace broker
