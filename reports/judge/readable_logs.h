// The logs as consumer groups meet them: which records a reader must get, and where a log ended.
#pragma once

#include "reports/history/running_maximum.h"
#include "reports/judge/judge_tables.h"

#include <vector>

namespace brokersim::reports {

class ReadableLogs {
public:
    explicit ReadableLogs(const Tables& tables);

    /// The message whose record is in the slot, or none. If ops name several, the drain decides.
    [[nodiscard]] std::uint32_t message_in(std::uint32_t slot) const;
    /// The slot of a record that a consumer got; none if the log legally lost that record (J7).
    [[nodiscard]] std::uint32_t slot_of(KeyId key, const Record& record) const;
    /// Whether retention, compaction or the deletion of the topic may have removed the record.
    [[nodiscard]] bool may_be_gone(KeyId key, std::uint32_t slot) const;
    /// Whether a reader that passes the slot must get its record.
    [[nodiscard]] bool is_due(KeyId key, std::uint32_t slot) const;
    /// The lowest position from which a reader gets no record below `offset`; 0 if no due record
    /// precedes it.
    [[nodiscard]] std::int64_t gap_start(KeyId key, std::int64_t offset) const;
    /// One past the highest offset that was acknowledged or polled before the op at `position`.
    [[nodiscard]] std::int64_t end_before(KeyId key, std::uint32_t position) const;

private:
    const Tables& tables_;
    std::vector<std::vector<std::int64_t>> due_;  // by key, ascending
    std::vector<RunningMaximum> ends_;            // by key
};

}  // namespace brokersim::reports
