// Asks the kernel for the path of the executable.
#include "sim/process/own_executable.h"

#include <filesystem>

namespace brokersim {

std::string own_executable() {
    std::error_code error;
    return std::filesystem::read_symlink("/proc/self/exe", error).string();
}

}  // namespace brokersim
