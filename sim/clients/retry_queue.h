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
    /// The cookie and the times of the batch must not change until remove().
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
    /// The cookie of the oldest batch whose backoff or delivery time is over.
    [[nodiscard]] std::optional<std::uint64_t> first_due(Time now) {
        while (!timers_.empty() && timers_.begin()->first <= now) {
            due_.insert(timers_.begin()->second);
            timers_.erase(timers_.begin());
        }
        return due_.empty() ? std::nullopt : std::optional{*due_.begin()};
    }
    /// The first end of a backoff or of a delivery time after `now`.
    [[nodiscard]] Time next_deadline(Time now) const {
        auto const next = timers_.upper_bound({now, UINT64_MAX});
        return next == timers_.end() ? Time::never() : next->first;
    }

private:
    std::set<std::pair<Time, std::uint64_t>> timers_;  // (backoff end or expiry, cookie)
    std::set<std::uint64_t> due_;
};

}  // namespace brokersim
