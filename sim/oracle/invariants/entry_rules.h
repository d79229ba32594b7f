// EntryRules: what is appended to the logs. Checks R3, R14, B14 and, of committed entries, B3.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <map>

namespace brokersim {

class EntryRules : Checker {
public:
    using Checker::Checker;

    void on(const Appending& e) {
        require("R14.gap", e.first == e.log().last_index().next(), e.node,
                "appended index {} of {} behind index {}", e.first, e.model.name,
                e.log().last_index());
    }

    void on(const EntryAppended& e) {
        LogIndex const index = e.log().last_index();
        const EntryInfo& entry = e.log().last();
        Term const before = e.log()[index.previous()].term;
        require("R14.term", before <= entry.term && entry.term <= e.raft().term(), e.node,
                "has entry {} of {} with term {}, the one before with {}, and is in term {}", index,
                e.model.name, entry.term, before, e.raft().term());
        if (const Seen* const first = seen_before(e, index, entry)) {
            require("R3", first->chain == entry.chain, e.about(index),
                    "has an entry (index {}, term {}) of {}, or one before it, that differs from "
                    "the one that n{} had",
                    index, entry.term, e.model.name, first->node);
        }
        if (e.is_own && !entry.control &&
            require("B14", accepted_[e] > 0, e.node,
                    "appended a batch to {} at index {} (offset {}) that it had not accepted: "
                    "written twice",
                    e.model.name, index, entry.end_offset - 1)) {
            --accepted_[e];
        }
    }

    void on(const BatchAccepted& e) { ++accepted_[e]; }
    void on(const Elected& e) { accepted_[e] = 0; }
    void on(const Appended& e) { check_appended(e); }
    void on(const LeaderStepped& e) { check_appended(e); }

    void on(const EntryCommitting& e) {
        ProducerNumbers const batch = producer_numbers(e.log(), e.index);
        if (batch.records > 0) {
            std::string const wrong = e.model.producers.disorder(batch);
            require("B3", wrong.empty(), e.about(e.index),
                    "commits entry {} of {} (offset {}): producer {} epoch {} continues with "
                    "sequence {} for {} records; {}",
                    e.index, e.model.name, e.log()[e.index].end_offset - batch.records,
                    batch.producer, batch.epoch, batch.first_sequence, batch.records, wrong);
        }
    }

    void on(const MemorySpilled& e) {
        for (const SharedLog<Seen>& log : first_seen_) {
            log.spill(e.file);
        }
    }

private:
    /// An entry, on whichever node it was seen first.
    struct Seen {
        Term term;
        std::uint64_t chain = 0;
        std::uint64_t node = 0;
        friend bool operator==(const Seen&, const Seen&) = default;
    };

    /// nullptr: no node had an entry with this index and term, and it is noted now.
    const Seen* seen_before(const AtPartition& e, LogIndex index, const EntryInfo& entry) {
        SharedLog<Seen>& log = first_seen_[e.model.id.value()];
        Seen const own{entry.term, entry.chain, e.node};
        if (index.value() > log.size()) {
            while (log.size() < index.value()) {
                log.push_back(log.size() + 1 < index.value() ? Seen{} : own);
            }
            return nullptr;
        }
        if (const Seen& first = log[index.value() - 1]; first.term == entry.term) {
            return &first;
        }
        auto const [rival, is_new] = rivals_.try_emplace({e.model.id, index, entry.term}, own);
        return is_new ? nullptr : &rival->second;
    }

    void check_appended(const AtPartition& e) {
        if (std::exchange(accepted_[e], 0) > 0) {
            require("B14.not_appended", !e.state().leads_in, e.node,
                    "accepted a batch for {} and did not append it", e.model.name);
        }
    }

    PerReplica<std::uint64_t> accepted_{topics_};  // batches that are not appended yet
    std::vector<SharedLog<Seen>> first_seen_{model_.partitions.size()};  // by partition and index
    std::map<std::tuple<PartitionId, LogIndex, Term>, Seen> rivals_;     // seen later at an index
};

}  // namespace brokersim
