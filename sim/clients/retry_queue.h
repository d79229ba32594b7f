// RetryQueue: the batches of one partition that wait for a retry, by time.
//
// Without idempotence, new batches overtake those that back off, so thousands may wait during an
// outage. The queue finds the next one without visiting the others.
#pragma once

#include "sim/clients/send_history.h"

#include <cstdint>
#include <optional>
#include <set>
#include <utility>

namespace brokersim {

class RetryQueue {
public:
    /// Queues a batch for retry. Its cookie, retry_at and expires must not change until remove().
    void add(const ProducerBatch& batch) {
        timers_.emplace(batch.retry_at, batch.cookie);
        timers_.emplace(batch.expires, batch.cookie);
    }
    /// Ignores a batch that is not in the queue.
    void remove(const ProducerBatch& batch) {
        if (batch.state == ProducerBatch::State::backing_off) {
            timers_.erase({batch.retry_at, batch.cookie});
            timers_.erase({batch.expires, batch.cookie});
            due_.erase(batch.cookie);
        }
    }
    /// The cookie (id) of the oldest batch whose backoff or delivery timeout has run out.
    [[nodiscard]] std::optional<std::uint64_t> first_due(Time now) {
        while (!timers_.empty() && timers_.begin()->first <= now) {
            due_.insert(timers_.begin()->second);
            timers_.erase(timers_.begin());
        }
        return due_.empty() ? std::nullopt : std::optional{*due_.begin()};
    }
    /// The earliest time after `now` at which a backoff or a delivery timeout runs out.
    [[nodiscard]] Time next_deadline(Time now) const {
        auto const next = timers_.upper_bound({now, UINT64_MAX});
        return next == timers_.end() ? Time::never() : next->first;
    }

private:
    std::set<std::pair<Time, std::uint64_t>> timers_;  // (backoff end or expiry, cookie)
    std::set<std::uint64_t> due_;
};

}  // namespace brokersim
