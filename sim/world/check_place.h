// Where a CHECK of the broker failed, as reports and signatures name it.
#pragma once

#include "broker_core/base/check.h"

#include <string>
#include <string_view>

namespace brokersim {

/// The path of the failed CHECK's source file, starting at broker_core/.
std::string_view file_of(const broker::CheckFailure& failure);

/// Returns "file.function". Known findings and bundles store this text in their signatures, so a
/// CHECK that has moved is still reported under its released name.
std::string place_of(const broker::CheckFailure& failure);

}  // namespace brokersim
