// Writes sends and their outcomes into the history, in the form that the judge reads.
#include "sim/clients/send_history.h"

#include "broker_core/partition/producer_state.h"

#include <algorithm>

namespace brokersim {

void allow_copies_with_first(OpenBatches& open) {
    for (ProducerBatch& batch : open) {
        batch.may_be_copied = true;
    }
}

void allow_copies_if_overtaken(OpenBatches& open) {
    const ProducerBatch& last = open.back();
    if (std::ranges::any_of(open, [&](const ProducerBatch& batch) {
            return batch.base_sequence == 0 && batch.pid == last.pid && batch.epoch == last.epoch &&
                   last.ordinal - batch.ordinal >= broker::partition::producer_window;
        })) {
        allow_copies_with_first(open);
    }
}

std::span<const reports::SendMop> SendHistory::messages_of(std::uint32_t partition,
                                                           const ProducerBatch& batch,
                                                           std::int64_t base_offset) {
    messages_.clear();
    std::int64_t offset = base_offset;
    for (const ProducerMessage& message : batch.messages) {
        messages_.push_back(reports::SendMop{recorder_.key(partition),
                                             recorder_.message(producer_, message.sequence),
                                             base_offset >= 0 ? offset : reports::absent});
        ++offset;
    }
    return messages_;
}

void SendHistory::on_send(Time now, std::uint32_t partition, const ProducerBatch& batch) {
    reports::SendFields fields;
    fields.acks = config_.acks == ProducerAcks::all      ? reports::Acks::all
                  : config_.acks == ProducerAcks::leader ? reports::Acks::one
                                                         : reports::Acks::zero;
    fields.idempotent = config_.idempotent ? reports::Choice::yes : reports::Choice::no;
    fields.batch = reports::Choice::yes;
    if (config_.idempotent) {
        fields.pid = batch.pid;
        fields.epoch = batch.epoch;
        if (copies_ != Copies::of_any) {  // with of_any, sequences prove no order in the log
            fields.sequence = batch.unwrapped;
        }
    }
    recorder_.history().send_invoke(now.nanoseconds(), recorder_.process(client_),
                                    messages_of(partition, batch, -1), fields);
}

bool SendHistory::track_straggler(std::uint32_t partition, const ProducerBatch& batch,
                                  reports::OpType outcome) {
    std::tuple const name{partition, batch.pid, batch.epoch};
    if (batch.may_straggle && batch.base_sequence == 0) {
        stragglers_.try_emplace(name, Straggler{outcome == reports::OpType::ok});
    }
    auto const straggler = stragglers_.find(name);
    if (straggler == stragglers_.end()) {
        return false;
    }
    std::uint32_t& first_unretried = straggler->second.first_unretried;
    if (batch.attempts <= 1) {
        first_unretried = std::min(first_unretried, batch.ordinal);
    }
    return batch.ordinal < first_unretried;
}

bool SendHistory::may_follow_later_batches(std::uint32_t partition,
                                           const ProducerBatch& batch) const {
    auto const straggler = stragglers_.find({partition, batch.pid, batch.epoch});
    return straggler != stragglers_.end() &&
           (copies_ == Copies::of_first_in_any_epoch ||
            (may_overtake_ && !straggler->second.is_acknowledged));
}

void SendHistory::on_outcome(Time now, std::uint32_t partition, const ProducerBatch& batch,
                             reports::OpType outcome, std::int64_t base_offset) {
    reports::SendFields fields;
    fields.attempts = std::max<std::uint32_t>(batch.attempts, 1);
    std::int64_t const with_first =
        std::int64_t{config_.max_in_flight} * std::int64_t{config_.batch_records};
    bool const follows_straggler = track_straggler(partition, batch, outcome);
    if (follows_straggler || copies_ == Copies::of_any || batch.may_be_copied ||
        (copies_ != Copies::of_none && batch.base_sequence < with_first)) {
        fields.max_copies = fields.attempts;
    } else if (batch.identities_maybe_stored > 1) {
        fields.max_copies = batch.identities_maybe_stored;
    }
    if (outcome == reports::OpType::info && may_follow_later_batches(partition, batch)) {
        fields.idempotent = reports::Choice::no;
        fields.max_copies = std::max<std::uint32_t>(fields.max_copies, 1);
    }
    if (batch.epoch > 0) {
        fields.pid = batch.pid;
        fields.epoch = batch.epoch;
        fields.sequence = copies_ == Copies::of_any ? reports::absent : batch.unwrapped;
    }
    std::int64_t const stored_at = outcome == reports::OpType::ok ? base_offset : -1;
    recorder_.history().send_done(now.nanoseconds(), recorder_.process(client_), outcome,
                                  messages_of(partition, batch, stored_at), fields);
}

}  // namespace brokersim
