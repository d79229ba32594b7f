// L8: a broker gives back the disk space that it allocated and does not use.
//
// Segments are preallocated, and a process that dies leaves most of its last one empty. If the next
// start did not release that space, a broker that restarts often would fill its disk with zeros.
// The same holds for files that a snapshot has replaced or a crash has left. Checked once, when the
// cluster has settled.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/model/model.h"
#include "sim/rules/violation.h"
#include "sim/world/host.h"

namespace brokersim {

/// Requires that the broker serves and has been idle for a while.
void check_space(const Host& host, const Model& model, const Setting& setting,
                 Violations& violations);

}  // namespace brokersim
