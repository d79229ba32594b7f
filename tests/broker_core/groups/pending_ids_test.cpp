// Tests of consumers that learn their id before they join (KIP-394).
#include "tests/broker_core/groups/coordinator_bench.h"

namespace broker::groups {
namespace {

std::string learn_id(Bench& bench, std::uint64_t connection) {
    JoinRequest request = Bench::to_join(connection);
    request.can_learn_id_first = true;
    bench.send(connection, request);
    JoinAnswer const answer = bench.joined().at(0);
    REQUIRE(answer.error == KafkaError::member_id_required);
    return answer.member;
}

}  // namespace

TEST_CASE("pending ids: a consumer that drops its answers leaves no ghost", "[groups]") {
    Bench bench;
    JoinAnswer const old = bench.form(1).at(0);
    learn_id(bench, 2);
    std::string const id = learn_id(bench, 2);
    CHECK(bench.heartbeat(old) == KafkaError::none);

    bench.join(2, id);
    bench.join(2, id, {{"range", Bytes{std::byte{2}}}});  // it has changed its subscription
    bench.join(1, old.member);

    JoinAnswer const leader = bench.joined().at(0);
    REQUIRE(leader.members.size() == 2);
    CHECK(leader.members[1].id == id);
    CHECK(leader.members[1].metadata == Bytes{std::byte{2}});
}

TEST_CASE("pending ids: an id serves once, in its group, for a session timeout", "[groups]") {
    Bench bench;
    std::string const id = learn_id(bench, 1);
    CHECK(bench.coordinator.groups().empty());
    SECTION("too late") {
        bench.pass(10_s);
        bench.join(1, id);
    }
    SECTION("in another group") {
        bench.coordinator.join(bench.now, "h", Bench::to_join(1, id), bench.caller(1));
    }
    SECTION("after LeaveGroup") {
        CHECK(bench.leave({id}) == KafkaError::none);
        bench.join(1, id);
    }
    SECTION("after its membership") {
        bench.pass(9_s);
        bench.join(1, id);
        bench.pass(500_ms);
        REQUIRE(bench.joined().at(0).error == KafkaError::none);
        bench.leave({id});
        bench.join(1, id);
    }
    CHECK(bench.joined().at(0).error == KafkaError::unknown_member_id);
}

TEST_CASE("pending ids: a newcomer cannot commit in the generation before it", "[groups]") {
    Bench bench;
    JoinAnswer const old = bench.form(1).at(0);
    std::string const id = learn_id(bench, 2);
    bench.join(2, id);
    CHECK(bench.coordinator.may_commit(bench.now, "g", {id, old.generation}) ==
          KafkaError::illegal_generation);
}

TEST_CASE("pending ids: their number is bounded", "[groups]") {
    PendingIds ids;
    Time const now{1};
    for (std::size_t i = 0; i <= PendingIds::ids_max; ++i) {
        ids.add(now, "g", std::to_string(i), 10_s);
    }
    CHECK(ids.size() == PendingIds::ids_max);
    CHECK(!ids.take(now, "g", "0"));
    CHECK(ids.take(now, "g", "1"));
    ids.add(now + 10_s, "g", "late", 10_s);
    CHECK(ids.size() == 1);
}

}  // namespace broker::groups
