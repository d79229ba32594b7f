// Turns the fates of records into the findings and the sums of a group.
#pragma once

#include "reports/judge/judge_rules.h"
#include "reports/judge/record_fates.h"

#include <span>

namespace brokersim::reports {

/// Adds GROUP_SKIP and the notes for the runs of one key.
void report_runs(const Tables& tables, const ConsumerGroup& group, KeyId key,
                 std::span<const RecordFates::Run> runs, Findings& findings);

/// Counts each acknowledged message of the keys that the group reads. fates: by key, concluded;
/// nullptr for other keys.
void count_messages(const Tables& tables, const ReadableLogs& logs,
                    std::span<const RecordFates* const> fates, GroupAccount& account);

}  // namespace brokersim::reports
