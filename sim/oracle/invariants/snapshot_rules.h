// SnapshotRules: what a snapshot says, and the table of producers that goes into it. Checks R22,
// R23 and B10.
#pragma once

#include "broker_core/base/hash.h"
#include "sim/oracle/invariants/checker.h"

#include <map>

namespace brokersim {

class SnapshotRules : Checker {
public:
    using Checker::Checker;

    void on(const Installing& e) {
        require("R23", e.state().leads_in != e.raft().term(), e.node,
                "leads {} in term {} and took a snapshot from another node", e.model.name,
                e.raft().term());
        require("R22", e.raft().log().start() > e.state().commit, e.node,
                "took a snapshot of {} at index {}, and had committed {}", e.model.name,
                e.raft().log().start(), e.state().commit);
    }

    void on(const SnapshotAdopting& e) {
        const broker::raft::Snapshot& snapshot = e.raft().log().snapshot();
        const InfoLog& history = e.model.history_of(snapshot.index, snapshot.term);
        bool const has_place =
            require("R22.place", history.holds(snapshot.index, snapshot.term), e.node,
                    "has a snapshot of {} at (index {}, term {}), which is no committed entry",
                    e.model.name, snapshot.index, snapshot.term);
        require("R22", snapshot.configuration == history.members(snapshot.index), e.node,
                "has a snapshot of {} at index {} with other members than the log has there",
                e.model.name, snapshot.index);
        if (!has_place || &history != &e.model.committed) {
            return;
        }
        std::uint64_t const hash = broker::hash_bytes(broker::raft::encode_snapshot(snapshot));
        auto const [first, is_new] =
            hashes_.try_emplace({e.model.id, snapshot.index, snapshot.term}, hash, e.node);
        require("R22.content", first->second.first == hash, e.node,
                "has another snapshot of {} at index {} than n{}", e.model.name, snapshot.index,
                first->second.second);
        if (is_new) {
            auto const state = state_of(e);
            auto const wrong =
                state ? e.model.producers.differing(snapshot.index, state->producers) : -1;
            require("R22.producers", !wrong, e.node,
                    "has a snapshot of {} at index {} that is wrong about producer {} (-1: it "
                    "cannot be read)",
                    e.model.name, snapshot.index, wrong.value_or(0));
        }
    }

    void on(const Elected& e) { check_producers(e); }
    void on(const ReplicaSettled& e) { check_producers(e); }

private:
    /// The table of producers up to an entry, so that the next check folds only what is new.
    struct Fold {
        LogIndex last;
        Term term;
        broker::partition::ProducerState table;
    };

    [[nodiscard]] broker::Result<broker::PartitionState> state_of(const AtReplica& e) const {
        return broker::decode_partition_state(e.raft().log().snapshot().state,
                                              e.raft().log().start(),
                                              broker::producer_options(tuning_.broker));
    }

    void check_producers(const AtReplica& e) {
        const broker::raft::Log& log = e.raft().log();
        std::optional<Fold>& fold = folds_[e];
        // (index, term) names one history (R3), so what was folded of it stays folded.
        if (!fold || fold->last < log.start() || fold->last > log.last_index() ||
            log.term_at(fold->last) != fold->term) {
            auto state = state_of(e);
            if (!state) {
                require("R22.unreadable", false, e.node, "has a snapshot of {} that cannot be read",
                        e.model.name);
                return;
            }
            fold.emplace(Fold{log.start(), Term{}, std::move(state->producers)});
        }
        fold->table.skip_undo_up_to(log.last_index());
        while (fold->last < log.last_index()) {
            ++fold->last;
            broker::fold_producers(fold->table, log.at(fold->last), fold->last,
                                   e.replica.offsets().base_of(fold->last));
        }
        fold->term = log.last_term();
        require("B10", fold->table.hash() == e.replica.records().producers().hash(), e.node,
                "has a producer table of {} that is not the fold of its log", e.model.name);
    }

    PerReplica<std::optional<Fold>> folds_{topics_};
    /// The hash of each snapshot, and the node that had it first.
    std::map<std::tuple<PartitionId, LogIndex, Term>, std::pair<std::uint64_t, std::uint32_t>>
        hashes_;
};

}  // namespace brokersim
