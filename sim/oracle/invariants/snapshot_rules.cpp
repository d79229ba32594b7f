// Snapshots and tables of producers, against the logs that they stand for.
#include "sim/oracle/invariants/snapshot_rules.h"

#include "broker_core/base/hash.h"
#include "broker_core/broker/partition_state.h"
#include "sim/oracle/post_mortem/producers.h"

#include <fmt/core.h>

namespace brokersim {

SnapshotRules::SnapshotRules(const Evidence& evidence, const ElectionRules& elections,
                             const EntryRules& entries,
                             const broker::partition::ProducerStateOptions& producers)
    : Checker{evidence},
      elections_{elections},
      entries_{entries},
      producer_options_{producers},
      members_{topics_} {
    snapshots_.resize(topics_.partitions().size());
    folds_.resize(std::size_t{topics_.brokers()} * snapshots_.size());
}

void SnapshotRules::on_installed(std::uint32_t node, const broker::Replica& current) {
    violations_.checked(Rule::r23);
    if (elections_.leads_in(node, current.partition()) == current.raft().term()) {
        violations_.add("R23", node, [&] {
            return fmt::format("n{} leads {} in term {} and took a snapshot from another node",
                               node, topics_.label(current.partition()),
                               current.raft().term().value());
        });
    }
}

void SnapshotRules::on_replaced(PartitionId partition, LogIndex first) {
    Snapshots& snapshots = snapshots_[partition.value()];
    snapshots.erase(snapshots.lower_bound(first), snapshots.end());
}

void SnapshotRules::check(std::uint32_t node, const broker::Replica& current) {
    PartitionId const partition = current.partition();
    const broker::raft::Snapshot& snapshot = current.raft().log().snapshot();
    if (snapshot.index == LogIndex{}) {
        return;
    }
    const InfoLog& committed = logs_.history_of(partition, snapshot.index, snapshot.term);
    const EntryInfo* const truth = committed.at(snapshot.index);
    violations_.checked(Rule::r22);
    if (truth == nullptr || truth->term != snapshot.term) {
        violations_.add("R22.place", node, [&] {
            return fmt::format(
                "n{} has a snapshot of {} at (index {}, term {}); committed is {}", node,
                topics_.label(partition), snapshot.index.value(), snapshot.term.value(),
                truth == nullptr ? std::string{"nothing there"}
                                 : fmt::format("an entry of term {}", truth->term.value()));
        });
    }
    if (snapshot.configuration != members_.at(partition, committed, snapshot.index)) {
        violations_.add("R22", node, [&] {
            return fmt::format(
                "n{} has a snapshot of {} at index {} with other members than the log has there",
                node, topics_.label(partition), snapshot.index.value());
        });
    }
    if (&committed != &logs_.committed(partition)) {
        return;  // the hashes and the order of producers describe only the current history
    }
    std::uint64_t const hash = broker::hash_bytes(broker::raft::encode_snapshot(snapshot));
    auto const [at, fresh] =
        snapshots_[partition.value()].emplace(snapshot.index, std::pair{hash, node});
    if (!fresh && at->second.first != hash) {
        violations_.add("R22.content", node, [&] {
            return fmt::format("the snapshots of {} at index {} on n{} and n{} differ",
                               topics_.label(partition), snapshot.index.value(), at->second.second,
                               node);
        });
    }
    if (fresh && truth != nullptr && truth->term == snapshot.term) {
        check_producers_in(node, partition, snapshot);
    }
}

void SnapshotRules::check_producers_in(std::uint32_t node, PartitionId partition,
                                       const broker::raft::Snapshot& snapshot) {
    auto const state =
        broker::decode_partition_state(snapshot.state, snapshot.index, producer_options_);
    const ProducerOrder& truth = entries_.producers(partition);
    std::optional<std::int64_t> const wrong =
        state ? truth.differing(snapshot.index, state->producers) : std::nullopt;
    if (!state || wrong) {
        violations_.by(Mechanisms{}
                           .add_if(!state, Mechanism::snapshot_unreadable)
                           .add_if(state && state->producers.producers().empty(),
                                   Mechanism::snapshot_lacks_producers));
        violations_.add("R22.producers", node, [&] {
            return fmt::format("n{} has a snapshot of {} at index {} {}", node,
                               topics_.label(partition), snapshot.index.value(),
                               wrong ? fmt::format("that is wrong about producer {}", *wrong)
                                     : std::string{"that cannot be read"});
        });
    }
}

void SnapshotRules::check_producers(std::uint32_t node, const broker::Replica& replica) {
    PartitionId const partition = replica.partition();
    const broker::raft::Log& log = replica.raft().log();
    std::optional<ProducerFold>& fold = folds_[(node - 1) * snapshots_.size() + partition.value()];
    // (index, term) names one history (R3), so what was folded of it stays folded.
    bool const continues = fold && fold->last >= log.start() && fold->last <= log.last_index() &&
                           log.term_at(fold->last) == fold->term;
    if (!continues) {
        auto state =
            broker::decode_partition_state(log.snapshot().state, log.start(), producer_options_);
        if (!state) {
            violations_.by({Mechanism::snapshot_unreadable}).add("R22.unreadable", node, [&] {
                return fmt::format("n{} has a snapshot of {} that cannot be read", node,
                                   topics_.label(partition));
            });
            return;
        }
        fold.emplace(ProducerFold{log.start(), Term{}, std::move(state->producers)});
    }
    fold->state.skip_undo_up_to(log.last_index());
    while (fold->last < log.last_index()) {
        ++fold->last;
        broker::fold_producers(fold->state, log.at(fold->last), fold->last,
                               replica.offsets().base_of(fold->last));
    }
    fold->term = log.last_term();
    violations_.checked(Rule::b10);
    if (fold->state.hash() != replica.records().producers().hash()) {
        auto const base =
            broker::decode_partition_state(log.snapshot().state, log.start(), producer_options_);
        bool const has_base = log.start() > LogIndex{} && base;
        violations_.by(table_difference(replica.records().producers(), fold->state,
                                        has_base ? &base->producers : nullptr));
        violations_.add("B10", node, [&] {
            return fmt::format("n{}: the producer table of {} is not the fold of its log", node,
                               topics_.label(partition));
        });
    }
}

}  // namespace brokersim
