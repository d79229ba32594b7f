// Checks the answers to produce requests when a broker sends them.
#include "sim/oracle/invariants/producer_order.h"
#include "sim/oracle/invariants/quorum.h"
#include "sim/oracle/invariants/send_invariants.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

namespace {

/// A leader has answered as a duplicate a batch that its log lacks. replica: nullptr if it is gone.
Mechanisms false_duplicate(const RequestTag& tag, const broker::Replica* replica) {
    Mechanisms found{Mechanism::mistaken_for_duplicate};
    if (replica == nullptr) {
        return found;
    }
    const auto& producers = replica->records().producers().producers();
    auto const known = producers.find(broker::ProducerId{tag.producer_id});
    return found.add_if(
        known != producers.end() && known->second.epoch().value() > tag.producer_epoch,
        Mechanism::old_epoch_accepted);
}

/// Whether the error cannot apply to the batch. Simulated producers send well-formed requests.
bool is_groundless(KafkaError error, const RequestTag& tag, std::uint32_t batch_bytes_max) {
    return error == KafkaError::corrupt_message || error == KafkaError::invalid_record ||
           error == KafkaError::invalid_request || error == KafkaError::invalid_required_acks ||
           error == KafkaError::unsupported_version ||
           (error == KafkaError::message_too_large && tag.batch_bytes <= batch_bytes_max) ||
           (error == KafkaError::not_enough_replicas && tag.acks == 1 && tag.producer_id < 0);
}

/// Whether the error contradicts the producer's last batch in the leader's table, which B10 and R22
/// check. Requires that the term has not changed since the request arrived, so the log only grew.
bool contradicts_last_batch(KafkaError error, const RequestTag& tag, const broker::Replica& leader,
                            const InfoLog& log) {
    const auto& producers = leader.records().producers().producers();
    auto const known = producers.find(broker::ProducerId{tag.producer_id});
    if (known == producers.end() ||
        known->second.last().last_offset.value() >= log.end_offset(tag.arrival_end)) {
        return false;  // the table may have been different when the leader decided
    }
    std::int16_t const epoch = known->second.epoch().value();
    std::int32_t const last = known->second.last().last_sequence.value();
    std::int32_t const next = tag.producer_epoch > epoch || last == INT32_MAX ? 0 : last + 1;
    return tag.producer_epoch >= epoch &&
           (error == KafkaError::invalid_producer_epoch ||
            error == KafkaError::unknown_producer_id ||
            (error == KafkaError::out_of_order_sequence_number && tag.first_sequence == next));
}

}  // namespace

void SendInvariants::on_produce(std::uint32_t node, const RequestTag& tag,
                                const protocol::ProducePartitionResponse& part, std::int64_t epoch,
                                const broker::Replica* replica) {
    fates_.on_answer(node, tag, part.error);
    if (part.error == KafkaError::duplicate_sequence_number) {
        ++successes_;
        check_duplicate(node, tag, replica);
        check_remembered(node, tag, epoch, "answered without an offset");
    }
    if (part.error == KafkaError::out_of_order_sequence_number ||
        part.error == KafkaError::unknown_producer_id) {
        check_remembered(node, tag, epoch, "rejected as out of order");
    }
    if (part.error != KafkaError::none) {
        last_.timed_out = last_.timed_out || part.error == KafkaError::request_timed_out;
        PartitionId const partition{tag.partition};
        bool const has_same_log = replica != nullptr && replica->leads() &&
                                  tag.arrival_epoch == epoch && !logs_.has_ended(partition);
        if (is_groundless(part.error, tag, batch_bytes_max_) ||
            (has_same_log &&
             contradicts_last_batch(part.error, tag, *replica, logs_.memory(node, partition)))) {
            violations_.add("B14.cause", node, [&] {
                return fmt::format("n{} refused a valid batch of {} bytes for {} (acks={}) with {}",
                                   node, tag.batch_bytes, topics_.label(partition),
                                   tag.acks == 1 ? "1" : "all", protocol::name_of(part.error));
            });
        }
        return;
    }
    ++successes_;
    ++acks_checked_;
    if (tag.acks == 1) {
        check_ack_one(node, tag, part.base_offset.value());
    } else {
        check_ack_all(node, tag, part.base_offset.value(), epoch, replica);
    }
}

[[gnu::flatten]] void SendInvariants::check_ack_all(std::uint32_t node, const RequestTag& tag,
                                                    std::int64_t offset, std::int64_t epoch,
                                                    const broker::Replica* replica) {
    PartitionId const partition{tag.partition};
    bool const leads = replica != nullptr && replica->leads();
    if (logs_.went_on(partition)) {
        return;
    }
    bool const ended = logs_.has_ended(partition);  // while the answer waited in the queue
    // A leader that has not noticed that its history is over may still answer for it: by its own
    // log, or by entries that were truncated while the answer waited in the queue of its
    // connection.
    bool const former = !ended && of_former_lineage(partition, earliest_epoch(tag, epoch));
    if (former && logs_.was_cut(node, partition, offset, tag.batch_crc)) {
        return;
    }
    const InfoLog& committed = former ? logs_.memory(node, partition) : logs_.committed(partition);
    LogIndex const index = committed.index_of(offset);
    const EntryInfo* const entry = committed.at(index);
    auto const early_ack = [&] {
        LogIndex const held = logs_.memory(node, partition).index_of_batch(tag.batch_crc);
        return Mechanisms{Mechanism::ack_before_copies}
            .add_if(tag.arrival_epoch != epoch || !leads, Mechanism::ack_after_leadership)
            .add_if(held != LogIndex{} && held <= tag.arrival_end, Mechanism::retry_acked_early);
    };
    violations_.checked(Rule::b1);
    violations_.checked(Rule::b5);
    violations_.checked(Rule::r16);
    if (entry == nullptr) {
        violations_.by(early_ack()).add("B1", node, [&] {
            return fmt::format(
                "n{} acknowledged offset {} of {} (acks=all); only offsets below {} are committed",
                node, offset, topics_.label(partition), committed.end_offset());
        });
    } else if (entry->batch_crc != tag.batch_crc) {
        bool const kept_leadership = tag.arrival_epoch == epoch && leads;
        violations_
            .by(kept_leadership ? false_duplicate(tag, replica)
                                : Mechanisms{Mechanism::ack_after_leadership})
            .add("B5", node, [&] {
                return fmt::format(
                    "n{} acknowledged a batch at offset {} of {}, where the log has another one",
                    node, offset, topics_.label(partition));
            });
    } else if (!former) {
        Shown& shown = shown_[partition.value()];
        if (of_former_lineage(partition, shown.acked_epoch)) {
            shown.acked_end = -1;
            shown.acked_epoch = -1;
        }
        logs_.acknowledge(partition, index);
        promises_.push_back(Promise{partition, entry->end_offset, epoch});
        if (entry->end_offset > shown.acked_end) {
            shown.acked_end = entry->end_offset;
            shown.acked_epoch = std::max(shown.acked_epoch, epoch);
        }
    }
    if (ended) {
        return;  // its files are gone
    }
    // By the disks, even if the entry is committed: an ack promises a durable majority.
    const InfoLog& memory = logs_.memory(node, partition);
    LogIndex const own = memory.index_of(offset, index);
    const EntryInfo* const held = memory.at(own);
    if (!is_stored_by_quorum(node, partition, own)) {
        const broker::raft::Configuration* const changed = memory.configuration_at(own);
        const std::vector<broker::Member>& voters =
            (changed == nullptr ? first_members_[partition.value()] : *changed).voters;
        auto const is_durable_on = [&](const broker::Member& voter) {
            return held != nullptr && losses_.was_stored_by(voter, partition, own, held->chain);
        };
        bool const is_written =
            held != nullptr && truth_.written_log(node, partition).holds(own, held->chain);
        bool const is_synced =
            held != nullptr && truth_.durable_log(node, partition).holds(own, held->chain);
        violations_.by(early_ack()).add("R16", node, [&] {
            return fmt::format(
                "n{} acknowledged offset {} of {} (acks=all) while it was stored on {} of {} "
                "brokers, {}",
                node, offset, topics_.label(partition),
                std::count_if(voters.begin(), voters.end(), is_durable_on), voters.size(),
                held == nullptr ? "and its own log does not reach that offset"
                : is_synced     ? "synced to its own disk"
                : is_written    ? "written but not synced to its own disk"
                                : "never written to its own disk");
        });
    } else if (!has_demanded_copies(node, partition, own)) {
        violations_.by(early_ack()).add("R16.copies", node, [&] {
            return fmt::format(
                "n{} acknowledged offset {} of {} (acks=all) while fewer brokers stored it than "
                "min_insync_replicas demands ({})",
                node, offset, topics_.label(partition),
                topics_.topic_of(partition).min_insync_replicas);
        });
    }
}

bool SendInvariants::is_stored_by_quorum(std::uint32_t node, PartitionId partition,
                                         LogIndex index) const {
    const InfoLog& memory = logs_.memory(node, partition);
    const EntryInfo* const held = memory.at(index);
    if (held == nullptr) {
        return false;
    }
    // The members may have changed between the commit and the ack: one of those sets has it.
    return memory.any_configuration_since(
        index, first_members_[partition.value()], [&](const broker::raft::Configuration& members) {
            return has_quorum(members, [&](const broker::Member& voter) {
                return losses_.was_stored_by(voter, partition, index, held->chain);
            });
        });
}

bool SendInvariants::has_demanded_copies(std::uint32_t node, PartitionId partition,
                                         LogIndex index) const {
    std::uint32_t const demanded = topics_.topic_of(partition).min_insync_replicas;
    const InfoLog& memory = logs_.memory(node, partition);
    const EntryInfo* const held = memory.at(index);
    if (demanded <= 1 || held == nullptr) {
        return true;
    }
    return memory.any_configuration_since(
        index, first_members_[partition.value()], [&](const broker::raft::Configuration& members) {
            auto const copies = std::count_if(
                members.voters.begin(), members.voters.end(), [&](const broker::Member& voter) {
                    return losses_.was_stored_by(voter, partition, index, held->chain);
                });
            return copies >= demanded;
        });
}

void SendInvariants::check_duplicate(std::uint32_t node, const RequestTag& tag,
                                     const broker::Replica* replica) {
    PartitionId const partition{tag.partition};
    if (logs_.has_ended(partition)) {
        return;
    }
    // Rare enough to look through the log for it.
    LogIndex const index = logs_.memory(node, partition).index_of_batch(tag.batch_crc);
    violations_.checked(Rule::b9);
    bool const is_promised = tag.acks == 1 || (is_stored_by_quorum(node, partition, index) &&
                                               has_demanded_copies(node, partition, index));
    if (index == LogIndex{} || !is_promised) {
        violations_.by(index == LogIndex{} ? false_duplicate(tag, replica) : Mechanisms{});
        violations_.add("B9", node, [&] {
            return fmt::format("n{} answered a batch for {} as already appended; {}", node,
                               topics_.label(partition),
                               index == LogIndex{} ? "its log has no such batch"
                                                   : "too few brokers have stored it");
        });
    }
}

void SendInvariants::check_remembered(std::uint32_t node, const RequestTag& tag, std::int64_t epoch,
                                      const char* how) {
    constexpr std::uint64_t remembered = 5;  // batches of each producer
    PartitionId const partition{tag.partition};
    // In one term a leader's log only grows, so what stood in it on arrival was there when the
    // answer was made.
    if (logs_.has_ended(partition) || tag.arrival_epoch != epoch) {
        return;
    }
    violations_.checked(Rule::b9);
    const InfoLog& memory = logs_.memory(node, partition);
    std::uint64_t const last = memory.last_index().value();
    for (std::uint64_t i = last; i > last - std::min(last, remembered); --i) {
        const EntryInfo& entry = *memory.at(LogIndex{i});
        // Its producer has not expired either, if the log has marked too little time since.
        bool const is_known =
            memory.at(LogIndex{last})->clock_ms - entry.clock_ms < producer_idle_limit_ms_;
        if (LogIndex{i} <= tag.arrival_end && !entry.control && is_known &&
            entry.batch_crc == tag.batch_crc) {
            violations_.add("B9.refused", node, [&] {
                return fmt::format("n{} {} a batch for {} that its log holds at index {}", node,
                                   how, topics_.label(partition), i);
            });
        }
    }
}

void SendInvariants::check_ack_one(std::uint32_t node, const RequestTag& tag, std::int64_t offset) {
    PartitionId const partition{tag.partition};
    if (logs_.has_ended(partition)) {
        return;
    }
    const InfoLog& memory = logs_.memory(node, partition);
    LogIndex const index = memory.index_of(offset);
    const EntryInfo* const entry = memory.at(index);
    violations_.checked(Rule::b5);
    violations_.checked(Rule::r16);
    // The batch was there when the broker confirmed it, and was truncated while the answer waited
    // in the queue of its connection. With acks=1 that is the legal loss of an uncommitted batch.
    if (logs_.was_cut(node, partition, offset, tag.batch_crc)) {
        return;
    }
    if (entry == nullptr || entry->batch_crc != tag.batch_crc) {
        violations_.add("B5", node, [&] {
            return fmt::format(
                "n{} acknowledged a batch at offset {} of {}, where its log has "
                "another or none",
                node, offset, topics_.label(partition));
        });
        return;
    }
    bool const is_kept = acks1_ == broker::Acks1::synced
                             ? truth_.durable_log(node, partition).holds(index, entry->chain)
                             : truth_.was_written(node, partition, index, entry->chain);
    if (!is_kept) {
        violations_.by(Mechanisms{Mechanism::confirmed_ahead_of_log}.add_if(
            truth_.written_log(node, partition).holds(index, entry->chain),
            Mechanism::confirmed_at_write));
        violations_.add("R16", node, [&] {
            return fmt::format("n{} acknowledged offset {} of {} (acks=1) before its {} completed",
                               node, offset, topics_.label(partition),
                               acks1_ == broker::Acks1::synced ? "sync" : "write");
        });
    }
}

}  // namespace brokersim
