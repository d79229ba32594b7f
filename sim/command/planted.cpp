// The name of the bug planted in this executable. It has a section of its own, so that the build
// can write another name into a copy of the executable (faults/mutants/CMakeLists.txt).
#include "sim/planted/planted_name.h"

#ifndef BROKERSIM_MUTANT
#define BROKERSIM_MUTANT ""
#endif

namespace brokersim {

const char* planted_name() {
    [[gnu::section(".planted_name")]] static const char name[256] = BROKERSIM_MUTANT;
    return name;
}

}  // namespace brokersim
