// Compares a table of producers with its limits, and with the log that it was folded from.
#include "sim/oracle/post_mortem/producers.h"

#include <algorithm>

namespace brokersim {

using broker::partition::ProducerState;

Mechanisms early_expiry(const Evidence& evidence, const Scene& scene) {
    for (const broker::PartitionInfo& info : evidence.topics.partitions()) {
        const broker::Replica* const replica = scene.serving(info.id);
        if (replica == nullptr || evidence.logs.has_ended(info.id)) {
            continue;
        }
        const ProducerState& table = replica->records().producers();
        const EntryInfo* const last =
            evidence.logs.memory(scene.number, info.id).at(replica->raft().log().last_index());
        if (last != nullptr &&
            table.log_time_ms() > broker::partition::log_time_begin_ms + last->clock_ms) {
            return {Mechanism::producer_clock_ahead};
        }
        if (table.has_forgotten() && table.producers().size() < table.options().idle_max) {
            return {Mechanism::producer_forgotten_early};
        }
    }
    return {};
}

Mechanisms table_difference(const ProducerState& table, const ProducerState& fold,
                            const ProducerState* base) {
    // A table whose clock has followed the log may have expired its last producer.
    bool const has_followed = table.log_time_ms() == fold.log_time_ms() &&
                              table.log_time_ms() > broker::partition::log_time_begin_ms;
    if (table.producers().empty() && !has_followed) {
        return {Mechanism::producers_missing};
    }
    if (base != nullptr && base->producers().empty()) {
        return {Mechanism::snapshot_lacks_producers};
    }
    // A producer that the table had lost may have come back with its later batches.
    bool const lacks_one = std::ranges::any_of(fold.producers(), [&](const auto& producer) {
        auto const known = table.producers().find(producer.first);
        return known == table.producers().end() ||
               (known->second.last() == producer.second.last() &&
                known->second.known() < producer.second.known());
    });
    return {lacks_one ? Mechanism::producer_not_restored : Mechanism::table_not_rolled_back};
}

}  // namespace brokersim
