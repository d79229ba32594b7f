// brokersim-regressed: a brokersim that takes its broker for clean, although it has the planted
// bugs that the variable BROKERSIM_REGRESSIONS lists, separated by commas. Its campaigns are those
// of a team that has just merged a mistake.
#include "sim/planted/planted_name.h"

#include <cstdlib>
#include <string>

namespace brokersim {

const char* planted_name() {
    return "";
}

bool is_planted(std::string_view name) {
    const char* const listed = std::getenv("BROKERSIM_REGRESSIONS");
    return listed != nullptr &&
           (',' + std::string{listed} + ',').find(',' + std::string{name} + ',') !=
               std::string::npos;
}

}  // namespace brokersim
