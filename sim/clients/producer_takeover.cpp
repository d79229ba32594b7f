// How an instance of a producer is replaced while it pauses, and how it returns.
#include "sim/clients/producer.h"

#include <algorithm>
#include <limits>

namespace brokersim {

bool Producer::hand_over(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    bool const has_epoch = producer_.idempotent && state.pid >= 0 && state.pid == pid_ &&
                           !state.raises_epoch &&
                           state.epoch < std::numeric_limits<std::int16_t>::max();
    if (!memory_.keeps_epochs || producer_.flavour != ProducerFlavour::bump || !has_epoch ||
        !form_batch(partition, Linger::is_over)) {
        return false;
    }
    Batch& left = state.batches.back();
    left.is_zombie = true;
    left.state = BatchState::backing_off;
    left.retry_at = now() + producer_.pause_for;
    left.expires = left.retry_at + producer_.delivery_timeout;
    state.raises_epoch = true;
    return true;
}

void Producer::end_pauses() {
    pauses_.end(now());
    for (Partition& state : partitions_) {
        for (Queued& queued : state.queued) {
            queued.accepted = std::min(queued.accepted, now());
        }
        for (Batch& batch : state.batches) {
            if (batch.is_zombie) {
                batch.retry_at = std::min(batch.retry_at, now());
                batch.expires = std::min(batch.expires, now() + producer_.delivery_timeout);
            }
        }
    }
    pump();
}

}  // namespace brokersim
