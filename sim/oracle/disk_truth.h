// DiskTruth: what every node's log really holds on its disk, read from the bytes it wrote.
//
// The invariants must not believe what a broker says of itself. So this keeps, per node and
// partition, the frames that were written, which of them a completed sync (or a power loss) left
// durable, and under which name their file can be found. It parses the log format with its own
// code. The parts are in disk/:
//   segment.h        the frames of a segment file        replica_files.h  which files form a log
//   disk_log.h       folds the files into a log          folded_log.h     such a log
//   log_places.h     where its frames and files lie
//   owed_log.h       what every recovery of damaged files must find again
// What may legally vanish from a disk is not decided here: see loss_ledger.h.
#pragma once

#include "broker_core/base/hard_state.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/tuning.h"
#include "broker_core/wal/hard_state.h"
#include "sim/devices/disk_watcher.h"
#include "sim/oracle/disk/disk_log.h"
#include "sim/oracle/loss_watcher.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

using broker::HardState;

/// Nodes are numbered from 1.
class DiskTruth final : public DiskWatcher {
public:
    /// committed: gives the links up to an index, fewer if fewer are committed; a base on a disk is
    /// believed to stand for them, and is checked elsewhere.
    DiskTruth(std::uint32_t nodes, std::uint32_t partitions, CommittedLinks committed = {},
              broker::Durability durability = broker::Durability::fsync);
    /// watcher: must outlive all further events.
    void report_to(LossWatcher& watcher) { losses_ = &watcher; }

    // DiskWatcher
    void file_created(std::uint32_t node, std::uint32_t inode, std::string_view name) override;
    void written(std::uint32_t node, std::uint32_t inode, std::uint64_t offset,
                 ByteSpan data) override;
    void durable(std::uint32_t node, std::uint32_t inode, std::uint64_t offset,
                 ByteSpan data) override;
    void reverted(std::uint32_t node, std::uint32_t inode, ByteSpan content) override;
    void linked(std::uint32_t node, std::uint32_t inode, std::string_view name,
                bool durably) override;
    void unlinked(std::uint32_t node, std::string_view name, bool durably) override;
    void survived(std::uint32_t node, std::uint32_t inode, std::string_view name,
                  const FileBytes& bytes) override;
    void power_lost(std::uint32_t node) override;
    void survivors_told(std::uint32_t node) override;

    /// The log that survives a power loss that keeps nothing unsynced.
    [[nodiscard]] const FoldedLog& durable_log(std::uint32_t node, PartitionId partition) const {
        return replica(node, partition).log.durable();
    }
    /// The log in the page cache and on media: survives the process.
    [[nodiscard]] const FoldedLog& written_log(std::uint32_t node, PartitionId partition) const {
        return replica(node, partition).log.written();
    }
    /// Whether the write of this entry has completed. A sync without space may have undone it: the
    /// node then repeats the write, and an answer (acks=1) may be on its way meanwhile.
    [[nodiscard]] bool was_written(std::uint32_t node, PartitionId partition, LogIndex index,
                                   std::uint64_t chain) const {
        return written_log(node, partition).holds(index, chain) ||
               replica(node, partition).unwritten.contains({index, chain});
    }
    /// A sync failed for another reason than space: what it undid does not count as written.
    void forget_unwritten(std::uint32_t node);
    /// The log that counts for a quorum by the durability mode.
    [[nodiscard]] const FoldedLog& stored_log(std::uint32_t node, PartitionId partition) const {
        return durability_ == broker::Durability::fsync ? durable_log(node, partition)
                                                        : written_log(node, partition);
    }
    /// The files of the log, for log_places.h.
    [[nodiscard]] bool contradicts_base(std::uint32_t node, PartitionId partition) const {
        return replica(node, partition).log.contradicts_base();
    }
    [[nodiscard]] const ReplicaFiles& files(std::uint32_t node, PartitionId partition) const {
        return replica(node, partition).log.files();
    }
    [[nodiscard]] HardState hard_state(std::uint32_t node, PartitionId partition) const {
        return replica(node, partition).hard_state;
    }
    /// The partition whose hard state this file holds, or will.
    [[nodiscard]] std::optional<PartitionId> state_of(std::uint32_t node,
                                                      std::uint32_t inode) const {
        const File& of = nodes_[node - 1].files.at(inode);
        return of.known && of.is_state ? std::optional{of.partition} : std::nullopt;
    }
    /// The latest term that this voter has stored, on the disk that makes it that voter.
    [[nodiscard]] Term term_of(const broker::Member& voter, PartitionId partition) const;
    /// From now on the node's disk has this identity.
    void identify(std::uint32_t node, broker::DiskUuid disk);
    [[nodiscard]] broker::DiskUuid disk_of(std::uint32_t node) const {
        return nodes_[node - 1].disk;
    }
    /// How often bytes of this node's disk reverted to an older state: by power losses, other
    /// images, failed syncs.
    [[nodiscard]] std::uint64_t setbacks(std::uint32_t node) const {
        return nodes_[node - 1].setbacks;
    }
    void spill(SpillFile& file) const;

private:
    struct Replica {
        DiskLog log;
        HardState hard_state;
        HardState state_before_loss;
        std::uint64_t hard_state_sequence = 0;
        Term latest_term;                               // ever stored on this disk
        std::map<broker::DiskUuid, Term> former_terms;  // the same, of disks that are gone
        FoldedLog before_loss;  // stored when power failed, until the survivors are known
        std::set<std::pair<LogIndex, std::uint64_t>> unwritten;  // by failed syncs; index, chain
    };
    /// What a file is for, found out from its name and its first bytes.
    struct File {
        PartitionId partition;
        bool is_state = false;
        bool is_base = false;
        SegmentId segment;  // 0: no segment
        bool known = false;
        bool state_linked_durably = false;
        std::vector<broker::Bytes> slots;  // state files: durable bytes of each copy
        broker::Bytes head;          // others: written so far of a header that is not whole yet
        broker::Bytes durable_head;  // and durable, where writes need no sync

        /// Bytes were written, and the file is no segment of the log yet. Returns whether they
        /// complete its header.
        bool begin_segment(DiskLog& log, std::uint32_t inode, std::uint64_t offset, ByteSpan data);
    };
    struct Node {
        std::vector<File> files;  // by inode
        std::vector<Replica> replicas;
        broker::DiskUuid disk;
        std::uint64_t setbacks = 0;
    };

    [[nodiscard]] const Replica& replica(std::uint32_t node, PartitionId partition) const {
        return nodes_[node - 1].replicas[partition.value()];
    }
    [[nodiscard]] Replica& replica(std::uint32_t node, PartitionId partition) {
        return nodes_[node - 1].replicas[partition.value()];
    }
    File& file(std::uint32_t node, std::uint32_t inode) {
        std::vector<File>& files = nodes_[node - 1].files;
        if (files.size() <= inode) [[unlikely]] {
            files.resize(inode + 1);
        }
        return files[inode];
    }
    void read_state(std::uint32_t node, const File& file);
    /// Folds the log again, and reports what it lacks now.
    void refold_after_damage(std::uint32_t node, PartitionId partition, Folds folds = {});

    CommittedLinks committed_;
    broker::Durability durability_;
    std::vector<Node> nodes_;  // by node - 1
    LossWatcher no_watcher_;
    LossWatcher* losses_ = &no_watcher_;
};

}  // namespace brokersim
