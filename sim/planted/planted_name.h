// The planted bug that this process runs.
#pragma once

#include <string_view>

namespace brokersim {

/// Name of the bug; empty in the clean program. Each program links one definition:
/// sim/command/planted.cpp or name_from_link.cpp.
const char* planted_name();

/// Whether a bug that merge.py has put behind a switch is on. Normally that is the
/// bug of planted_name(), but tests/bench/regressed.cpp has bugs that the program does not know of.
bool is_planted(std::string_view name);

/// Names of the bugs that this program can run, separated by spaces. faults/mutants/merge.py
/// generates the definition.
const char* merged_bugs();

}  // namespace brokersim
