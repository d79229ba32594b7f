// Rules 25 to 27: the commits and deletions of one group, and the reads that must agree with them.
#pragma once

#include "reports/judge/judge_rules.h"
#include "reports/judge/offset_register.h"
#include "reports/judge/record_fates.h"

#include <map>
#include <optional>

namespace brokersim::reports {

class GroupOffsets {
public:
    /// How a member learned where to begin.
    enum class Source : std::uint8_t {
        answer,  // a `committed` op
        poll,    // its first records
        reset,   // a `reset` op, so it found no offset or one that is out of range
    };
    enum class Progress : std::uint8_t { not_started, has_received };

    GroupOffsets(const Tables& tables, const ReadableLogs& logs, const ConsumerGroup& group,
                 Findings& findings);

    /// Finds the write behind a read, or adds an anomaly. Requires reads in the order of their end.
    /// Progress: whether the group has received a record of the key.
    Origin explain(KeyId key, OffsetRead given, Source source, Progress progress);
    /// Whether a commit of the key was acknowledged before that op.
    [[nodiscard]] bool has_committed(KeyId key, std::uint32_t before) const;
    /// Whether the history lists the commits of the members.
    [[nodiscard]] bool knows_commits() const { return knows_commits_; }

private:
    struct Partition {
        OffsetRegister writes;
        std::size_t deletions = 0;  // how many of the group's it has among its writes
        std::uint32_t first_commit = none;
        /// The first read, if it showed an offset that was committed before the history.
        std::optional<OffsetRead> inherited;
        bool is_read = false;
    };

    /// The last op of a call; for the offsets of a committed transaction, the op that shows that.
    [[nodiscard]] std::uint32_t end_of(const Call& call) const;
    void add_commit(const Call& call, std::uint32_t visible_from);
    void add_write(KeyId key, OffsetWrite write);
    /// Adds the deletions that the partition lacks, which precede all its later writes.
    void catch_up(Partition& partition) const;
    Partition& sealed(KeyId key);
    [[nodiscard]] std::optional<Origin> implied_reset(KeyId key, const OffsetRead& read,
                                                      Source source, Progress progress);
    [[nodiscard]] static bool may_be_inherited(const Partition& partition, const OffsetRead& read);
    void report(KeyId key, const OffsetRead& read, const Partition& partition);

    const Tables& tables_;
    const History& history_;
    const ReadableLogs& logs_;
    const ConsumerGroup& group_;
    Findings& findings_;
    std::map<KeyId, Partition> partitions_;
    std::vector<OffsetWrite> deletions_;
    bool knows_commits_ = false;
    bool has_blind_commit_ = false;  // a commit may have been stored, and no line has its offsets
};

}  // namespace brokersim::reports
