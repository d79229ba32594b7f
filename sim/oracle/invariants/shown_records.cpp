// What readers are shown: records, watermarks, and where the records begin and end.
#include "broker_core/partition/record_batch.h"
#include "sim/oracle/invariants/fetch_limits.h"
#include "sim/oracle/invariants/send_invariants.h"
#include "sim/oracle/post_mortem/step.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;
namespace partition_ns = broker::partition;
using protocol::KafkaError;

namespace {

/// B21: whether the epoch that the fetch names is the one it was answered under.
void check_epoch(Violations& violations, std::uint32_t node, const RequestTag& tag,
                 KafkaError error, std::int64_t epoch) {
    std::int64_t const named = tag.named_epoch;
    if (named < 0 || epoch < 0 || tag.arrival_epoch < 0) {
        return;
    }
    violations.checked(Rule::b21);
    bool const is_newer = named > epoch;
    bool const is_older = named < tag.arrival_epoch;
    bool const is_wrong = (error == KafkaError::none && (is_newer || is_older)) ||
                          (error == KafkaError::fenced_leader_epoch && named >= epoch) ||
                          (error == KafkaError::unknown_leader_epoch && named <= tag.arrival_epoch);
    if (is_wrong) {
        violations.add("B21", node, [&] {
            return fmt::format(
                "n{} {} fetch {}, which names leader epoch {}, while its term was {} to {}", node,
                error == KafkaError::none ? "served" : "refused", tag.correlation_id, named,
                tag.arrival_epoch, epoch);
        });
    }
}

}  // namespace

void SendInvariants::on_fetch(std::uint32_t node, const RequestTag& tag,
                              const protocol::FetchPartitionResponse& part, std::int64_t epoch) {
    last_.found_nothing =
        last_.found_nothing && part.error == KafkaError::none && part.records.empty();
    check_epoch(violations_, node, tag, part.error, epoch);
    if (part.error != KafkaError::none || logs_.has_ended(PartitionId{tag.partition})) {
        return;
    }
    PartitionId const partition{tag.partition};
    std::int64_t const watermark = part.high_watermark.value();
    std::int64_t const start = part.log_start_offset.value();
    on_watermark(node, tag, watermark, epoch);
    if (part.last_stable_offset != part.high_watermark) {  // the broker has no transactions
        violations_.add("B6.stable", node, [&] {
            return fmt::format("n{} showed last stable offset {} of {} with watermark {}", node,
                               part.last_stable_offset.value(), topics_.label(partition),
                               watermark);
        });
    }
    if (tag.version >= 5) {  // earlier responses lack the field
        on_log_start(node, tag, start, epoch);
    }
    check_left_out(node, tag, part, epoch);
    // Entries of a history that is over may have been truncated while the answer waited in the
    // queue of its connection.
    bool const former = of_former_lineage(partition, earliest_epoch(tag, epoch));
    const InfoLog& committed = former ? logs_.memory(node, partition) : logs_.committed(partition);
    auto const complain = [&](const char* id, const char* what, std::int64_t at) {
        violations_.add(id, node, [&] {
            return fmt::format("n{} served {} at offset {} of {}, asked for from offset {}", node,
                               what, at, topics_.label(partition), tag.fetch_offset);
        });
    };
    ByteSpan records = part.records;
    std::int64_t next = -1;  // where the batch under way must begin; of the first one: unknown
    LogIndex index;          // of the batch before
    while (std::uint64_t const size = first_batch_bytes(records)) {
        partition_ns::RecordBatchView const batch{records};
        std::int64_t const base = batch.base_offset().value();
        std::int64_t const end = batch.last_offset().value() + 1;
        violations_.checked(Rule::b5);
        violations_.checked(Rule::b6);
        violations_.checked(Rule::b7);
        violations_.checked(Rule::b12);
        bool const follows =
            next < 0 ? base <= tag.fetch_offset && tag.fetch_offset < end : base == next;
        if (!follows) {
            violations_.by(Mechanisms{}.add_if(next < 0, Mechanism::fetch_offset_misplaced));
            complain("B7", "a batch that does not follow", base);
        }
        next = end;
        if (end <= start) {
            complain("B11.record", "a batch before the start of the records", base);
        }
        if (end > watermark) {
            violations_.add("B6.record", node, [&] {
                return fmt::format("n{} served offset {} of {} with watermark {}", node,
                                   batch.last_offset().value(), topics_.label(partition),
                                   watermark);
            });
        }
        index = committed.index_of(base, index.next());
        const EntryInfo* const entry = committed.at(index);
        bool const same = entry != nullptr && entry->control == batch.is_control() &&
                          (entry->control || entry->batch_crc == batch.crc()) &&
                          entry->end_offset == end;
        bool const cut_since =
            former && logs_.was_cut(node, partition, base, batch.is_control() ? 0 : batch.crc());
        if (entry != nullptr && !same && !cut_since) {
            violations_.add("B5.record", node, [&] {
                return fmt::format("n{} served another batch at offset {} of {} than was committed",
                                   node, base, topics_.label(partition));
            });
        }
        // Terms never fall along a log, so this also proves that epochs do not.
        if (same && !cut_since && batch.leader_epoch() != entry->term) {
            complain("B12", "a batch under another leader epoch than it was appended in", base);
        }
        records = records.subspan(size);
    }
    if (!records.empty()) {
        complain("B12", "an incomplete batch", next);
    }
}

void SendInvariants::check_out_of_range(std::uint32_t node, const RequestTag& tag,
                                        std::int64_t epoch, const broker::Replica* replica) {
    PartitionId const partition{tag.partition};
    if (logs_.has_ended(partition) || of_former_lineage(partition, earliest_epoch(tag, epoch))) {
        return;
    }
    const InfoLog& committed = logs_.committed(partition);
    const EntryInfo* const last = committed.at(committed.last_index());
    std::int64_t start = last == nullptr ? committed.end_offset() : last->log_start;
    if (logs_.lineage(partition) != Term{}) {
        // After a legal loss, the snapshot of one replica may keep a start that no entry sets.
        bool const is_known = replica != nullptr && replica->serving();
        start = is_known ? std::max(start, replica->records().log_start().value()) : INT64_MAX;
    }
    // The log reached at least as far as any client had been told before the request.
    std::int64_t const end =
        std::max(of_former_lineage(partition, tag.floor_epoch) ? -1 : tag.watermark_floor,
                 of_former_lineage(partition, tag.acked_epoch) ? -1 : tag.acked_floor);
    violations_.checked(Rule::b22);
    if (start <= tag.fetch_offset && tag.fetch_offset <= end) {
        violations_.add("B22", node, [&] {
            return fmt::format(
                "n{} called offset {} of {} out of range, though the log starts at {} and had "
                "reached {}",
                node, tag.fetch_offset, topics_.label(partition), start, end);
        });
    }
}

void SendInvariants::check_left_out(std::uint32_t node, const RequestTag& tag,
                                    const protocol::FetchPartitionResponse& part,
                                    std::int64_t epoch) {
    PartitionId const partition{tag.partition};
    std::int64_t const watermark = part.high_watermark.value();
    if (!part.records.empty() || tag.fetch_offset >= watermark ||
        of_former_lineage(partition, earliest_epoch(tag, epoch))) {
        return;
    }
    const InfoLog& committed = logs_.committed(partition);
    const EntryInfo* const next = committed.at(committed.index_of(tag.fetch_offset));
    if (next == nullptr || next->control || next->end_offset > watermark) {
        return;
    }
    // The first batch of an answer is returned whatever its size (KIP-74).
    violations_.checked(Rule::b7);
    bool const fits = next->batch_bytes <= part_bytes_max_ &&
                      last_.fetched_bytes + next->batch_bytes <= fetch_bytes_max_;
    if (last_.fetched_bytes == 0 || fits) {
        violations_.by(Mechanisms{Mechanism::fetch_offset_misplaced}.add_if(
            !fits, Mechanism::large_batch_left_out));
        violations_.add("B7.left_out", node, [&] {
            return fmt::format(
                "n{} served nothing of {} from offset {} on, with watermark {}: the next batch has "
                "{} bytes, and the answer has {}",
                node, topics_.label(partition), tag.fetch_offset, watermark, next->batch_bytes,
                last_.fetched_bytes);
        });
    }
}

void SendInvariants::on_list_offsets(std::uint32_t node, const RequestTag& tag,
                                     const protocol::ListOffsetsPartitionResponse& part,
                                     std::int64_t epoch, const broker::Node& broker) {
    if (part.error == KafkaError::unsupported_version &&
        tag.timestamp_ms >= protocol::timestamp_earliest) {
        violations_.add("B17.refused", node, [&] {
            return fmt::format("n{} refused a valid look-up in {} with {}", node,
                               topics_.label(PartitionId{tag.partition}),
                               protocol::name_of(part.error));
        });
    }
    if (part.error != KafkaError::none || logs_.has_ended(PartitionId{tag.partition})) {
        return;
    }
    if (tag.timestamp_ms == protocol::timestamp_earliest) {
        on_log_start(node, tag, part.offset.value(), epoch);
    } else if (tag.timestamp_ms == protocol::timestamp_latest) {
        on_end(node, tag, part.offset.value(), epoch, broker);
    }
    PartitionId const partition{tag.partition};
    std::int64_t const since = earliest_epoch(tag, epoch);
    if (since < 0 || of_former_lineage(partition, since)) {
        return;
    }
    // What was shown or acknowledged before the question counts, unless this leader need not know.
    auto const floor = [&](std::int64_t end, std::int64_t under) {
        bool const is_known = linearizable_ || since >= under;
        return is_known && !of_former_lineage(partition, under) ? end : 0;
    };
    std::int64_t const least = std::max(floor(tag.watermark_floor, tag.floor_epoch),
                                        floor(tag.acked_floor, tag.acked_epoch));
    lookups_.on_answer(tag, part, node, *broker.replica(partition), least,
                       Term{static_cast<std::uint64_t>(since)});
}

void SendInvariants::on_log_start(std::uint32_t node, const RequestTag& tag, std::int64_t start,
                                  std::int64_t epoch) {
    PartitionId const partition{tag.partition};
    std::int64_t const since = earliest_epoch(tag, epoch);
    if (of_former_lineage(partition, since)) {
        return;  // of a log that the committed one has replaced
    }
    violations_.checked(Rule::b11);
    if (start < 0 || start > logs_.committed(partition).end_offset()) {
        violations_.add("B11", node, [&] {
            return fmt::format("n{} showed {} as the start of {}; committed is only {}", node,
                               start, topics_.label(partition),
                               logs_.committed(partition).end_offset());
        });
    }
    Shown& shown = shown_[partition.value()];
    if (of_former_lineage(partition, shown.start_epoch)) {
        shown.start = -1;
        shown.start_epoch = -1;
    }
    if (start < tag.start_floor && since >= tag.start_epoch &&
        !of_former_lineage(partition, tag.start_epoch)) {
        violations_.add("B11.fell", node, [&] {
            return fmt::format(
                "n{} showed {} as the start of {} in epoch {}; before the request {} had been "
                "shown in epoch {}",
                node, start, topics_.label(partition), since, tag.start_floor, tag.start_epoch);
        });
    }
    if (epoch >= shown.start_epoch) {
        shown.start_epoch = epoch;
        // After a legal loss, the snapshot of one replica may keep a start that no entry sets.
        const InfoLog& committed = logs_.committed(partition);
        const EntryInfo* const last = committed.at(committed.last_index());
        bool const is_own =
            logs_.lineage(partition) != Term{} && last != nullptr && start > last->log_start;
        shown.start = std::max(shown.start, is_own ? last->log_start : start);
    }
}

void SendInvariants::check_floor(std::uint32_t node, const RequestTag& tag, std::int64_t shown,
                                 std::int64_t since, const broker::Node* confirmer) {
    // A former leader that has not noticed its successor may show an older watermark, and an answer
    // may have waited in its connection's queue while a larger one was shown elsewhere.
    PartitionId const partition{tag.partition};
    auto const falls_behind = [&](std::int64_t floor, std::int64_t epoch) {
        return shown < floor && since >= epoch && !of_former_lineage(partition, epoch);
    };
    auto const mechanisms = [&] {
        return confirmer == nullptr ? Mechanisms{Mechanism::old_watermark_shown}
                                    : unconfirmed_read(confirmer->replica(partition));
    };
    violations_.checked(Rule::b6);
    if (falls_behind(tag.watermark_floor, tag.floor_epoch)) {
        violations_.by(mechanisms()).add("B6.fell", node, [&] {
            return fmt::format(
                "n{} showed watermark {} of {} in epoch {}; before the request {} had been shown "
                "in epoch {}",
                node, shown, topics_.label(partition), since, tag.watermark_floor, tag.floor_epoch);
        });
    } else if (falls_behind(tag.acked_floor, tag.acked_epoch)) {
        violations_.by(mechanisms()).add("B6.stale", node, [&] {
            return fmt::format(
                "n{} showed watermark {} of {} in epoch {}; before the request all up to {} had "
                "been acknowledged in epoch {}",
                node, shown, topics_.label(partition), since, tag.acked_floor, tag.acked_epoch);
        });
    }
}

void SendInvariants::on_end(std::uint32_t node, const RequestTag& tag, std::int64_t end,
                            std::int64_t epoch, const broker::Node& broker) {
    on_watermark(node, tag, end, epoch);
    std::int64_t const since = earliest_epoch(tag, epoch);
    if (linearizable_ && !of_former_lineage(PartitionId{tag.partition}, since)) {
        // Since the request came, the node that answers has proved that no other node leads.
        check_floor(node, tag, end, std::max({since, tag.floor_epoch, tag.acked_epoch}), &broker);
    }
}

void SendInvariants::on_watermark(std::uint32_t node, const RequestTag& tag, std::int64_t watermark,
                                  std::int64_t epoch) {
    PartitionId const partition{tag.partition};
    std::int64_t const since = earliest_epoch(tag, epoch);
    if (of_former_lineage(partition, since)) {
        return;  // of a log that the committed one has replaced
    }
    const InfoLog& committed = logs_.committed(partition);
    violations_.checked(Rule::b6);
    if (watermark > committed.end_offset()) {
        violations_.add("B6.commit", node, [&] {
            return fmt::format("n{} showed watermark {} of {}; committed is only {}", node,
                               watermark, topics_.label(partition), committed.end_offset());
        });
    }
    check_floor(node, tag, watermark, since, nullptr);
    promises_.push_back(Promise{partition, watermark, epoch, true});
    Shown& shown = shown_[partition.value()];
    if (of_former_lineage(partition, shown.epoch)) {
        shown.epoch = -1;
        shown.watermark = -1;
    }
    if (epoch >= shown.epoch) {
        shown.epoch = epoch;
        shown.watermark = std::max(shown.watermark, watermark);
    }
}

}  // namespace brokersim
