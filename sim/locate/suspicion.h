// Suspicion: which code ran before failures and rarely runs otherwise (spectrum-based fault
// localisation, with the steps of brokers in place of test cases).
#pragma once

#include "sim/coverage/symbols.h"
#include "sim/locate/step_recorder.h"

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

namespace brokersim {

class Suspicion {
public:
    /// steps: the last ones before a failure, the newest one first.
    void add(const std::deque<CoveredStep>& steps, const UsualCode& usual);

    /// By block: the surprisal, in bits, of its running just before a failure, averaged over the
    /// failures.
    [[nodiscard]] std::vector<double> of_blocks() const;

private:
    std::vector<double> sums_;
    std::uint64_t failures_ = 0;
};

struct SuspectFunction {
    CodePlace place;  // its most suspicious line
    double bits = 0;
};

/// Ranks the functions, the most suspicious one first. bits and places are indexed by block.
std::vector<SuspectFunction> rank_functions(const std::vector<double>& bits,
                                            const std::vector<CodePlace>& places);

}  // namespace brokersim
