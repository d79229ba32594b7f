// EntryRules: what is appended to the logs. Checks R3, R14, B14 and, of committed entries, B3.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/election_rules.h"
#include "sim/oracle/invariants/membership_rules.h"
#include "sim/oracle/invariants/producer_order.h"
#include "sim/oracle/shared_log.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace brokersim {

class EntryRules : Checker {
public:
    /// The other rules must outlive these. members: sees each change that a leader appends.
    EntryRules(const Evidence& evidence, const ElectionRules& elections, MembershipRules& members,
               const broker::partition::ProducerStateOptions& producers);

    /// The leader accepted a batch, and owes its entry.
    void on_accepted(std::uint32_t node, PartitionId partition) { ++owed(node, partition); }
    /// What the node had accepted before no longer matters: it begins to lead, or its memory is
    /// gone.
    void forget_accepted(std::uint32_t node, PartitionId partition) { owed(node, partition) = 0; }
    /// Reports a batch that the leader accepted in this step and did not append.
    void check_accepted(std::uint32_t node, PartitionId partition);
    /// recovered: read from the node's disk, not appended in this incarnation.
    void on_appended(std::uint32_t node, const broker::Replica& current, LogIndex first,
                     LogIndex last, bool recovered);
    /// Entry `index` of the committed log is new there. node: the one that reported it.
    void on_committed(std::uint32_t node, PartitionId partition, LogIndex index);
    /// The committed log was replaced from some entry on, and now ends at `last`.
    void on_replaced(std::uint32_t node, PartitionId partition, LogIndex last);
    /// The idempotent producers by the committed log.
    [[nodiscard]] const ProducerOrder& producers(PartitionId partition) const {
        return partitions_[partition.value()].producers;
    }
    void spill(SpillFile& file) const;

private:
    /// What is remembered of an entry, on whichever node it was seen first.
    struct SeenEntry {
        Term term;
        std::uint64_t chain = 0;
        std::uint32_t node = 0;
        std::uint64_t event = 0;
        ProducerNumbers numbers;

        friend bool operator==(const SeenEntry&, const SeenEntry&) = default;
    };
    struct Partition {
        ProducerOrder producers;
        SharedLog<SeenEntry> first_seen = {};  // by index - 1; term 0: none
        /// Those that were seen later at the same indexes.
        std::map<std::pair<LogIndex, Term>, SeenEntry> rivals = {};

        /// nullptr: no node had such an entry.
        [[nodiscard]] const SeenEntry* find(LogIndex index, Term term) const;
        void add(LogIndex index, const SeenEntry& entry);
    };

    std::uint64_t& owed(std::uint32_t node, PartitionId partition) {
        return owed_[(node - 1) * partitions_.size() + partition.value()];
    }
    void check_identity(std::uint32_t node, PartitionId partition, LogIndex index,
                        const broker::raft::Entry& entry, const EntryInfo& info);
    /// Checks that the leader had accepted the batch that it just appended.
    void check_batch(std::uint32_t node, PartitionId partition, LogIndex index);

    const ElectionRules& elections_;
    MembershipRules& members_;
    broker::partition::ProducerStateOptions producer_options_;
    std::vector<std::uint64_t> owed_;  // batches accepted and not yet appended, by replica
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
