// The program that brokersim_add_system() builds around the adapter of a user.
#pragma once

#include "sim/systems/system.h"

#include <string>

namespace brokersim {

/// Only such a program defines this. It runs before the command line is read.
[[gnu::weak]] void prepare_own_program();

/// shared: the folder of brokersim's own scenarios.
void become_program_of(sys::Description system, std::string shared);

}  // namespace brokersim
