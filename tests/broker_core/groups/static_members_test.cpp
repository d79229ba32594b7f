// Tests of members with a group.instance.id (KIP-345).
#include "broker_core/groups/record_fields.h"
#include "tests/broker_core/groups/coordinator_bench.h"

namespace broker::groups {
namespace {

using Indexes = std::vector<std::int32_t>;

void append_partitions(Bytes& bytes, const Indexes& indexes) {
    append_be(bytes, std::int32_t{1});
    append_string(bytes, "orders");
    append_be(bytes, static_cast<std::int32_t>(indexes.size()));
    for (std::int32_t const index : indexes) {
        append_be(bytes, index);
    }
}

/// owned: partitions of "orders".
Bytes subscription(const std::vector<std::string>& topics, const Indexes& owned = {}) {
    Bytes bytes;
    append_be(bytes, std::int16_t{1});
    append_be(bytes, static_cast<std::int32_t>(topics.size()));
    for (const std::string& topic : topics) {
        append_string(bytes, topic);
    }
    append_be(bytes, std::int32_t{-1});
    append_partitions(bytes, owned);
    return bytes;
}

Bytes assignment_of(const Indexes& indexes) {
    Bytes bytes;
    append_be(bytes, std::int16_t{0});
    append_partitions(bytes, indexes);
    append_be(bytes, std::int32_t{-1});
    return bytes;
}

void join_as(Bench& bench, const std::string& instance, const std::string& member = {},
             const Bytes& metadata = subscription({"orders", "audit"})) {
    JoinRequest request = Bench::to_join(1, member, {{"range", metadata}});
    request.session_timeout = 300_s;
    request.can_learn_id_first = true;
    request.instance = instance;
    bench.send(1, request);
}

/// A stable group: the leader "a" has partition 0, and "b", which has owned `owned`, 1 and 2.
std::vector<JoinAnswer> form_static(Bench& bench, const Indexes& owned = {1}) {
    join_as(bench, "a");
    join_as(bench, "b", {}, subscription({"audit", "orders"}, owned));
    bench.pass(1_s);
    std::vector<JoinAnswer> members = bench.joined();
    REQUIRE(members.size() == 2);
    bench.sync(members[1]);
    bench.sync(members[0], {{members[0].member, assignment_of({0})},
                            {members[1].member, assignment_of({1, 2})}});
    REQUIRE(bench.synced().size() == 2);
    return members;
}

}  // namespace

TEST_CASE("static members: a new process gets the assignment, and fences the old", "[groups]") {
    Bench first;
    std::vector<JoinAnswer> const old = form_static(first);
    CHECK(old[0].members.at(1).instance == "b");
    Bench second{{}, 8};
    second.resume(first.log);
    Bench& bench = GENERATE(false, true) ? second : first;

    join_as(bench, "b");  // it owns nothing, and lists its topics in another order

    JoinAnswer const again = bench.joined().at(0);
    CHECK(again.generation == old[1].generation);
    CHECK(again.member != old[1].member);
    bench.sync(again);
    CHECK(bench.synced().at(0).assignment == assignment_of({1, 2}));
    Bench third{{}, 9};
    third.resume(bench.log);
    for (Bench* const each : {&bench, &third}) {
        Sender const zombie{old[1].member, old[1].generation, "b"};
        CHECK(each->coordinator.heartbeat(each->now, "g", zombie) ==
              KafkaError::fenced_instance_id);
        CHECK(each->coordinator.may_commit(each->now, "g", zombie) ==
              KafkaError::fenced_instance_id);
        CHECK(each->leave(zombie) == KafkaError::fenced_instance_id);
        join_as(*each, "b", old[1].member);
        CHECK(each->joined().at(0).error == KafkaError::fenced_instance_id);
        CHECK(each->heartbeat(old[0]) == KafkaError::none);
        CHECK(each->heartbeat(again) == KafkaError::none);
    }
}

TEST_CASE("static members: a new id waits for the log, and a retry keeps it", "[groups]") {
    Bench bench;
    form_static(bench);
    bench.log_works = false;
    join_as(bench, "b");
    std::uint64_t const revision = bench.coordinator.revision();
    bench.pass(5_s);
    CHECK(bench.joined().at(0).error == KafkaError::coordinator_not_available);

    join_as(bench, "b");
    bench.coordinator.on_stored(bench.now, revision);

    CHECK(bench.joined().at(0).error == KafkaError::none);
}

TEST_CASE("static members: some returns need a rebalance", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> old;
    SECTION("other topics") {
        old = form_static(bench);
        join_as(bench, "b", {}, subscription({"orders"}));
    }
    SECTION("metadata that cannot be compared") {
        old = form_static(bench);
        join_as(bench, "b", {}, Bytes{std::byte{1}});
    }
    SECTION("the old process was to give up a partition") {
        old = form_static(bench, {1, 2, 3});
        join_as(bench, "b");
    }
    CHECK(bench.joined().empty());
    CHECK(bench.heartbeat(old[0]) == KafkaError::rebalance_in_progress);
}

TEST_CASE("static members: a return while the leader assigns starts anew", "[groups]") {
    Bench bench;
    join_as(bench, "a");
    join_as(bench, "b");
    bench.pass(1_s);
    std::vector<JoinAnswer> const old = bench.joined();
    bench.sync(old[1]);

    join_as(bench, "b");

    CHECK(bench.synced().at(0).error == KafkaError::fenced_instance_id);
    bench.sync(old[0], {{old[1].member, assignment_of({0})}});
    CHECK(bench.synced().at(0).error == KafkaError::rebalance_in_progress);
}

TEST_CASE("static members: a leader that returns leads, and notices new partitions", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = form_static(bench);
    join_as(bench, "a");
    JoinAnswer const leader = bench.joined().at(0);
    CHECK(leader.leader == leader.member);
    CHECK(leader.members.size() == 2);
    bool const has_grown = GENERATE(false, true);

    bench.sync(leader, {{leader.member, assignment_of({1, 2})},
                        {old[1].member, assignment_of(has_grown ? Indexes{0, 3} : Indexes{0})}});

    SyncAnswer const synced = bench.synced().at(0);
    CHECK(synced.error == (has_grown ? KafkaError::rebalance_in_progress : KafkaError::none));
    CHECK(synced.assignment == (has_grown ? Bytes{} : assignment_of({0})));
}

TEST_CASE("static members: they outlast a rebalance timeout, but not their session", "[groups]") {
    Bench first;
    std::vector<JoinAnswer> const old = form_static(first);
    first.leave({old[1].member});
    Bench bench{{}, 8};
    bench.resume(first.log);
    bench.pass(61_s);  // no member joins, so none could lead
    CHECK(bench.group().state() == GroupState::preparing);

    bench.join(2);
    bench.pass(59_s);

    JoinAnswer const leader = bench.joined().at(0);
    CHECK(leader.leader == leader.member);
    CHECK(leader.members.at(0).instance == "a");
    CHECK(leader.members.at(0).metadata == subscription({"orders", "audit"}));
    bench.sync(leader);
    bench.pass(179, {leader});
    CHECK(bench.heartbeat(leader) == KafkaError::none);
    bench.pass(1_s);
    CHECK(bench.heartbeat(leader) == KafkaError::rebalance_in_progress);
}

TEST_CASE("static members: an administrator removes one by its instance", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = form_static(bench);
    CHECK(bench.leave({.member = "", .instance = "c"}) == KafkaError::unknown_member_id);
    CHECK(bench.leave({.member = "", .instance = "b"}) == KafkaError::none);
    CHECK(bench.heartbeat(old[1]) == KafkaError::unknown_member_id);
    CHECK(bench.heartbeat(old[0]) == KafkaError::rebalance_in_progress);
}

}  // namespace broker::groups
