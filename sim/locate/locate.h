// locate: which functions of the broker probably hold the bug behind a kind of failure.
#pragma once

#include "sim/findings/subject.h"
#include "sim/locate/suspicion.h"

namespace brokersim {

struct Located {
    std::string group;       // the failures' signature group (reports/results/groups.h)
    std::uint64_t seed = 0;  // the seed of the first failure
    std::uint64_t runs = 0;
    std::uint64_t failures = 0;
    std::vector<SuspectFunction> functions;  // the most suspicious one first
};

/// Plays the subject's scenario with these seeds, of which the first has the subject's fault plan.
/// Only failures that resemble the first failure count. Requires has_coverage().
Located locate(const Subject& subject, std::span<const std::uint64_t> seeds,
               const StopSignal& stop);

}  // namespace brokersim
