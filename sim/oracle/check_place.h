// Where a CHECK of the broker failed, as reports and signatures name it.
#pragma once

#include "broker_core/base/check.h"

#include <string>
#include <string_view>

namespace brokersim {

/// The path of the failed CHECK's source file, starting at broker_core/.
inline std::string_view file_of(const broker::CheckFailure& failure) {
    std::string_view const file{failure.file};
    std::size_t const start = file.rfind("broker_core/");
    return file.substr(start == std::string_view::npos ? 0 : start);
}

/// Returns "file.function", for signatures.
inline std::string place_of(const broker::CheckFailure& failure) {
    std::string_view const name = file_of(failure).substr(file_of(failure).rfind('/') + 1);
    return std::string{name.substr(0, name.find('.'))} + "." + failure.function;
}

}  // namespace brokersim
