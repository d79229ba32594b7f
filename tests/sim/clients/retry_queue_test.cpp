// RetryQueue gives the answers of a walk over all batches.
#include "sim/clients/retry_queue.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <vector>

namespace brokersim {

TEST_CASE("retry queue: finds the oldest due batch and the next deadline", "[sim]") {
    using enum ProducerBatch::State;
    broker::Random random{1, "retries"};
    RetryQueue queue;
    std::vector<ProducerBatch> batches(8);
    for (std::int64_t tick = 0; tick < 2000; ++tick) {
        Time const now{tick};
        std::uint64_t const cookie = random.below(batches.size());
        ProducerBatch& changed = batches[cookie];
        queue.remove(changed);
        changed.cookie = cookie;
        changed.state = random.below(2) == 0 ? in_flight : backing_off;
        changed.retry_at = Time{random.between(tick, tick + 20)};
        changed.expires = Time{random.between(tick, tick + 40)};
        if (changed.state == backing_off) {
            queue.add(changed);
        }

        std::optional<std::uint64_t> due;
        Time deadline = Time::never();
        for (const ProducerBatch& batch : batches) {
            for (Time const end : {batch.retry_at, batch.expires}) {
                if (batch.state == backing_off && end > now) {
                    deadline = std::min(deadline, end);
                } else if (batch.state == backing_off && !due) {
                    due = batch.cookie;
                }
            }
        }
        REQUIRE(queue.next_deadline(now) == deadline);
        REQUIRE(queue.first_due(now) == due);
    }
}

}  // namespace brokersim
