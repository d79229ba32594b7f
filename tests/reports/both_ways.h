// Judges a history with the fast path and without, so that a test of the judge tests both.
#pragma once

#include "reports/judge/judge_clean.h"

namespace brokersim::tests {

/// The result of the rules; an error if the fast path has another one.
inline tl::expected<reports::Judgement, reports::JudgeError> judge_both_ways(
    const reports::History& history) {
    auto expected = reports::judge_by_rules(history);
    auto const clean = reports::judge_clean(history);
    if (clean && (!expected || to_json(*clean) != to_json(*expected) ||
                  clean->looked_at != expected->looked_at)) {
        return tl::unexpected{reports::JudgeError{.kind = reports::JudgeError::Kind::malformed,
                                                  .text = "the fast path of the judge differs"}};
    }
    if (expected) {
        expected->unpack();
    }
    return expected;
}

}  // namespace brokersim::tests
