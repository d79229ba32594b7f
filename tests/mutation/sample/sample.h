// A stand-in for the broker, with mutations of every outcome.
#pragma once

#include <cstdint>

namespace sample {

struct Answer {
    int checked = 0;    // a run fails unless it is 3
    int unchecked = 0;  // only changes the trace hash
};
Answer answer(std::uint64_t seed);

}  // namespace sample
