// What an entry must be, where it is appended and where it is committed.
#include "sim/oracle/invariants/entry_rules.h"

#include <fmt/core.h>

namespace brokersim {

EntryRules::EntryRules(const Evidence& evidence, const ElectionRules& elections,
                       MembershipRules& members,
                       const broker::partition::ProducerStateOptions& producers)
    : Checker{evidence}, elections_{elections}, members_{members}, producer_options_{producers} {
    while (partitions_.size() < topics_.partitions().size()) {
        partitions_.push_back(Partition{ProducerOrder{producers}});
    }
    owed_.resize(std::size_t{topics_.brokers()} * partitions_.size());
}

const EntryRules::SeenEntry* EntryRules::Partition::find(LogIndex index, Term term) const {
    if (index.value() > first_seen.size()) {
        return nullptr;
    }
    if (const SeenEntry& first = first_seen[index.value() - 1]; first.term == term) {
        return &first;
    }
    auto const rival = rivals.find({index, term});
    return rival == rivals.end() ? nullptr : &rival->second;
}

void EntryRules::Partition::add(LogIndex index, const SeenEntry& entry) {
    if (index.value() <= first_seen.size()) {
        rivals.emplace(std::pair{index, entry.term}, entry);
        return;
    }
    while (first_seen.size() + 1 < index.value()) {
        first_seen.push_back({});
    }
    first_seen.push_back(entry);
}

void EntryRules::spill(SpillFile& file) const {
    for (const Partition& partition : partitions_) {
        partition.first_seen.spill(file);
        partition.producers.spill(file);
    }
}

[[gnu::flatten]] void EntryRules::on_appended(std::uint32_t node, const broker::Replica& current,
                                              LogIndex first, LogIndex last, bool recovered) {
    PartitionId const partition = current.partition();
    InfoLog& memory = logs_.memory(node, partition);
    if (first != memory.last_index().next()) {
        violations_.add("R14.gap", node, [&] {
            return fmt::format("n{} appended index {} of {} behind index {}", node, first.value(),
                               topics_.label(partition), memory.last_index().value());
        });
    }
    const broker::raft::Raft& raft = current.raft();
    const FoldedLog& written = truth_.written_log(node, partition);
    Term before = memory.last_index() == LogIndex{} ? Term{} : memory.at(memory.last_index())->term;
    for (LogIndex index = first; index <= last; ++index) {
        const broker::raft::Entry& entry = raft.log().at(index);
        violations_.checked(Rule::r14);
        if (entry.term < before || entry.term > raft.term()) {
            violations_.add("R14.term", node, [&] {
                return fmt::format(
                    "n{}: entry {} of {} has term {}, the one before {}, the node {}", node,
                    index.value(), topics_.label(partition), entry.term.value(), before.value(),
                    raft.term().value());
            });
        }
        before = entry.term;
        bool const is_own = !recovered && elections_.leads_in(node, partition) == entry.term;
        if (is_own && entry.control) {
            members_.on_change(node, current, entry);
        }
        memory.push_entry(entry, entry.shed_bytes == 0 ? nullptr : written.at(index));
        check_identity(node, partition, index, entry, *memory.at(memory.last_index()));
        if (is_own && !entry.control) {
            check_batch(node, partition, index);
        }
    }
}

void EntryRules::check_identity(std::uint32_t node, PartitionId partition, LogIndex index,
                                const broker::raft::Entry& entry, const EntryInfo& info) {
    std::uint64_t const chain = info.chain;
    Partition& shared = partitions_[partition.value()];
    const SeenEntry* const known = shared.find(index, entry.term);
    if (known == nullptr) {
        ProducerNumbers const numbers =
            entry.control ? ProducerNumbers{}
                          : producer_numbers(broker::partition::RecordBatchView{entry.payload},
                                             info.clock_ms);
        shared.add(index, SeenEntry{entry.term, chain, node, violations_.event(), numbers});
        return;
    }
    violations_.checked(Rule::r3);
    if (known->chain != chain) {
        violations_.about(partition, index).add("R3", node, [&] {
            return fmt::format(
                "entry (index {}, term {}) of {} on n{}, or an entry before it, differs from the "
                "one that n{} had at event {}",
                index.value(), entry.term.value(), topics_.label(partition), node, known->node,
                known->event);
        });
    }
}

void EntryRules::check_batch(std::uint32_t node, PartitionId partition, LogIndex index) {
    violations_.checked(Rule::b14);
    if (owed(node, partition) > 0) {
        --owed(node, partition);
        return;
    }
    violations_.add("B14", node, [&] {
        return fmt::format(
            "n{} appended a batch to {} at index {} (offset {}) that it had not accepted: written "
            "twice",
            node, topics_.label(partition), index.value(),
            logs_.memory(node, partition).at(index)->end_offset - 1);
    });
}

void EntryRules::check_accepted(std::uint32_t node, PartitionId partition) {
    if (owed(node, partition) == 0 || !elections_.leads_in(node, partition)) {
        return;
    }
    violations_.add("B14.not_appended", node, [&] {
        return fmt::format("n{} accepted a batch for {} and did not append it", node,
                           topics_.label(partition));
    });
    owed(node, partition) = 0;
}

void EntryRules::on_committed(std::uint32_t node, PartitionId partition, LogIndex index) {
    const EntryInfo* const entry = logs_.committed(partition).at(index);
    Partition& shared = partitions_[partition.value()];
    const SeenEntry* const seen =
        entry == nullptr || entry->control ? nullptr : shared.find(index, entry->term);
    if (seen == nullptr) {
        return;
    }
    violations_.checked(Rule::b3);
    if (auto const wrong = shared.producers.commit(index, seen->numbers)) {
        violations_.about(partition, index).by({wrong->mechanism}).add("B3", node, [&] {
            return fmt::format("entry {} of {} is committed (offset {}): {}", index.value(),
                               topics_.label(partition), entry->end_offset - seen->numbers.records,
                               wrong->text);
        });
    }
}

void EntryRules::on_replaced(std::uint32_t node, PartitionId partition, LogIndex last) {
    partitions_[partition.value()].producers = ProducerOrder{producer_options_};
    for (LogIndex index{1}; index <= last; ++index) {
        on_committed(node, partition, index);
    }
}

}  // namespace brokersim
