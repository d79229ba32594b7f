// Reads environment variables for commands. No run depends on them.
#pragma once

#include <cstdlib>
#include <string>

namespace brokersim {

/// The value of a variable; empty if there is none.
inline std::string environment(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

}  // namespace brokersim
