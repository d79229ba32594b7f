// LeaderLineage: on which leader's log each leader has built, and which losses that excuses.
//
// An entry on a quorum can still be replaced by a leader whose log ends in a later term (Raft
// paper, figure 8). Only a commit in a term above that one prevents it. So after a legal loss, a
// leader may lack an entry that every voter stores again, or that none has ever lost, if:
//   - its log ends in a later term than that of the entry. The leader of that term lacked the
//     entry, too, and its own election was legal; and
//   - a legal loss has taken the first entry of each leader in between that committed one.
#pragma once

#include "sim/oracle/loss_ledger.h"
#include "sim/oracle/model/info_log.h"

#include <cstdint>
#include <map>
#include <optional>

namespace brokersim {

/// Tracks the leaders of one partition. `log` is always the leader's log.
class LeaderLineage {
public:
    void on_elected(Term term, const InfoLog& log, bool after_legal_loss);
    /// The leader lacks a committed entry without an excuse, so it passes none on.
    void on_unexcused(Term term) { leaders_[term].unexcused = true; }
    void on_first_commit(Term term, const InfoLog& log);
    /// Whether this leader lacks the entry at `index` of term `written`, and may do so.
    /// LossLedger::any_term: one since the last commit.
    [[nodiscard]] bool excuses(const LossLedger& losses, PartitionId partition, LogIndex index,
                               Term written, Term leader) const;

private:
    struct Leader {
        LogIndex first_own;
        Term built_on;  // of the entry before
        bool after_legal_loss = false;
        bool unexcused = false;
        std::optional<std::uint64_t> committed = {};  // the chain of its first entry
    };

    [[nodiscard]] bool lacks(Term leader, LogIndex index, Term written) const;

    std::map<Term, Leader> leaders_;
};

}  // namespace brokersim
