// Finds the executable of this process.
#pragma once

#include <string>

namespace brokersim {

/// The absolute path that starts this program again. If the process was started through a symbolic
/// link in the folder of its executable, this is that link, since its name may select a planted
/// bug.
std::string own_executable();

}  // namespace brokersim
