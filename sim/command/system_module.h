// Loads the adapters that come with brokersim. They are modules, so that a program needs their
// libraries only when a scenario names them.
#pragma once

#include "sim/systems/system.h"

#include <expected>
#include <string>

namespace brokersim {

/// A LoadSystem. In a build folder, it first builds a module that is missing or out of date.
std::expected<sys::Description, std::string> load_system_module(const std::string& name);

}  // namespace brokersim
