// The post-mortem of one step: what a broker has miscounted, or sent too early.
#pragma once

#include "broker_core/base/check.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

/// Requires that the logs of all brokers tell the truth (storage.h). Empty: nothing fits.
[[nodiscard]] Mechanisms wrong_step(const Evidence& evidence, const Scene& scene,
                                    const Breach& breach);

/// A node has answered a linearizable read although another one leads. deposed: its replica;
/// nullptr: it has none any more.
[[nodiscard]] Mechanisms unconfirmed_read(const broker::Replica* deposed);

/// What the condition of a failed CHECK says by itself.
[[nodiscard]] Mechanisms failed_precondition(const broker::CheckFailure& failure);

}  // namespace brokersim
