// Tests of a consumer group: membership, generations, and the order of its answers.
#include "broker_core/base/random.h"
#include "tests/broker_core/groups/coordinator_bench.h"

#include <map>
#include <set>

namespace broker::groups {

TEST_CASE("groups: the coordinator bounds the member list that the leader gets", "[groups]") {
    Bench bench;
    auto const of_mib = [](std::size_t mib) {
        return std::vector<Protocol>{{"sticky", {}}, {"range", Bytes(mib << 20U)}};
    };
    bench.join(1, {}, {{"range", Bytes(std::size_t{1} << 20U)}});
    bench.join(2, {}, of_mib(93));
    bench.join(3, {}, of_mib(1));
    std::vector<JoinAnswer> const refused = bench.joined();
    REQUIRE(refused.size() == 1);
    CHECK(refused[0].to.connection == ConnectionId{3});
    CHECK(static_cast<int>(refused[0].error) == 81);

    bench.pass(1_s);
    std::vector<JoinAnswer> const members = bench.joined();
    REQUIRE(members.size() == 2);
    CHECK(members[0].members.size() == 2);

    // A member may not grow beyond the bound either, and the refusal starts no rebalance.
    bench.join(1, members[0].member, of_mib(2));
    std::vector<JoinAnswer> const grown = bench.joined();
    REQUIRE(grown.size() == 1);
    CHECK(static_cast<int>(grown[0].error) == 81);
    CHECK(bench.group().state() == GroupState::completing);

    // Its former metadata does not count against it.
    bench.join(1, members[0].member, of_mib(1));
    CHECK(bench.joined().empty());
    CHECK(bench.group().state() == GroupState::preparing);
}

TEST_CASE("groups: a member that repeats a request gets the same answer to both", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);
    bench.join(1, old[0].member);
    bench.join(2, old[1].member, {{"range", {}}});
    bench.joined();
    bench.join(2, old[1].member);
    bench.join(2, old[1].member);
    CHECK(bench.joined().empty());

    bench.join(1, old[0].member);

    std::vector<JoinAnswer> const next = bench.joined();
    REQUIRE(next.size() == 3);
    for (const JoinAnswer& answer : next) {
        CHECK(answer.error == KafkaError::none);
    }
    bench.sync(next[1]);
    bench.sync(next[2]);
    CHECK(bench.synced().empty());
    bench.sync(next[0], {{old[1].member, Bytes{std::byte{5}}}});
    std::vector<SyncAnswer> const synced = bench.synced();
    REQUIRE(synced.size() == 3);
    CHECK(synced[1].assignment == Bytes{std::byte{5}});
    CHECK(synced[2].assignment == Bytes{std::byte{5}});
}

TEST_CASE("groups: a member waits while one of its connections is open", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);
    bench.join(1, old[0].member);
    Caller const open = bench.join(3, old[0].member);

    bench.coordinator.on_connection_closed(bench.now, ConnectionId{1});
    bench.join(2, old[1].member);

    std::vector<JoinAnswer> const next = bench.joined();
    REQUIRE(next.size() == 2);
    CHECK(next[0].to == open);
    CHECK(next[0].error == KafkaError::none);
}

TEST_CASE("groups: an empty group takes a commit without a generation from anyone", "[groups]") {
    Bench bench;
    CHECK(bench.coordinator.may_commit(bench.now, "g", {"former", -1}) == KafkaError::none);
    CHECK(bench.coordinator.may_commit(bench.now, "g", {"former", 1}) ==
          KafkaError::illegal_generation);
}

TEST_CASE("groups: a resumed group asks its members for their other protocols", "[groups]") {
    std::vector<Protocol> const both = {{"range", {}}, {"roundrobin", {}}};
    Bench first;
    first.join(1, {}, both);
    first.pass(1_s);
    JoinAnswer const member = first.joined().at(0);
    first.sync(member);
    Bench next{{}, 8};
    next.resume(first.log);

    next.join(2, {}, {both[1]});
    CHECK(next.joined().at(0).error == KafkaError::coordinator_load_in_progress);
    CHECK(next.heartbeat(member) == KafkaError::rebalance_in_progress);
    next.join(1, member.member, both);
    next.joined();
    next.join(2, {}, {both[1]});
    next.join(1, member.member, both);

    CHECK(next.joined().at(0).protocol == "roundrobin");
}

TEST_CASE("groups: a member id holds only whole characters of a long name", "[groups]") {
    Bench bench;
    std::string name;
    for (int i = 0; i < 100; ++i) {
        name += "\xe6\xb3\xa8";
    }
    bench.coordinator.join(bench.now, "g",
                           JoinRequest{"", name, 10_s, 60_s, "consumer", {{"r", {}}}},
                           bench.caller(1));
    bench.pass(1_s);
    CHECK(bench.joined().at(0).member.starts_with(name.substr(0, 198) + "-"));
}

TEST_CASE("groups: members with very many protocols find the one that they share", "[groups]") {
    Bench bench;
    std::vector<Protocol> many;
    for (int i = 0; i < 20'000; ++i) {
        many.push_back({std::to_string(i), {}});
    }
    bench.join(1, {}, many);
    bench.join(2, {}, {many.back()});
    bench.pass(1_s);
    CHECK(bench.joined().at(0).protocol == "19999");
}

TEST_CASE("groups: consumers that start together share one generation", "[groups]") {
    Bench bench;
    bench.join(1);
    bench.pass(100_ms);
    bench.join(2);
    CHECK(bench.joined().empty());
    bench.pass(1_s);

    std::vector<JoinAnswer> const joined = bench.joined();

    REQUIRE(joined.size() == 2);
    CHECK(joined[0].leader == joined[0].member);
    CHECK(joined[0].members.size() == 2);
    CHECK(joined[1].leader == joined[0].member);
    CHECK(joined[1].members.empty());
    CHECK(joined[0].generation == joined[1].generation);
    CHECK(joined[0].member != joined[1].member);

    // A follower waits for the assignment that the leader sends.
    bench.sync(joined[1]);
    CHECK(bench.synced().empty());
    bench.sync(joined[0], {{joined[1].member, Bytes{std::byte{5}}}});
    std::vector<SyncAnswer> const synced = bench.synced();
    REQUIRE(synced.size() == 2);
    std::map<std::uint64_t, Bytes> assigned;
    for (const SyncAnswer& each : synced) {
        CHECK(each.error == KafkaError::none);
        assigned[each.to.connection.value()] = each.assignment;
    }
    CHECK(assigned[1].empty());
    CHECK(assigned[2] == Bytes{std::byte{5}});
}

TEST_CASE("groups: a newcomer makes the others join again", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);

    bench.join(3);

    CHECK(bench.joined().empty());
    for (const JoinAnswer& member : old) {
        CHECK(bench.heartbeat(member) == KafkaError::rebalance_in_progress);
        // What it has consumed until now still counts.
        CHECK(bench.coordinator.may_commit(bench.now, "g", {member.member, member.generation}) ==
              KafkaError::none);
        bench.join(member.to.connection.value(), member.member);
    }
    std::vector<JoinAnswer> const joined = bench.joined();
    REQUIRE(joined.size() == 3);
    CHECK(joined[0].generation == old[0].generation + 1);
    CHECK(bench.coordinator.may_commit(bench.now, "g", {old[1].member, old[1].generation}) ==
          KafkaError::illegal_generation);
    CHECK(bench.coordinator.may_commit(bench.now, "g", {old[1].member, joined[0].generation}) ==
          KafkaError::rebalance_in_progress);
}

TEST_CASE("groups: a silent member is removed after its session timeout", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);
    std::size_t const silent = GENERATE(0U, 1U);  // the leader, or the other one
    const JoinAnswer& alive = old[1 - silent];
    for (int i = 0; i < 12; ++i) {
        bench.pass(1_s);
        KafkaError const error = bench.heartbeat(alive);
        CHECK(error == (i < 9 ? KafkaError::none : KafkaError::rebalance_in_progress));
    }

    bench.join(alive.to.connection.value(), alive.member);

    std::vector<JoinAnswer> const joined = bench.joined();
    REQUIRE(joined.size() == 1);
    CHECK(joined[0].leader == alive.member);
    CHECK(bench.heartbeat(old[silent]) == KafkaError::unknown_member_id);
}

TEST_CASE("groups: a member that does not join again loses its place", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);
    bench.join(3);
    bench.join(1, old[0].member);
    // The second one only sends heartbeats, for longer than the rebalance timeout.
    for (int i = 0; i < 61; ++i) {
        bench.pass(1_s);
        bench.heartbeat(old[1]);
    }
    CHECK(bench.joined().size() == 2);
    CHECK(bench.heartbeat(old[1]) == KafkaError::unknown_member_id);
}

TEST_CASE("groups: a leader that vanishes before its assignment is replaced", "[groups]") {
    Bench bench;
    bench.join(1);
    bench.join(2);
    bench.pass(1_s);
    std::vector<JoinAnswer> const joined = bench.joined();
    bench.sync(joined[1]);
    bench.pass(11_s);
    std::vector<SyncAnswer> const told = bench.synced();
    REQUIRE(told.size() == 1);
    CHECK(told[0].error == KafkaError::rebalance_in_progress);
    bench.join(2, joined[1].member);
    std::vector<JoinAnswer> const again = bench.joined();
    REQUIRE(again.size() == 1);
    CHECK(again[0].leader == joined[1].member);
}

TEST_CASE("groups: a leader that sends heartbeats but no assignment is removed", "[groups]") {
    Bench bench;
    bench.join(1);
    bench.join(2);
    bench.pass(1_s);
    std::vector<JoinAnswer> const joined = bench.joined();
    bench.sync(joined[1]);
    for (int i = 0; i < 59; ++i) {
        bench.pass(1_s);
        bench.heartbeat(joined[0]);
    }
    CHECK(bench.synced().empty());

    bench.pass(2_s);

    std::vector<SyncAnswer> const told = bench.synced();
    REQUIRE(told.size() == 1);
    CHECK(told[0].error == KafkaError::rebalance_in_progress);
    CHECK(bench.heartbeat(joined[0]) == KafkaError::unknown_member_id);
}

TEST_CASE("groups: a follower that sends heartbeats but no SyncGroup is removed", "[groups]") {
    Bench bench;
    bench.join(1);
    bench.join(2);
    bench.pass(500_ms);
    std::vector<JoinAnswer> const joined = bench.joined();
    bench.sync(joined[0]);
    bench.pass(59, joined);
    CHECK(bench.heartbeat(joined[1]) == KafkaError::none);
    bool const syncs = GENERATE(false, true);
    if (syncs) {
        bench.sync(joined[1]);
    }

    bench.pass(1_s);

    CHECK(bench.heartbeat(joined[0]) ==
          (syncs ? KafkaError::none : KafkaError::rebalance_in_progress));
    CHECK(bench.heartbeat(joined[1]) == (syncs ? KafkaError::none : KafkaError::unknown_member_id));
}

TEST_CASE("groups: several sessions can end together with the rebalance timeout", "[groups]") {
    Bench bench;
    bench.form(2);
    bench.join(3);

    bench.now = bench.now + 61_s;
    bench.coordinator.on_deadline(bench.now);

    std::vector<JoinAnswer> const joined = bench.joined();
    REQUIRE(joined.size() == 1);
    CHECK(joined[0].members.size() == 1);
}

TEST_CASE("groups: whatever consumers do, each request gets one answer", "[groups]") {
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
        INFO("seed " << seed);
        Random random{seed, "group_test"};
        Bench bench;
        std::vector<JoinAnswer> known{JoinAnswer{}};
        std::set<std::uint64_t> waiting;  // slots
        auto const take_answers = [&] {
            for (const JoinAnswer& each : bench.joined()) {
                REQUIRE(waiting.erase(each.to.slot) == 1);
                known.push_back(each);
            }
            for (const SyncAnswer& each : bench.synced()) {
                REQUIRE(waiting.erase(each.to.slot) == 1);
            }
        };
        for (int step = 0; step < 100; ++step) {
            std::size_t const recent = std::min<std::size_t>(known.size(), 4);
            JoinAnswer const one = known[known.size() - 1 - random.below(recent)];
            bench.log_works = random.below(4) != 0;
            std::uint64_t const action = random.below(8);
            if (action < 3) {
                waiting.insert(bench.join(1, action == 0 ? "" : one.member).slot);
            } else if (action < 5) {
                waiting.insert(bench.sync(one).slot);
            } else if (action == 5) {
                bench.heartbeat(one);
            } else if (action == 6) {
                bench.leave({one.member});
            } else {  // a broker may come late to its deadlines
                bench.now = bench.now + 1_s * (std::int64_t{1} << random.below(7));
                bench.coordinator.on_deadline(bench.now);
            }
            take_answers();
        }
        bench.pass(200_s);
        take_answers();
        CHECK(waiting.empty());
        CHECK((bench.coordinator.groups().empty() || bench.group().members().empty()));
    }
}

TEST_CASE("groups: a consumer that never learned its id leaves with its connection", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(1);
    bench.join(2);
    bench.coordinator.on_connection_closed(bench.now, ConnectionId{2});
    bench.join(1, old[0].member);
    CHECK(bench.joined().size() == 1);  // at once, without the lost one
}

TEST_CASE("groups: leaving takes effect at once", "[groups]") {
    Bench bench;
    std::vector<JoinAnswer> const old = bench.form(2);
    CHECK(bench.leave({old[0].member}) == KafkaError::none);
    CHECK(bench.leave({old[0].member}) == KafkaError::unknown_member_id);
    CHECK(bench.heartbeat(old[1]) == KafkaError::rebalance_in_progress);
    CHECK(bench.leave({old[1].member}) == KafkaError::none);
    CHECK(bench.group().state() == GroupState::empty);
    CHECK(bench.coordinator.next_deadline() == Time::never());
}

TEST_CASE("groups: what a consumer may not do", "[groups]") {
    Bench bench;
    auto const refused = [&] {
        std::vector<JoinAnswer> const answers = bench.joined();
        REQUIRE(answers.size() == 1);
        return answers[0].error;
    };
    bench.coordinator.join(bench.now, "g", JoinRequest{{}, "c", Duration{}, 60_s, "consumer", {}},
                           bench.caller(1));
    CHECK(refused() == KafkaError::invalid_session_timeout);
    bench.coordinator.join(bench.now, "g", JoinRequest{{}, "c", 10_s, 60_s, "", {{"range", {}}}},
                           bench.caller(1));
    CHECK(refused() == KafkaError::inconsistent_group_protocol);
    bench.join(1, "stranger");
    CHECK(refused() == KafkaError::unknown_member_id);
    std::vector<JoinAnswer> const old = bench.form(1);
    bench.join(2, {}, {{"another", {}}});
    CHECK(refused() == KafkaError::inconsistent_group_protocol);
    // A consumer that assigns its partitions itself, while others share them.
    CHECK(bench.coordinator.may_commit(bench.now, "g", {"", -1}) == KafkaError::unknown_member_id);
    CHECK(bench.coordinator.may_commit(bench.now, "h", {"", -1}) == KafkaError::none);
    CHECK(bench.coordinator.may_commit(bench.now, "", {"", -1}) == KafkaError::none);
    CHECK(bench.coordinator.groups().size() == 1);
}

TEST_CASE("groups: the id of a member fits a STRING, however long its client's name", "[groups]") {
    Bench bench;
    bench.coordinator.join(
        bench.now, "g",
        JoinRequest{{}, std::string(INT16_MAX, 'c'), 10_s, 60_s, "consumer", {{"range", {}}}},
        bench.caller(1));
    bench.pass(1_s);
    std::vector<JoinAnswer> const joined = bench.joined();
    REQUIRE(joined.size() == 1);
    CHECK(joined[0].member.size() < 300);
}

TEST_CASE("groups: the protocol that most members prefer wins", "[groups]") {
    Bench bench;
    bench.join(1, {}, {{"range", {}}, {"sticky", {}}, {"own", {}}});
    bench.join(2, {}, {{"sticky", {}}, {"range", {}}});
    bench.join(3, {}, {{"sticky", {}}, {"range", {}}});
    bench.pass(1_s);
    std::vector<JoinAnswer> const joined = bench.joined();
    REQUIRE(joined.size() == 3);
    CHECK(joined[0].protocol == "sticky");
}

}  // namespace broker::groups
