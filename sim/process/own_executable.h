// Finds the executable of this process.
#pragma once

#include <string>

namespace brokersim {

/// The path that starts this program again.
std::string own_executable();

}  // namespace brokersim
