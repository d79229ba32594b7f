// ReachTracker: turns the blocks that runs have executed into the result lines of
// reports/results/reached_code.h.
#pragma once

#include "reports/results/reached_code.h"
#include "sim/coverage/changed_lines.h"
#include "sim/search/feedback.h"

#include <cstdint>
#include <set>
#include <unordered_map>
#include <vector>

namespace brokersim {

class ReachTracker {
public:
    ReachTracker(const CodeMap& map, const ChangedLines& changed);

    /// The lines that count, without times.
    [[nodiscard]] const reports::ReachedCode& code() const { return code_; }
    /// The blocks at which a search should aim: those of the changed lines, and of the lines before
    /// them in their functions, by which a run may come to them.
    [[nodiscard]] const std::set<std::uint64_t>& aims() const { return aims_; }

    void add(const Feedback& feedback);
    /// The lines that runs have first reached since the last call.
    [[nodiscard]] std::vector<reports::FileAndLine> take_new();

private:
    reports::ReachedCode code_;
    std::set<std::uint64_t> aims_;
    /// The lines of each block that has not run yet.
    std::unordered_map<std::uint64_t, std::vector<reports::FileAndLine>> awaited_;
    std::set<reports::FileAndLine> reached_;
    std::vector<reports::FileAndLine> new_;
};

}  // namespace brokersim
