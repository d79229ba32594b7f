// The post-mortem of reads: how a broker came to read something else from its disk than it wrote.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

/// Empty: terms and votes of this broker are plausible, in memory and on disk.
[[nodiscard]] Mechanisms garbled_hard_state(const Evidence& evidence, const Scene& scene);

/// Empty: this broker has noticed every wrong read since its recoveries.
[[nodiscard]] Mechanisms missed_damage(const Evidence& evidence, const Scene& scene);

/// Requires that the broker still recovers. Empty: the rule is not about that, or nothing fits.
[[nodiscard]] Mechanisms wrong_recovery(const Evidence& evidence, const Scene& scene,
                                        const Breach& breach);

}  // namespace brokersim
