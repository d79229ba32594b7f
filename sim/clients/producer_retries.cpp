// When a producer sends a batch again, and which batch goes next.
#include "sim/clients/open_batches.h"
#include "sim/clients/producer.h"

#include <algorithm>

namespace brokersim {

void Producer::retry(std::uint32_t partition, Batch& batch) {
    RetryQueue& retries = partitions_[partition].retries;
    retries.remove(batch);
    batch.state = BatchState::backing_off;
    batch.retry_at = now() + backoff(batch.attempts_at_leader);
    if (batch.attempts > producer_.retry_attempts) {
        batch.expires = now();  // expire the batch, so that it is given up in order
    }
    if (!producer_.idempotent) {
        retries.add(batch);
    }
}

void Producer::on_unknown_fate(std::uint32_t partition, Batch& batch) {
    batch.maybe_appended = true;
    batch.identity_maybe_stored = true;
    retry(partition, batch);
    if (producer_.flavour == ProducerFlavour::naive_bump && producer_.idempotent) {
        bump_epoch(partition);
    }
    bool const may_copy = !producer_.idempotent && batch.expires > now();
    if (may_copy && !retry_budget_.take(batch.records.size())) {
        RetryQueue& retries = partitions_[partition].retries;
        retries.remove(batch);
        batch.expires = now();
        retries.add(batch);
    }
}

Producer::Batch* Producer::next_batch(std::uint32_t partition, Linger linger) {
    Partition& state = partitions_[partition];
    if (!producer_.idempotent) {
        if (std::optional<std::uint64_t> const due = state.retries.first_due(now())) {
            Batch* const batch = find_batch(state.batches, *due);
            return batch->expires > now() ? batch : nullptr;  // batches are given up in order
        }
        return form_batch(partition, linger) ? &state.batches.back() : nullptr;
    }
    auto const waits_for_earlier = [&](std::size_t place) {
        return producer_.flavour == ProducerFlavour::implicit_ack
                   ? retry_would_overtake(state.batches, place, cluster_.leader(partition))
                   : memory_.accepts_any_sequence && !state.is_known;
    };
    for (std::size_t i = 0;; ++i) {
        if (i == state.batches.size() && !form_batch(partition, linger)) {
            return nullptr;
        }
        if (i > 0 && waits_for_earlier(i)) {
            return nullptr;
        }
        Batch& batch = state.batches[i];
        bool const waits = batch.state == BatchState::backing_off && batch.retry_at > now();
        if (waits && !batch.is_zombie) {
            return nullptr;  // no later batch may overtake a retry
        }
        if (batch.state != BatchState::in_flight && batch.expires <= now()) {
            return nullptr;  // batches are given up in order
        }
        if (batch.state != BatchState::in_flight && !waits) {
            return &batch;
        }
    }
}

Time Producer::own_deadline() const {
    Time deadline = Time::never();
    if (open_messages_ == 0) {
        return deadline;
    }
    busy_.for_each([&](std::uint32_t partition) {
        const Partition& state = partitions_[partition];
        if (!state.queued.empty()) {
            Time const accepted = state.queued.front().accepted;
            deadline = earlier(deadline, accepted + producer_.delivery_timeout);
            if (accepted + producer_.linger > now()) {
                deadline = earlier(deadline, accepted + producer_.linger);
                // Also wake up when the producer's pause ends, because a batch may be full by then.
                Time const resumes = state.queued.back().accepted;
                deadline = resumes > now() ? earlier(deadline, resumes) : deadline;
            }
        }
        if (!producer_.idempotent) {
            deadline = earlier(deadline, state.retries.next_deadline(now()));
            return;
        }
        for (const Batch& batch : state.batches) {
            if (batch.state == BatchState::backing_off && batch.retry_at > now()) {
                deadline = earlier(deadline, batch.retry_at);
            }
            if (batch.state != BatchState::in_flight && batch.expires > now()) {
                deadline = earlier(deadline, batch.expires);
            }
        }
    });
    if (producer_.idempotent && pid_ < 0 && !pid_request_.is_asked &&
        pid_request_.retry_at > now()) {
        deadline = earlier(deadline, pid_request_.retry_at);
    }
    return deadline;
}

}  // namespace brokersim
