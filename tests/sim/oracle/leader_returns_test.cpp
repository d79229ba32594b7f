// Tests of L10: how long a leader may stay although the preferred replica could lead.
#include "sim/oracle/invariants/leader_returns.h"

#include "tests/sim/oracle/watched_cluster.h"

namespace brokersim {
namespace {

using test::WatchedCluster;

broker::Tuning returning(Duration after) {
    broker::Tuning tuning;
    tuning.broker.preferred_leader_after = after;
    return tuning;
}

Time leader_clock_at(std::int64_t second) {
    return Time{second * 1'000'000'000};
}

}  // namespace

TEST_CASE("L10: a leader that never hands over to the preferred replica is found", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    LeaderReturns rule{cluster.evidence(returning(Duration{1'000'000'000}))};
    std::int64_t const back_at = GENERATE(0, 30, 45);  // seconds; 0: never
    for (std::int64_t second = 1; second <= 70; ++second) {
        rule.look({2, cluster.partition(), leader_clock_at(second)}, second != back_at, 3);
    }

    // A break begins the wait anew.
    CHECK(cluster.fired("L10") == (back_at == 0));
}

TEST_CASE("L10: only earlier transfers allow a longer wait", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    LeaderReturns rule{cluster.evidence(returning(Duration{1'000'000'000}))};
    std::uint64_t const transfers = GENERATE(0U, 1U, 100U);
    for (std::int64_t second = 1; second <= 5; ++second) {
        rule.look({2, cluster.partition(), leader_clock_at(second)}, true, transfers);
    }

    CHECK(cluster.fired("L10") == (transfers == 0));
}

TEST_CASE("L10: leaders of other terms and brokers that went down begin anew", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    LeaderReturns rule{cluster.evidence(returning(Duration{1'000'000'000}))};
    for (std::int64_t second = 1; second <= 40; ++second) {
        std::uint32_t const node = 2 + static_cast<std::uint32_t>(second / 8 % 2);
        rule.look({node, cluster.partition(), leader_clock_at(second)}, true, 3);
        rule.look({5 - node, cluster.partition(), leader_clock_at(second)}, false, 3);
    }
    for (std::int64_t second = 1; second <= 40; ++second) {
        rule.look({2, cluster.partition(), leader_clock_at(second)}, true, 3);
        if (second % 8 == 0) {
            rule.on(ProcessEnded{2});
        }
    }

    CHECK_FALSE(cluster.fired("L10"));
}

TEST_CASE("L10: the rule looks at leaders that are not the preferred replica", "[sim]") {
    WatchedCluster cluster{3, 0, 3};
    CHECK_FALSE(LeaderReturns::applies(cluster.evidence(returning(Duration{}))));
    LeaderReturns active{cluster.evidence(returning(Duration{1'000'000'000}))};
    std::uint32_t const leader = GENERATE(1U, 2U);  // n1 is the preferred replica
    cluster.elect(leader);
    cluster.heartbeat(leader);

    std::uint64_t const before = cluster.violations.checks().of(Rule::l10);
    active.on(ReplicaStepped{cluster.at(leader, leader_clock_at(1))});
    CHECK(cluster.violations.checks().of(Rule::l10) - before == (leader == 1 ? 0U : 1U));
}

}  // namespace brokersim
