// The post-mortem of a cluster that makes no progress: what one of its brokers waits for.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

// Each is empty if nothing fits this broker.

/// The broker asks for a wake-up at a time that is over, so it spins.
[[nodiscard]] Mechanisms overdue_timer(const Evidence& evidence, const Scene& scene);
[[nodiscard]] Mechanisms endless_snapshot(const Evidence& evidence, const Scene& scene);
[[nodiscard]] Mechanisms leaked_bytes(const Evidence& evidence, const Scene& scene);
[[nodiscard]] Mechanisms recurring_damage(const Evidence& evidence, const Scene& scene);
[[nodiscard]] Mechanisms lost_member(const Evidence& evidence, const Scene& scene);
[[nodiscard]] Mechanisms lagging_follower(const Evidence& evidence, const Scene& scene);

}  // namespace brokersim
