// Where a CHECK of the broker failed, as reports and signatures name it.
#pragma once

#include "broker_core/base/check.h"

#include <string>
#include <string_view>

namespace brokersim {

/// The path from broker_core/ on.
std::string_view file_of(const broker::CheckFailure& failure);

/// "file.function". Known findings and bundles store it in their signatures, so a CHECK that moves
/// keeps the place that it was released with.
std::string place_of(const broker::CheckFailure& failure);

}  // namespace brokersim
