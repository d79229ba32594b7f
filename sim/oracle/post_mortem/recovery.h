// The post-mortem of a start: how a broker came to recover something else than its disk holds.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

/// Requires that the broker still recovers. Empty: the rule is not about that, or nothing fits.
[[nodiscard]] Mechanisms wrong_recovery(const Evidence& evidence, const Scene& scene,
                                        const Breach& breach);

}  // namespace brokersim
