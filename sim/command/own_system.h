// The program that brokersim_add_system() builds around the adapter of a user.
#pragma once

#include "sim/systems/system.h"

#include <string>

namespace brokersim {

/// shared: the folder of brokersim's own scenarios.
void become_program_of(sys::Description system, std::string shared);

}  // namespace brokersim
