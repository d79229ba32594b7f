// Copies the table of offsets to the end of its log, so that the records before can be deleted.
//
// The copy is made in portions, between which the broker serves its clients and groups go on
// committing. The table holds committed records only. Where the log has a newer record that is not
// committed yet, a copy behind it would bring the old offset back, so that key is left out.
#pragma once

#include "broker_core/groups/offset_table.h"

#include <deque>
#include <set>
#include <vector>

namespace broker::groups {

/// A batch of offsets that is in the log, and not yet in the table.
struct PendingBatch {
    LogIndex index;
    Bytes bytes;
};

/// The keys whose offsets these batches commit or delete.
std::set<OffsetKey> keys_of(const std::deque<PendingBatch>& pending);

class OffsetRewrite {
public:
    /// The next batches to append; perhaps none. The caller must keep the log from the first batch
    /// on that was pending at the first call. Requires !is_complete().
    std::vector<Bytes> next_portion(const OffsetTable& table,
                                    const std::deque<PendingBatch>& pending,
                                    const GroupTuning& tuning = {});
    /// Whether every key was copied or left out.
    [[nodiscard]] bool is_complete() const { return complete_; }

private:
    OffsetKey next_;  // the first one of the next portion, if the table still has it
    bool complete_ = false;
};

}  // namespace broker::groups
