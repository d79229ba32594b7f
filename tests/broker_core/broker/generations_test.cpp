// Tests of what becomes of a group's members when another broker becomes their coordinator.
#include "tests/broker_core/broker/group_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;

/// A group with one consumer, which has joined it at broker 1.
struct MemberBench : test::GroupBench {
    explicit MemberBench(Tuning const& tuning = test::immediate_groups()) : GroupBench{tuning} {
        serve_groups(1);
        join.group = "g";
        join.session_timeout_ms = 60'000;
        join.protocol_type = "consumer";
        join.protocols.push_back({"range", as_bytes("m")});
        request(1, 1, join, 3);
        pass(1_s);
        joined = take_response(1, 3, protocol::decode<protocol::JoinGroupResponse>);
        REQUIRE(joined.error == KafkaError::none);
    }

    void send_assignment(std::uint32_t number) {
        protocol::SyncGroupRequest sync{"g", joined.generation, joined.member, {}};
        sync.assignments.push_back({joined.member, as_bytes(assignment)});
        request(number, 1, sync, 2);
    }
    protocol::SyncGroupResponse assign(std::uint32_t number) {
        send_assignment(number);
        settle();
        return take_response(number, 2, protocol::decode<protocol::SyncGroupResponse>);
    }
    KafkaError heartbeat(std::uint32_t number) {
        protocol::HeartbeatRequest const beat{"g", joined.generation, joined.member};
        return ask(number, beat, 2, protocol::decode<protocol::HeartbeatResponse>).error;
    }
    KafkaError leave(std::uint32_t number) {
        return ask(number, protocol::LeaveGroupRequest{"g", joined.member}, 1,
                   protocol::decode<protocol::LeaveGroupResponse>)
            .error;
    }
    /// The generation that a new member gets.
    std::int32_t join_anew(std::uint32_t number) {
        request(number, 1, join, 3);
        pass(1_s);
        joined = take_response(number, 3, protocol::decode<protocol::JoinGroupResponse>);
        return joined.generation;
    }
    void fail_over() {
        kill(1);
        serve_groups(2);
        settle();
    }

    protocol::JoinGroupRequest join;
    protocol::JoinGroupResponse joined;
    std::string assignment = "all";
};

}  // namespace

TEST_CASE("generations: the next coordinator resumes a group", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.hot_buffer_bytes = GENERATE(0U, 20'000U);
    MemberBench bench{tuning};
    REQUIRE(bench.assign(1).error == KafkaError::none);

    bench.fail_over();

    CHECK(bench.heartbeat(2) == KafkaError::none);
    bench.assignment = "another";
    CHECK(protocol::same_bytes(bench.assign(2).assignment, as_bytes("all")));
    protocol::OffsetCommitRequest own = MemberBench::to_commit(7);
    own.member = bench.joined.member;
    own.generation = bench.joined.generation;
    bench.request(2, 1, own, 6);
    bench.settle();
    CHECK(bench.take_committed(2) == KafkaError::none);
    // Others can neither overwrite its offsets nor delete them.
    CHECK(bench.commit(2, 0) == KafkaError::unknown_member_id);
    CHECK(bench
              .ask(2, protocol::DeleteGroupsRequest{{"g"}}, 1,
                   protocol::decode<protocol::DeleteGroupsResponse>)
              .groups[0]
              .error == KafkaError::non_empty_group);

    bench.boot(1);
    bench.kill(2);
    std::uint32_t const third = bench.next_leader(2);
    bench.settle();
    CHECK(bench.heartbeat(third) == KafkaError::none);
}

TEST_CASE("generations: a resumed member that stays silent is removed", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.preferred_leader_after = Duration{};  // a new coordinator restarts the session
    MemberBench bench{tuning};
    REQUIRE(bench.assign(1).error == KafkaError::none);
    bench.fail_over();
    for (int second = 0; second < 61; ++second) {
        bench.pass(1_s);
    }
    CHECK(bench.heartbeat(bench.next_leader(1)) == KafkaError::unknown_member_id);
}

TEST_CASE("generations: a group that all have left stays empty", "[broker]") {
    MemberBench bench;
    REQUIRE(bench.assign(1).error == KafkaError::none);
    REQUIRE(bench.leave(1) == KafkaError::none);
    bench.fail_over();
    CHECK(bench.heartbeat(2) == KafkaError::unknown_member_id);
}

TEST_CASE("generations: no member gets partitions before a quorum has stored them", "[broker]") {
    MemberBench bench;
    bench.cut(1);
    bench.send_assignment(1);
    bench.settle();
    CHECK(bench.answers(1) == 0);

    bench.pass(5_s);

    REQUIRE(bench.answers(1) == 1);
    CHECK(bench.take_response(1, 2, protocol::decode<protocol::SyncGroupResponse>).error ==
          KafkaError::not_coordinator);
}

TEST_CASE("generations: a full disk refuses them, and keeps its reserve", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.wal.segment_bytes = 4096;
    MemberBench bench{tuning};
    bench.kill(3);
    bench.disk(2).full = true;
    bench.disk(2).reserve = 1 << 20;
    const Replica& replica = *bench.node(1).replica(test::offsets_partition);
    for (int offset = 0; !rejects_records(replica); ++offset) {
        bench.request(1, 1, MemberBench::to_commit(offset, "other"), 6);
        bench.pass(100_ms);
        REQUIRE(bench.take_committed(1) == KafkaError::none);
        REQUIRE(offset < 500);
    }
    LogIndex const last = replica.wal().progress().last_index();

    bench.send_assignment(1);
    bench.pass(6_s);

    CHECK(bench.take_response(1, 2, protocol::decode<protocol::SyncGroupResponse>).error ==
          KafkaError::coordinator_not_available);
    CHECK(bench.leave(1) == KafkaError::coordinator_not_available);
    CHECK(replica.wal().progress().last_index() == last);
}

TEST_CASE("generations: LeaveGroup is acknowledged only by a quorum", "[broker]") {
    MemberBench bench;
    REQUIRE(bench.assign(1).error == KafkaError::none);
    bench.cut(1);
    bench.request(1, 1,
                  protocol::LeaveGroupRequest{.group = "g", .members = {{bench.joined.member}}}, 3);
    bench.settle();
    CHECK(bench.answers(1) == 0);

    bench.pass(5_s);

    CHECK(bench.take_response(1, 3, protocol::decode<protocol::LeaveGroupResponse>).error ==
          KafkaError::coordinator_not_available);
}

TEST_CASE("generations: they go on while a group has offsets, until it is deleted", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.groups.empty_retention = 1_s;
    tuning.groups.rewrite_from_bytes = 1;
    tuning.groups.batch_bytes = 1;
    MemberBench bench{tuning};
    REQUIRE(bench.leave(1) == KafkaError::none);
    for (std::int64_t offset = 0; bench.probe(Probe::group_offsets_rewritten) < 3; ++offset) {
        REQUIRE(bench.commit(1, offset) == KafkaError::none);
        REQUIRE(offset < 100);
    }
    bench.pass(2_s);
    bench.fail_over();
    bench.pass(2_s);
    CHECK(bench.join_anew(2) == 2);

    REQUIRE(bench.leave(2) == KafkaError::none);
    REQUIRE(bench
                .ask(2, protocol::DeleteGroupsRequest{{"g"}}, 1,
                     protocol::decode<protocol::DeleteGroupsResponse>)
                .groups[0]
                .error == KafkaError::none);
    bench.boot(1);
    bench.kill(2);
    CHECK(bench.join_anew(bench.next_leader(2)) == 1);
}

TEST_CASE("generations: a group without offsets is forgotten after a while", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.groups.empty_retention = 3_s;
    MemberBench bench{tuning};
    auto const state_at = [&](std::uint32_t number) {
        return bench
            .ask(number, protocol::DescribeGroupsRequest{{"g"}}, 4,
                 protocol::decode<protocol::DescribeGroupsResponse>)
            .groups[0]
            .state;
    };
    REQUIRE(bench.leave(1) == KafkaError::none);
    bench.pass(2_s);
    CHECK(state_at(1) == "Empty");
    bench.pass(2_s);
    CHECK(state_at(1) == "Dead");
    bench.fail_over();
    CHECK(state_at(2) == "Dead");
}

TEST_CASE("expiry: offsets age only once the last member has gone", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.groups.offsets_retention = 4_s;
    MemberBench bench{tuning};
    REQUIRE(bench.assign(1).error == KafkaError::none);
    protocol::OffsetCommitRequest commit = MemberBench::to_commit(5);
    commit.generation = bench.joined.generation;
    commit.member = bench.joined.member;
    bench.ask(1, commit, 6, protocol::decode<protocol::OffsetCommitResponse>);
    bench.pass(10_s);
    REQUIRE(bench.leave(1) == KafkaError::none);

    bench.pass(3_s);
    CHECK(bench.committed(1).offset == Offset{5});
    bench.pass(2_s);
    CHECK(bench.committed(1).offset == Offset{-1});
    CHECK(bench.probe(Probe::group_expired) == 1);
    bench.fail_over();
    CHECK(bench.committed(2).offset == Offset{-1});
}

TEST_CASE("expiry: a commit of version 2 to 4 may name its retention", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.groups.offsets_retention = 4_s;
    test::GroupBench bench{tuning};
    bench.serve_groups(1);
    for (auto const& [group, retention_ms] : {std::pair<const char*, std::int64_t>{"short", 1000},
                                              {"usual", -1},
                                              {"endless", INT64_MAX}}) {
        protocol::OffsetCommitRequest commit = MemberBench::to_commit(5, group);
        commit.retention_ms = retention_ms;
        bench.ask(1, commit, 2, protocol::decode<protocol::OffsetCommitResponse>);
    }

    bench.pass(2_s);
    CHECK(bench.committed(1, "short").offset == Offset{-1});
    CHECK(bench.committed(1, "usual").offset == Offset{5});
    bench.kill(1);
    bench.serve_groups(2);
    bench.pass(4_s);
    CHECK(bench.committed(2, "usual").offset == Offset{-1});
    CHECK(bench.committed(2, "endless").offset == Offset{5});
}

TEST_CASE("generations: they outlive rewrites of the log", "[broker]") {
    MemberBench bench;
    REQUIRE(bench.assign(1).error == KafkaError::none);
    std::string const long_note(4000, 'x');
    for (std::int64_t offset = 0; bench.probe(Probe::group_offsets_rewritten) < 2; ++offset) {
        REQUIRE(bench.commit(1, offset, "other", long_note) == KafkaError::none);
        REQUIRE(offset < 1000);
    }
    REQUIRE(bench.node(1).replica(test::offsets_partition)->records().log_start() > Offset{100});
    bench.fail_over();
    CHECK(bench.heartbeat(2) == KafkaError::none);
}

TEST_CASE("generations: one that is too large for the log is served, but not kept", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.message_max_bytes = 10'000;
    MemberBench bench{tuning};
    bench.assignment.assign(6'000, 'x');
    CHECK(bench.assign(1).assignment.size() == 6'000);
    bench.fail_over();
    CHECK(bench.heartbeat(2) == KafkaError::rebalance_in_progress);
}

TEST_CASE("generations: a stop tells a consumer that waits to look for the next coordinator",
          "[broker]") {
    MemberBench bench;
    REQUIRE(bench.assign(1).error == KafkaError::none);
    bench.request(1, 2, bench.join, 3);
    CHECK(bench.answers(1) == 0);

    bench.step(1, StopRequested{});
    bench.settle();

    CHECK(bench.take_response(1, 3, protocol::decode<protocol::JoinGroupResponse>).error ==
          KafkaError::not_coordinator);
    bench.serve_groups(2);
    CHECK(bench.heartbeat(2) == KafkaError::none);
}

}  // namespace broker
