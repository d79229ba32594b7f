// Selects a planted bug of the broker by the variable BROKERSIM_DEFECT, in a program of tests.
#include "sim/planted/planted_name.h"

#include <cstdlib>

namespace brokersim {

bool is_planted(std::string_view name) {
    const char* const chosen = std::getenv("BROKERSIM_DEFECT");
    return chosen != nullptr && name == chosen;
}

}  // namespace brokersim
