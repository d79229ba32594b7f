// Keeps the indexes and the members in step with the entries (Raft paper 5.3 and 7).
#include "broker_core/raft/replicated_log.h"

#include "broker_core/base/check.h"

namespace broker::raft {

ReplicatedLog::ReplicatedLog(const Config& config, Log entries, const Ballot& ballot, Ready& ready,
                             Probes& probes)
    : ballot_{ballot},
      ready_{ready},
      probes_{probes},
      unsynced_quorum_{config.unsynced_quorum},
      entries_{std::move(entries)},
      membership_{config.self, start(),
                  start() == LogIndex{} ? config.bootstrap : entries_.snapshot().configuration,
                  probes},
      commit_{start()},
      stable_{last_index()},
      synced_{last_index()},
      anchor_{start()} {
    for (LogIndex index = entries_.first_index(); index <= last_index(); ++index) {
        if (const Entry& entry = entries_.at(index); entry.control) {
            membership_.note_configuration(index, entry, ballot_.term());
        }
    }
}

void ReplicatedLog::append(Entry entry) {
    LogIndex const index = last_index().next();
    if (entry.control) {
        membership_.note_configuration(index, entry, ballot_.term());
    }
    entries_.append(std::move(entry));
    if (!ready_.append_from) {
        ready_.append_from = index;
    }
}

void ReplicatedLog::truncate(LogIndex first) {
    CHECK(!ready_.append_from);  // the broker performs truncations before appends
    membership_.forget_from(first);
    entries_.truncate(first);
    stable_ = std::min(stable_, first.previous());
    synced_ = std::min(synced_, first.previous());
    ++generation_;
    ready_.truncate_from = first;
}

void ReplicatedLog::install(Snapshot snapshot) {
    LogIndex const index = snapshot.index;
    CHECK(!ready_.append_from);
    CHECK(!ready_.truncate_from);
    // With another mark, a recovery would take the old entries for those behind the snapshot.
    CHECK_KEPT(!entries_.matches(index, snapshot.term));
    CHECK_KEPT(index > anchor());
    if (index <= last_index()) {
        probes_.reached(Probe::snapshot_ends_in_conflict);
    }
    membership_.reset(snapshot);
    entries_.reset(std::move(snapshot));
    stable_ = LogIndex{};
    synced_ = LogIndex{};
    // Leaders take snapshots only of permanently committed entries. Other entries that a quorum
    // without syncs had committed are discarded with the log.
    commit_ = anchor();
    anchor_ = index;
    ++generation_;
    ready_.install = true;
    commit_to(index);
    probes_.reached(Probe::snapshot_installed);
}

Snapshot ReplicatedLog::snapshot_at(LogIndex index, Bytes state) const {
    CHECK(index >= start());
    CHECK(index <= anchor());
    Term const term = entries_.term_at(index);
    return Snapshot{index, term, membership_.configuration_at(index), std::move(state),
                    entries_.terms_up_to(index)};
}

void ReplicatedLog::compact(Snapshot snapshot) {
    CHECK(snapshot.index <= anchor());
    if (snapshot.index <= start()) {
        return;
    }
    membership_.forget_before(snapshot.index);
    entries_.compact(std::move(snapshot));
    probes_.reached(Probe::log_compacted);
}

bool ReplicatedLog::on_durable(const DurableLog& durable) {
    // The entry may have been truncated and appended again since the sync was submitted (the ABA
    // problem of asynchronous storage): a proof counts only for the log that it was made for.
    if (durable.generation() != generation_ || !entries_.matches(durable.index(), durable.term())) {
        return false;
    }
    stable_ = std::max(stable_, durable.index());
    if (durable.survives() == Survives::power_loss) {
        synced_ = std::max(synced_, durable.index());
    }
    return true;
}

void ReplicatedLog::commit_to(LogIndex index) {
    if (index <= commit_) {
        return;
    }
    CHECK(index <= last_index());
    commit_ = index;
    ready_.commit = index;
    probes_.reached(Probe::raft_committed);
}

void ReplicatedLog::lower_commit(LogIndex first) {
    if (first > commit_) {
        return;
    }
    CHECK_KEPT(first > anchor());
    commit_ = first.previous();
    probes_.reached(Probe::committed_cut);
}

bool ReplicatedLog::anchor_to(LogIndex index) {
    LogIndex const before = anchor_;
    anchor_ = std::max(anchor_, std::min(index, commit_));
    return anchor_ != before;
}

}  // namespace broker::raft
