// Compares a replay with the run that a bundle or a pin has recorded.
#pragma once

#include "reports/results/bundle.h"
#include "reports/results/results.h"
#include "sim/process/exit_code.h"

#include <string>
#include <vector>

namespace brokersim {

struct Comparison {
    ExitCode code = ExitCode::ok;  // that of the replay's verdict, or nondeterminism
    bool is_same_failure = false;
    std::string text;
};

/// effective: the ids of the faults that took effect in the replay. place: where the two runs
/// diverge, such as "at event 7", if the caller knows. Of a run that crashes or hangs only the
/// signature counts, because it has no trace hash.
Comparison compare_with_record(const reports::Repro& then, const reports::SeedResult& now,
                               const std::vector<std::string>& effective,
                               const std::string& place = "");

}  // namespace brokersim
