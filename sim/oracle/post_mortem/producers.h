// The post-mortem of a table of producers: why it lets a batch in that it should know or refuse.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

/// Whether a table of this broker has expired or forgotten producers too early. Empty: none has.
[[nodiscard]] Mechanisms early_expiry(const Evidence& evidence, const Scene& scene);

/// How a broker's table differs from the fold of its log. base: the table in the snapshot that the
/// log begins with; nullptr: there is none.
[[nodiscard]] Mechanisms table_difference(const broker::partition::ProducerState& table,
                                          const broker::partition::ProducerState& fold,
                                          const broker::partition::ProducerState* base);

}  // namespace brokersim
