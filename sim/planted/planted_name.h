// The name of the planted bug, which each executable defines for itself (sim/command/planted.cpp).
#pragma once

namespace brokersim {

/// "" in an executable without a planted bug.
const char* planted_name();

}  // namespace brokersim
