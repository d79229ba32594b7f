// Membership: the configurations in a node's log, and the one that an operator forces.
//
// A node uses a configuration as soon as it is in its log, and returns to the one before if that
// entry is truncated (Raft paper, section 6).
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/raft/configuration.h"
#include "broker_core/raft/log.h"

#include <optional>
#include <vector>

namespace broker::raft {

class Membership {
public:
    /// `first` applies at `start`, the start of the log.
    Membership(Member self, LogIndex start, Configuration first, Probes& probes)
        : probes_{probes}, self_{self}, history_{{start, std::move(first)}} {}

    /// The log of a node in the term `current` got this control entry.
    void note_configuration(LogIndex index, const Entry& entry, Term current);
    void forget_from(LogIndex first);
    void forget_before(LogIndex start);
    /// The snapshot has replaced the whole log.
    void reset(const Snapshot& snapshot);
    /// `target` applies until the log gets a configuration, or the no-op of a new leader. A restart
    /// forgets it.
    void force(Configuration target) { forced_ = std::move(target); }

    /// The configuration in use: the forced one, else logged().
    [[nodiscard]] const Configuration& current() const { return forced_ ? *forced_ : logged(); }
    /// Whether current() is a forced one, so that an election needs all of its voters.
    [[nodiscard]] bool is_forced() const { return forced_.has_value(); }
    /// The latest configuration in the log, committed or not, and its index.
    [[nodiscard]] const Configuration& logged() const { return history_.back().configuration; }
    [[nodiscard]] LogIndex changed_at() const { return history_.back().from; }
    /// The configuration before logged(); nullptr if the log no longer has it.
    [[nodiscard]] const Configuration* previous() const {
        return history_.size() > 1 ? &history_[history_.size() - 2].configuration : nullptr;
    }
    /// The configuration as of the entry `index`, which must be in the log or be its start.
    [[nodiscard]] const Configuration& configuration_at(LogIndex index) const;
    [[nodiscard]] const Member& self() const { return self_; }
    [[nodiscard]] bool is_voter() const { return current().is_voter(self_); }

private:
    struct ConfigurationAt {
        LogIndex from;
        Configuration configuration;
    };

    Probes& probes_;
    Member self_;
    /// Ascending; the first one applies at the start of the log. Never empty.
    std::vector<ConfigurationAt> history_;
    std::optional<Configuration> forced_;
};

/// Whether `term` follows from a forced configuration that is newer than the term `logged`.
bool is_forced_after(Term term, Term logged);

}  // namespace broker::raft
