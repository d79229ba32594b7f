// The post-mortem of one step: what a broker has miscounted, or sent too early.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

/// Requires that the logs of all brokers tell the truth (storage.h). Empty: nothing fits.
[[nodiscard]] Mechanisms wrong_step(const Evidence& evidence, const Scene& scene,
                                    const Breach& breach);

}  // namespace brokersim
