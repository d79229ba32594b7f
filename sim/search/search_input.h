// SearchInput: one run of a search.
#pragma once

#include "scenarios/src/format/variation.h"

#include <cstdint>

namespace brokersim {

struct SearchInput {
    std::uint32_t scenario = 0;  // index among the scenarios of the search
    std::uint64_t seed = 0;
    Variation variation = {};

    friend auto operator<=>(const SearchInput&, const SearchInput&) = default;
};

}  // namespace brokersim
