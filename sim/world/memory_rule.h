// L8: a broker frees the memory of finished work. Checked once, when the cluster has settled.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/model/model.h"
#include "sim/rules/violation.h"
#include "sim/world/host.h"

namespace brokersim {

/// Requires that the broker serves and has been idle for a while.
void check_memory(const Host& host, const Model& model, const Setting& setting,
                  Violations& violations);

}  // namespace brokersim
