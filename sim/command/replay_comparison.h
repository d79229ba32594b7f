// Whether a run repeats itself, or what was recorded of it.
#pragma once

#include "reports/results/bundle.h"
#include "sim/harness/subject.h"
#include "sim/process/exit_code.h"
#include "sim/run/run.h"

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
/// With the recorded run of a bundle.
Comparison compare_with_record(const Subject& subject, const Marked& now);
/// For a subject without a recorded run: runs it once more.
Comparison compare_with_itself(const Subject& subject, const Marked& now);

}  // namespace brokersim
