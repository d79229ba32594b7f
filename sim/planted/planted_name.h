// The planted bug that this process runs.
#pragma once

namespace brokersim {

/// Name of the bug; empty in the clean program. Each program links one definition:
/// sim/command/planted.cpp or name_from_link.cpp.
const char* planted_name();

/// Names of the bugs that this program can run, separated by spaces. faults/mutants/merge.py
/// generates the definition.
const char* merged_bugs();

}  // namespace brokersim
