// Fixes the planted bug of a program at compile time: none in brokersim, and the bug of the patch
// in a program that `mutants run --patch` builds.
#include "sim/planted/planted_name.h"

#ifndef BROKERSIM_MUTANT
#define BROKERSIM_MUTANT ""
#endif

namespace brokersim {

const char* planted_name() {
    return BROKERSIM_MUTANT;
}

bool is_planted(std::string_view name) {
    return name == planted_name();
}

}  // namespace brokersim
