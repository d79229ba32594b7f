// Tests of what a group tells its members before the log has it, and what its successor resumes.
#include "tests/broker_core/groups/coordinator_bench.h"

namespace broker::groups {

TEST_CASE("stored generations: members learn a generation once the log has it", "[groups]") {
    Bench bench;
    bench.log_works = false;
    bench.join(1);
    bench.pass(4_s);
    CHECK(bench.joined().empty());
    bench.log_works = true;
    JoinAnswer const member = bench.joined().at(0);
    CHECK(member.generation == 1);

    // The next coordinator has no assignment for it, and does not use its number again.
    Bench next{{}, 8};
    next.resume(bench.log);
    CHECK(next.heartbeat(member) == KafkaError::rebalance_in_progress);
    next.join(1, member.member);
    CHECK(next.joined().at(0).generation == 2);
}

TEST_CASE("stored generations: the commit of an earlier record releases nothing", "[groups]") {
    Bench bench;
    bench.log_works = false;
    bench.join(1);
    bench.pass(1_s);
    std::uint64_t const first = bench.coordinator.revision();
    bench.join(2);

    bench.coordinator.on_stored(bench.now, first);

    CHECK(bench.joined().empty());
    bench.log_works = true;
    CHECK(bench.joined().size() == 2);
}

TEST_CASE("stored generations: members are refused if the log takes too long", "[groups]") {
    Bench bench;
    bench.join(1);
    bench.pass(1_s);
    JoinAnswer const member = bench.joined().at(0);
    bench.log_works = false;
    bench.sync(member, {{member.member, Bytes{std::byte{5}}}});
    bench.pass(4'999_ms);
    CHECK(bench.synced().empty());
    bench.pass(1_ms);
    SyncAnswer const refused = bench.synced().at(0);
    CHECK(refused.error == KafkaError::coordinator_not_available);
    CHECK(refused.assignment.empty());

    bench.pass(9_s);  // its session began with the refusal
    bench.log_works = true;
    bench.sync(member);
    CHECK(bench.synced().at(0).assignment == Bytes{std::byte{5}});
}

TEST_CASE("stored generations: each member waits a whole timeout for the log", "[groups]") {
    Bench bench;
    bench.log_works = false;
    Caller const first = bench.join(1);
    bench.pass(4_s);
    bench.join(2);

    bench.pass(4_s);

    std::vector<JoinAnswer> const refused = bench.joined();
    REQUIRE(refused.size() == 1);
    CHECK(refused[0].to == first);
    bench.log_works = true;
    CHECK(bench.joined().at(0).error == KafkaError::none);
}

TEST_CASE("stored generations: a large one loses its details, never its number", "[groups]") {
    Tuning tuning;
    bool const has_room_for_members = GENERATE(false, true);
    tuning.broker.message_max_bytes = has_room_for_members ? 1'000 : 10;
    Bench bench{tuning};
    bench.join(1);
    bench.pass(1_s);
    JoinAnswer const member = bench.joined().at(0);
    bench.sync(member, {{member.member, Bytes(1'000)}});
    CHECK(bench.synced().at(0).assignment.size() == 1'000);

    Bench next{tuning, 8};
    next.resume(bench.log);

    CHECK(next.heartbeat(member) == (has_room_for_members ? KafkaError::rebalance_in_progress
                                                          : KafkaError::unknown_member_id));
    CHECK(next.group().generation() == 1);
}

TEST_CASE("stored generations: a member that was removed is not resumed", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);
    bench.join(3);
    if (GENERATE(false, true)) {
        bench.leave({old[1].member});
    } else {
        bench.pass(11, {old[0]});
    }

    Bench next{{}, 8};
    next.resume(bench.log);

    CHECK(next.group().members().size() == 1);
    CHECK(next.coordinator.may_commit(next.now, "g", sender_of(old[1])) ==
          KafkaError::unknown_member_id);
    // Its partitions need a new owner.
    CHECK(next.heartbeat(old[0]) == KafkaError::rebalance_in_progress);
    CHECK(next.coordinator.may_commit(next.now, "g", sender_of(old[0])) == KafkaError::none);
}

TEST_CASE("stored generations: an empty group goes on with the next number", "[groups]") {
    Bench bench;
    bench.leave({bench.form(1).at(0).member});
    Bench next{{}, 8};
    next.resume(bench.log);

    CHECK(bench.form(1).at(0).generation == 2);
    CHECK(next.form(1).at(0).generation == 2);
}

TEST_CASE("stored generations: a group that never had one leaves no trace", "[groups]") {
    Bench bench;
    bench.join(1);
    bench.coordinator.on_connection_closed(bench.now, ConnectionId{1});
    bench.store();
    CHECK(bench.coordinator.groups().empty());
    CHECK(bench.log.empty());
}

}  // namespace broker::groups
