// mutation_test.py lists the outcome of each mutation of this file.
#include "tests/mutation/sample/sample.h"

#include "broker_core/base/check.h"

namespace sample {

Answer answer(std::uint64_t seed) {
    constexpr int rounds = sizeof(seed) > 1 ? 2 : 0;
    Answer result;
    int volatile round = 0;
    while (round < rounds) {
        round = round + 1;
    }
    result.checked = 1;
    CHECK(result.checked == 1 && round == rounds);
    result.checked += 2;
    result.unchecked = 0;
    if (seed % 16 == 0 && (seed == 0 || round == 0)) {
        result.checked = 0;
    }
    result.unchecked += seed % 2 == 0 ? 1 : 0;
    return result;
}

}  // namespace sample
