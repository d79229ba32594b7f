// Creates a data directory.
#pragma once

#include "broker_core/base/result.h"

#include <string>

namespace broker::posix {

/// Creates the directory, and its parents, if they do not exist, and makes their names durable: a
/// power loss would otherwise take them with everything in them. Errors: io_error.
Result<void> make_directory(const std::string& path);

}  // namespace broker::posix
