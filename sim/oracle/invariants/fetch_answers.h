// FetchAnswers: the records and errors that a fetch gets. Checks B7, B12, B21, B22 and, of served
// records, B5, B6 and B11.
#pragma once

#include "sim/oracle/batch_bytes.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class FetchAnswers : Checker {
public:
    using Checker::Checker;

    /// Only the first batch of a response may exceed its limits (KIP-74).
    void on(const FetchEnded& e) {
        if (e.bytes <= std::min(part_limit(e.request), response_limit())) {
            return;
        }
        std::uint64_t all_bytes = 0;
        std::uint64_t all_batches = 0;
        std::uint64_t in_large_parts = 0;  // batches
        for (const broker::protocol::FetchTopicResponse& topic : e.answer.topics) {
            for (const broker::protocol::FetchPartitionResponse& part : topic.partitions) {
                std::uint64_t bytes = 0;
                std::uint64_t batches = 0;
                ByteSpan rest = part.records;
                while (std::optional<ByteSpan> const batch = take_batch(rest)) {
                    // The broker counts a control batch with the size of its entry.
                    bytes +=
                        broker::partition::RecordBatchView{*batch}.is_control() ? 0 : batch->size();
                    ++batches;
                }
                all_bytes += bytes;
                all_batches += batches;
                in_large_parts += bytes > part_limit(e.request) ? batches : 0;
            }
        }
        require("B7.limit",
                in_large_parts <= 1 && (all_bytes <= response_limit() || all_batches <= 1), e.node,
                "served {} bytes in {} batches, with limits of {} per partition and {} in all",
                all_bytes, all_batches, part_limit(e.request), response_limit());
    }

    void on(const PartAnswered& e) {
        std::int64_t const named = e.request.named_epoch;
        std::int64_t const first = e.request.arrival_epoch;
        if (e.request.kind != RequestKind::fetch || std::min({named, first, e.epoch}) < 0) {
            return;
        }
        bool const is_wrong = (e.error == KafkaError::none && (named > e.epoch || named < first)) ||
                              (e.error == KafkaError::fenced_leader_epoch && named >= e.epoch) ||
                              (e.error == KafkaError::unknown_leader_epoch && named <= first);
        require("B21", !is_wrong, e.node,
                "{} fetch {}, which names leader epoch {}, while its term was {} to {}",
                e.error == KafkaError::none ? "served" : "refused", e.request.correlation_id, named,
                first, e.epoch);
    }

    void on(const FetchAnswered& fetch) {
        const PartAnswered& e = fetch.part;
        if (e.error == KafkaError::offset_out_of_range && !e.is_superseded()) {
            check_out_of_range(e);
        }
        if (e.error != KafkaError::none) {
            return;
        }
        // The broker has no transactions.
        require("B6.stable", fetch.answer.last_stable_offset == fetch.answer.high_watermark, e.node,
                "showed last stable offset {} of {} with watermark {}",
                fetch.answer.last_stable_offset, e.model.name, fetch.answer.high_watermark);
        if (!fetch.answer.records.empty()) {
            check_batches(e, fetch.answer);
        } else if (!e.is_superseded()) {
            check_left_out(fetch);
        }
    }

private:
    using KafkaError = broker::protocol::KafkaError;

    static std::uint64_t part_limit(const RequestTag& request) {
        return static_cast<std::uint64_t>(std::max(request.fetch_bytes, 0));
    }
    [[nodiscard]] std::uint64_t response_limit() const { return tuning_.broker.fetch_max_bytes; }

    void check_batches(const PartAnswered& e,
                       const broker::protocol::FetchPartitionResponse& part) {
        std::int64_t const asked = e.request.fetch_offset;
        auto const demand = [&](RuleId id, bool holds, const char* what, std::int64_t at) {
            require(id, holds, e.node, "served {} at offset {} of {}, asked for from offset {}",
                    what, at, e.model.name, asked);
        };
        const InfoLog& history = e.history();
        std::int64_t end = -1;  // of the batch before
        LogIndex index;
        ByteSpan rest = part.records;
        while (std::optional<ByteSpan> const bytes = take_batch(rest)) {
            broker::partition::RecordBatchView const batch{*bytes};
            std::int64_t const base = batch.base_offset().value();
            std::int64_t const before = std::exchange(end, batch.last_offset().value() + 1);
            demand("B7", before < 0 ? base <= asked && asked < end : base == before,
                   "a batch that does not follow", base);
            demand("B11.record", end > part.log_start_offset.value(),
                   "a batch before the start of the records", base);
            require("B6.record", end <= part.high_watermark.value(), e.node,
                    "served offset {} of {} with watermark {}", end - 1, e.model.name,
                    part.high_watermark);
            index = history.index_of(base, index.next());
            std::uint32_t const crc = batch.is_control() ? 0 : batch.crc();
            if (index == LogIndex{} || (e.is_superseded() && e.has_truncated(base, crc))) {
                continue;
            }
            const EntryInfo& entry = history[index];
            if (require("B5.record",
                        entry.control == batch.is_control() && entry.batch_crc == crc &&
                            entry.end_offset == end,
                        e.node, "served another batch at offset {} of {} than was committed", base,
                        e.model.name)) {
                // Terms never fall along a log, so this also proves that epochs do not.
                demand("B12", batch.leader_epoch() == entry.term,
                       "a batch under another leader epoch than it was appended in", base);
            }
        }
        demand("B12", rest.empty(), "an incomplete batch", end);
    }

    /// The first batch of an answer is returned whatever its size (KIP-74).
    void check_left_out(const FetchAnswered& fetch) {
        const PartAnswered& e = fetch.part;
        std::int64_t const asked = e.request.fetch_offset;
        std::int64_t const watermark = fetch.answer.high_watermark.value();
        const EntryInfo* const next =
            asked < watermark ? e.model.committed.at(e.model.committed.index_of(asked)) : nullptr;
        if (next == nullptr || next->control || next->end_offset > watermark) {
            return;
        }
        bool const fits = next->batch_bytes <= part_limit(e.whole) &&
                          fetch.all_bytes + next->batch_bytes <= response_limit();
        require("B7.left_out", fetch.all_bytes > 0 && !fits, e.node,
                "served nothing of {} from offset {} on, with watermark {}: the next batch has {} "
                "bytes, and the answer has {}",
                e.model.name, asked, watermark, next->batch_bytes, fetch.all_bytes);
    }

    /// The log reached at least as far as any client had been told before the request.
    void check_out_of_range(const PartAnswered& e) {
        const broker::Replica* const replica = e.broker.replica(e.model.id);
        bool const serves = replica != nullptr && replica->serving();
        std::int64_t const start =
            e.model.log_start_at(e.model.committed.last_index(),
                                 serves ? replica->records().log_start().value() : INT64_MAX);
        std::int64_t const end = std::max(e.shown().offset, e.acknowledged().offset);
        std::int64_t const asked = e.request.fetch_offset;
        require(
            "B22", asked < start || asked > end, e.node,
            "called offset {} of {} out of range, though the log starts at {} and had reached {}",
            asked, e.model.name, start, end);
    }
};

}  // namespace brokersim
