// Where a CHECK of the broker failed, as reports and signatures name it.
#pragma once

#include "broker_core/base/check.h"

#include <string>
#include <string_view>

namespace brokersim {

/// The path of the failed CHECK's source file, starting at broker_core/.
std::string_view file_of(const broker::CheckFailure& failure);

/// Returns "file.function", for signatures.
std::string place_of(const broker::CheckFailure& failure);

}  // namespace brokersim
