// Names the place of a CHECK.
#include "sim/world/check_place.h"

#include <fmt/core.h>

namespace brokersim {

std::string_view file_of(const broker::CheckFailure& failure) {
    std::string_view file{failure.file};
    std::size_t const start = file.rfind("broker_core/");
    file.remove_prefix(start == std::string_view::npos ? 0 : start);
    return file;
}

std::string place_of(const broker::CheckFailure& failure) {
    std::string_view stem = file_of(failure);
    stem = stem.substr(stem.rfind('/') + 1);
    stem = stem.substr(0, stem.find('.'));
    return fmt::format("{}.{}", stem, failure.function);
}

}  // namespace brokersim
