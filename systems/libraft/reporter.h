// Reporter: derives the facts of a node from the public fields of its `struct raft`.
#pragma once

#include "systems/libraft/store.h"

#include <vector>

namespace libraft {

class Reporter {
public:
    Reporter(sys::Facts& facts, const raft& state, const Store& store)
        : facts_{facts}, raft_{state}, store_{store} {}

    /// Reports what has changed. Call it whenever libraft returns.
    void report();

private:
    [[nodiscard]] raft_index last_index() const;
    /// Requires that the log in memory has the entry.
    [[nodiscard]] const raft_entry& entry(raft_index index) const;
    [[nodiscard]] bool is_stored(raft_index index) const;
    void report_log();
    void report_members();

    sys::Facts& facts_;
    const raft& raft_;
    const Store& store_;
    // What was reported.
    raft_index snapshot_ = 0;
    std::vector<raft_term> terms_ = {0};  // by index, up to the end of the log
    raft_index stored_ = 0;
    raft_index committed_ = 0;
    raft_index applied_ = 0;
    std::uint64_t roles_ = 0;  // two bits for each node
};

}  // namespace libraft
