// Compares a replay with its recorded run, or with a second replay.
#pragma once

#include "reports/results/bundle.h"
#include "sim/harness/subject.h"
#include "sim/process/exit_code.h"
#include "sim/run.h"

#include <string>
#include <vector>

namespace brokersim {

/// A run, and the state hash of each of its events.
struct Marked {
    RunResult result;
    std::vector<reports::EventMark> marks;
};
Marked run_marked(const Subject& subject);

struct Comparison {
    ExitCode code = ExitCode::ok;
    std::string text;
};
/// Compares the replay with the run that the subject's bundle recorded.
Comparison compare_with_record(const Subject& subject, const Marked& now);
/// Runs the subject once more and compares the two runs; for a subject that is not a bundle.
Comparison compare_with_itself(const Subject& subject, const Marked& now);

}  // namespace brokersim
