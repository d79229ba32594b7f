// ProduceAnswers: an acknowledgement names a batch that is stored as its acks level promises (B1,
// B5, B9, R16), and a refusal has a cause (B14).
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class ProduceAnswers : Checker {
public:
    using Checker::Checker;

    void on(const ProduceAnswered& answered) {
        const auto& [e, offset] = answered;
        if (e.error == KafkaError::none) {
            e.request.acks == 1 ? check_ack_one(e, offset) : check_ack_all(e, offset);
            return;
        }
        if (e.error == KafkaError::duplicate_sequence_number) {
            check_duplicate(e);
            check_remembered(e, "answered without an offset");
        } else if (e.error == KafkaError::out_of_order_sequence_number ||
                   e.error == KafkaError::unknown_producer_id) {
            check_remembered(e, "rejected as out of order");
        }
        require("B14.cause", !is_groundless(e) && !contradicts_last_batch(e), e.node,
                "refused a valid batch of {} bytes for {} (acks={}, sequence {}) with {}",
                e.request.batch_bytes, e.model.name, e.request.acks == 1 ? "1" : "all",
                e.request.first_sequence, broker::protocol::name_of(e.error));
    }

private:
    using KafkaError = broker::protocol::KafkaError;

    /// With acks=1, a batch that was truncated while its answer waited is a legal loss.
    void check_ack_one(const PartAnswered& e, std::int64_t offset) {
        if (e.model.has_ended || e.has_truncated(offset, e.request.batch_crc)) {
            return;
        }
        LogIndex const index = e.log().index_of(offset);
        const EntryInfo& entry = e.log()[index];
        if (!require("B5", index != LogIndex{} && entry.batch_crc == e.request.batch_crc, e.node,
                     "acknowledged a batch at offset {} of {}, where its log has another or none",
                     offset, e.model.name)) {
            return;
        }
        require("R16", disks_.was_written(e.node, e.model.id, index, entry.chain), e.node,
                "acknowledged offset {} of {} (acks=1) before its write completed", offset,
                e.model.name);
    }

    void check_ack_all(const PartAnswered& e, std::int64_t offset) {
        if (e.model.goes_on ||
            (e.is_superseded() && e.has_truncated(offset, e.request.batch_crc))) {
            return;
        }
        LogIndex const committed = e.history().index_of(offset);
        if (require("B1", committed != LogIndex{}, e.node,
                    "acknowledged offset {} of {} (acks=all); only offsets below {} are committed",
                    offset, e.model.name, e.history().last().end_offset)) {
            require("B5", e.history()[committed].batch_crc == e.request.batch_crc, e.node,
                    "acknowledged a batch at offset {} of {}, where the log has another one",
                    offset, e.model.name);
        }
        if (e.model.has_ended) {
            return;  // while the answer waited; the files are gone
        }
        // The disks decide, even if the entry is committed: an ack promises a durable majority.
        LogIndex const index = e.log().index_of(offset, committed);
        if (!is_on_quorum(e, index)) {
            const std::vector<broker::Member>& voters = e.log().members(index).voters;
            require("R16", false, e.node,
                    "acknowledged offset {} of {} (acks=all) while it was stored on {} of {} "
                    "brokers, {}",
                    offset, e.model.name,
                    std::ranges::count_if(voters, e.model.stores(e.log(), index)), voters.size(),
                    own_copy(e, index));
            return;
        }
        require("R16.copies", has_demanded_copies(e, index), e.node,
                "acknowledged offset {} of {} (acks=all) while fewer brokers stored it than "
                "min_insync_replicas demands ({})",
                offset, e.model.name, topics_.topic_of(e.model.id).min_insync_replicas);
    }

    /// Rare enough to look through the log for the batch.
    void check_duplicate(const PartAnswered& e) {
        if (e.model.has_ended) {
            return;
        }
        LogIndex const index = e.log().index_of_batch(e.request.batch_crc);
        bool const is_promised =
            e.request.acks == 1 || (is_on_quorum(e, index) && has_demanded_copies(e, index));
        require(
            "B9", index != LogIndex{} && is_promised, e.node,
            "answered a batch for {} as already appended; {}", e.model.name,
            index == LogIndex{} ? "its log has no such batch" : "too few brokers have stored it");
    }

    /// The broker answered as if the batch were not among the last five of its producer (KIP-98).
    /// In one term a leader's log only grows, so it held on answering what it held on arrival.
    void check_remembered(const PartAnswered& e, const char* how) {
        if (e.model.has_ended || e.request.arrival_epoch != e.epoch) {
            return;
        }
        LogIndex const last = e.log().last_index();
        for (LogIndex index = std::min(last, e.request.arrival_end);
             index > LogIndex{} && last < index + 5; index = index.previous()) {
            const EntryInfo& entry = e.log()[index];
            bool const may_have_expired = e.log().last().clock_ms - entry.clock_ms >=
                                          idle_limit_ms(tuning_.broker.producer_expiry);
            require("B9.refused",
                    entry.control || may_have_expired || entry.batch_crc != e.request.batch_crc,
                    e.node, "{} a batch for {} that its log holds at index {}", how, e.model.name,
                    index);
        }
    }

    /// The members may have changed between the commit and the ack: one of those sets has it.
    static bool is_on_quorum(const PartAnswered& e, LogIndex index) {
        return e.log().any_members_since(index, [&](const Configuration& members) {
            return has_quorum(members, e.model.stores(e.log(), index));
        });
    }

    [[nodiscard]] bool has_demanded_copies(const PartAnswered& e, LogIndex index) const {
        std::uint32_t const demanded = topics_.topic_of(e.model.id).min_insync_replicas;
        return demanded <= 1 || e.log().any_members_since(index, [&](const Configuration& members) {
            return std::ranges::count_if(members.voters, e.model.stores(e.log(), index)) >=
                   demanded;
        });
    }

    [[nodiscard]] const char* own_copy(const PartAnswered& e, LogIndex index) const {
        std::uint64_t const chain = e.log()[index].chain;
        return index == LogIndex{} ? "and its own log does not reach that offset"
               : disks_.durable_log(e.node, e.model.id).holds(index, chain)
                   ? "synced to its own disk"
               : disks_.written_log(e.node, e.model.id).holds(index, chain)
                   ? "written but not synced to its own disk"
                   : "never written to its own disk";
    }

    /// Whether the error cannot apply to the batch. Simulated producers send well-formed requests.
    [[nodiscard]] bool is_groundless(const PartAnswered& e) const {
        using enum KafkaError;
        return e.error == corrupt_message || e.error == invalid_record ||
               e.error == invalid_request || e.error == invalid_required_acks ||
               e.error == unsupported_version ||
               (e.error == message_too_large &&
                e.request.batch_bytes <= tuning_.broker.message_max_bytes) ||
               (e.error == not_enough_replicas && e.request.acks == 1);
    }

    /// Whether the error contradicts the producer's last batch in the leader's table, which B10 and
    /// R22 check.
    static bool contradicts_last_batch(const PartAnswered& e) {
        const broker::Replica* const leader = e.steady_leader();
        if (leader == nullptr) {
            return false;
        }
        const RequestTag& tag = e.request;
        auto const known =
            leader->records().producers().position_of(broker::ProducerId{tag.producer_id});
        if (!known) {
            return false;
        }
        for (LogIndex index = tag.arrival_end.next(); index <= e.log().last_index(); ++index) {
            if (e.log()[index].producer == tag.producer_id) {
                return false;  // the table may have been different when the leader decided
            }
        }
        std::int16_t const epoch = known->epoch.value();
        std::int32_t const last = known->last_sequence.value();
        std::int32_t const next = tag.producer_epoch > epoch || last == INT32_MAX ? 0 : last + 1;
        return tag.producer_epoch >= epoch &&
               (e.error == KafkaError::invalid_producer_epoch ||
                e.error == KafkaError::unknown_producer_id ||
                (e.error == KafkaError::out_of_order_sequence_number &&
                 tag.first_sequence == next));
    }
};

}  // namespace brokersim
