// Which scenarios are about a failover.
#include "sim/live/failover.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

Failover failover_after(const Element& fault, const ExpectSpec& expect = {},
                        std::uint32_t replicas = 3) {
    return failover_of(expect, {{.replication_factor = replicas}}, {fault});
}

Element fault_on(TargetKind target, FaultKind kind) {
    return {.kind = kind, .target = {.kind = target}};
}

TEST_CASE("a script that takes a leader out provokes a failover") {
    CHECK(failover_after(fault_on(TargetKind::leader, fault_kind("pause"))) == Failover::provoked);
    CHECK(failover_after(fault_on(TargetKind::leader, fault_kind("crash"))) == Failover::provoked);
    CHECK(failover_after(fault_on(TargetKind::all, fault_kind("rolling_restart"))) ==
          Failover::provoked);
    CHECK(failover_after({.kind = fault_kind("partition"), .shape = Shape::leader}) ==
          Failover::provoked);
}

TEST_CASE("other faults, and leaders without followers, promise no failover") {
    Element drawn = fault_on(TargetKind::leader, fault_kind("crash"));
    drawn.scripted = false;
    CHECK(failover_after(drawn) == Failover::none);
    CHECK(failover_after(fault_on(TargetKind::follower, fault_kind("crash"))) == Failover::none);
    CHECK(failover_after(fault_on(TargetKind::leader, fault_kind("delay"))) == Failover::none);
    CHECK(failover_after(fault_on(TargetKind::leader, fault_kind("crash")), {}, 1) ==
          Failover::none);
}

TEST_CASE("the probe of an election expects a failover only if a leader is taken out") {
    ExpectSpec const elects{.reaches = {"leader_elected"}};
    CHECK(failover_after(fault_on(TargetKind::leader, fault_kind("crash")), elects) ==
          Failover::expected);
    CHECK(failover_after(fault_on(TargetKind::follower, fault_kind("crash")), elects) ==
          Failover::none);
}

}  // namespace
}  // namespace brokersim
