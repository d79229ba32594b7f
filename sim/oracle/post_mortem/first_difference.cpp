// One comparison for each layer of a replica.
#include "sim/oracle/post_mortem/first_difference.h"

#include "sim/oracle/model/quorum.h"

#include <ranges>

namespace brokersim {

namespace {

/// A serving replica, and the model of its partition.
struct Subject {
    const Scene& scene;
    const Model& model;
    const PartitionModel& partition;
    const broker::Replica& replica;
    const InfoLog& log = partition.log_of(scene.number);
};

/// The station at which an entry has stopped on its way to the media.
Mechanism station_of(const Subject& of, LogIndex index, bool durably) {
    const ReplicaFiles& files = of.model.disks.files(of.scene.number, of.partition.id);
    const DiskAnswers& answers = of.scene.disk->faults().answers;
    if (answers.first_error) {
        return *answers.first_error == DiskOperation::Kind::sync ? Mechanism::sync_error_ignored
                                                                 : Mechanism::write_error_ignored;
    }
    bool has_other = false;
    bool has_beginning = files.segments.empty();
    for (const Segment& segment : files.segments | std::views::reverse) {
        has_beginning = has_beginning || (segment.linked && segment.header.first_index <= index);
        for (const Frame& frame : segment.frames() | std::views::reverse) {
            bool const has_index = segment.linked && !frame.truncate && frame.index == index;
            if (has_index && frame.term == of.log[index].term) {
                return durably && !segment.linked_durably ? Mechanism::name_not_synced
                       : durably && !frame.durable        ? Mechanism::write_not_synced
                                                          : Mechanism::frames_behind_gap;
            }
            has_other = has_other || has_index;
        }
    }
    return !answers.short_writes.empty() ? Mechanism::short_write_ignored
           : answers.refused_write       ? Mechanism::full_disk_ignored
           : !has_beginning              ? Mechanism::live_segment_removed
           : has_other                   ? Mechanism::replaced_entry_counted
                                         : Mechanism::write_not_completed;
}

void compare_storage(const Subject& of, Mechanisms& found) {
    const broker::wal::Wal& wal = of.replica.wal();
    std::uint32_t const node = of.scene.number;
    const DiskTruth& disks = of.model.disks;
    for (bool const durably : {true, false}) {
        LogIndex const claimed = durably ? wal.progress().flushed() : wal.progress().stored();
        LogIndex const missing = first_disagreement(
            of.log.at(claimed) == nullptr ? LogIndex{} : claimed, [&](LogIndex at) {
                return durably
                           ? disks.durable_log(node, of.partition.id).holds(at, of.log[at].chain)
                           : disks.was_written(node, of.partition.id, at, of.log[at].chain);
            });
        if (missing != LogIndex{}) {
            found.add_if(true, station_of(of, missing, durably));
            break;
        }
    }
    found.add_if(wal.hard_state().is_current_durable() &&
                     of.replica.raft().term() > disks.hard_state(node, of.partition.id).term,
                 Mechanism::hard_state_not_synced);
}

void compare_log(const Subject& of, Mechanisms& found) {
    const InfoLog& committed = of.partition.committed;
    LogIndex const other =
        of.log.first_difference(committed, std::min(of.log.last_index(), committed.last_index()));
    if (other != LogIndex{} && of.log[other].term == committed[other].term) {
        found.add_if(true, Mechanism::entry_altered);
    } else if (other != LogIndex{} && !of.model.losses.lost_any(of.partition.id)) {
        found.add_if(other <= of.replica.raft().commit(), Mechanism::other_entry_committed);
    }
}

void compare_leader(const Subject& of, Mechanisms& found) {
    const broker::raft::Raft& raft = of.replica.raft();
    const auto& peers = std::get<broker::raft::Leader>(raft.role()).peers();
    bool const counts_missing = std::ranges::any_of(peers, [&](const broker::raft::Peer& peer) {
        return peer.progress.match() != LogIndex{} &&
               of.model.disks.term_of(peer.member, of.partition.id) <= raft.term() &&
               !of.partition.stores(of.log, peer.progress.match())(peer.member);
    });
    found.add_if(counts_missing, Mechanism::confirmed_ahead_of_log);
    auto const stores = of.partition.stores(of.log, raft.commit());
    found.add_if(of.log.holds(raft.commit(), raft.term()) && of.partition.is_owed(raft.commit()) &&
                     !of.log.any_members_since(
                         raft.commit(),
                         [&](const Configuration& members) { return has_quorum(members, stores); }),
                 Mechanism::quorum_miscounted);
    LogIndex const owed = of.partition.committed_before(raft.term());
    found.add_if(
        !of.model.losses.lost_any(of.partition.id) && !of.log.agrees(of.partition.committed, owed),
        Mechanism::leader_lacks_entry);
}

void compare_records(const Subject& of, Mechanisms& found) {
    const broker::Records& records = of.replica.records();
    const broker::partition::ProducerState& table = records.producers();
    found.add_if(
        table.log_time_ms() > broker::partition::log_time_begin_ms + of.log.last().clock_ms,
        Mechanism::producer_clock_ahead);
    // The table also holds the batches that are not committed yet.
    ProducerOrder fold = of.partition.producers;
    fold.rewind(of.log);
    found.add_if(fold.differing(of.log.last_index(), table).has_value(),
                 Mechanism::producer_table_differs);
    found.add_if(records.retained_bytes() !=
                     of.log.bytes_between(records.log_start().value(), of.replica.raft().commit()),
                 Mechanism::size_miscounted);
}

template <class Compare>
Mechanisms compare_replicas(const Model& model, const Scene& scene, Compare compare) {
    Mechanisms found;
    for (const PartitionModel& partition : model.partitions) {
        const broker::Replica* const replica = scene.node == nullptr || partition.has_ended
                                                   ? nullptr
                                                   : scene.node->replica(partition.id);
        if (replica != nullptr && replica->serving() && !replica->wal().failed()) {
            compare(Subject{scene, model, partition, *replica}, found);
        }
    }
    return found;
}

}  // namespace

Mechanisms false_claims(const Model& model, const Scene& scene) {
    return compare_replicas(model, scene, &compare_storage);
}

Mechanisms differences(const Model& model, const Scene& scene) {
    return scene.inherited |
           compare_replicas(model, scene, [](const Subject& of, Mechanisms& found) {
               compare_storage(of, found);
               compare_log(of, found);
               // In the middle of a step, the model may not have followed the replica yet.
               const broker::raft::Raft& raft = of.replica.raft();
               if (raft.log().last_index() != of.log.last_index() ||
                   raft.log().last_term() != of.log.last().term) {
                   return;
               }
               if (raft.is_leader()) {
                   compare_leader(of, found);
               }
               if (raft.commit() == of.partition.replicas[of.scene.number - 1].commit &&
                   !of.replica.records().ending() && !of.partition.has_lost_entries()) {
                   compare_records(of, found);
               }
           });
}

}  // namespace brokersim
