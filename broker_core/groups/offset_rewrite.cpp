// Walks through the table in the order of its keys.
#include "broker_core/groups/offset_rewrite.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker::groups {

std::set<OffsetKey> keys_of(const std::deque<PendingBatch>& pending) {
    std::set<OffsetKey> keys;
    for (const PendingBatch& batch : pending) {
        add_keys(partition::RecordBatchView{batch.bytes}, keys);
    }
    return keys;
}

std::vector<Bytes> OffsetRewrite::next_portion(const OffsetTable& table,
                                               const std::deque<PendingBatch>& pending,
                                               const GroupTuning& tuning) {
    CHECK(!complete_);
    std::set<OffsetKey> const superseded = keys_of(pending);
    std::uint64_t pending_bytes = 0;
    for (const PendingBatch& batch : pending) {
        pending_bytes += batch.bytes.size();
    }
    // The copy keeps pace with the commits; otherwise the log would outgrow it.
    std::uint64_t left = std::max(tuning.rewrite_portion_bytes, pending_bytes);
    OffsetBatches batches{tuning};
    for (auto at = table.groups().lower_bound(next_.first); at != table.groups().end(); ++at) {
        const auto& [group, offsets] = *at;
        auto offset = group == next_.first ? offsets.lower_bound(next_.second) : offsets.begin();
        for (; offset != offsets.end(); ++offset) {
            const auto& [of, committed] = *offset;
            if (left == 0) {
                next_ = OffsetKey{group, of};
                return batches.take();
            }
            if (!superseded.contains({group, of})) {
                batches.commit(group, of, committed);
                left -= std::min(left, record_bytes(group, of, committed));
            }
        }
    }
    complete_ = true;
    return batches.take();
}

}  // namespace broker::groups
