// Assesses whether a count of lost messages is trustworthy, and computes what a naive comparison of
// bare ids (ids without their run) would report.
//
// If a reader stops early, or a log has records of another run, "acked minus read" measures the
// reader, not the broker. In docs/design/incident.md, a test reported 71 of 100 messages read and
// 62 missing, which is possible only if it read at least 33 ids that the run never sent.
#pragma once

#include "reports/finding.h"
#include "reports/history.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

/// Records of one other run that were read in this history (kind foreign_run).
struct ForeignRun {
    std::string run;
    std::int64_t records = 0;
};

/// The counts that a naive test script would print, which compares the sets of sent and received
/// ids and ignores which run they belong to.
struct BareIds {
    std::int64_t sent = 0;            // distinct ids acknowledged
    std::int64_t received = 0;        // distinct ids read
    std::int64_t missing = 0;         // sent minus received, as sets
    std::int64_t duplicates = 0;      // records read minus distinct ids read
    std::int64_t unacknowledged = 0;  // distinct ids read that were sent, and not acknowledged
};

/// Counts of what was read, and the reasons not to believe a loss figure. There are no reasons if
/// all keys were drained and no record of another run was read.
struct Trust {
    std::vector<std::string> reasons;      // in words, for "not trustworthy: ..."
    std::vector<ForeignRun> foreign_runs;  // most records first, then by name
    std::int64_t read = 0;                 // distinct (offset, value) pairs polled or drained
    std::int64_t sampled = absent;         // records up to the sampled ends; absent: not sampled
    std::int64_t own = 0;                  // distinct messages read that this history sent
    std::int64_t extra_copies = 0;
    std::int64_t foreign = 0;  // records of other runs
    std::int64_t unknown = 0;  // other records that no client of this history sent
    std::int64_t corrupt = 0;
    BareIds bare;
    std::string final_read;  // headline remark on a gap in the final read (final_reads.h), or empty

    [[nodiscard]] bool trustworthy() const { return reasons.empty(); }
};

/// Compares the history with its judgement. A value belongs to another run if it has the form
/// RUN/CLIENT/SEQUENCE and this history sent no message of RUN.
[[nodiscard]] Trust assess_trust(const History& history, const Judgement& judgement);

}  // namespace brokersim::reports
