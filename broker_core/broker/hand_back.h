// HandBack: when a leader hands over to the preferred replica of its partition.
//
// The broker that leads a partition serves all its clients. Preferred replicas are spread evenly
// over the brokers (Topics::preferred), but leaderships are not after a rolling restart: each
// broker hands over its own, and the last one to restart gets none back. So a leader gives its
// leadership to the preferred replica once that one has been able to lead without a break for
// broker.preferred_leader_after.
//
// There are reasons to take a leadership from a broker again, such as a disk that is full or stalls
// now and then. If it comes back sooner than the preferred replica had to wait for it, or as soon
// as that replica can notice a stalled disk, or if a transfer fails, the next wait is twice as
// long, up to longest_wait(). So a healthy leader serves the partition most of the time.
//
// The partition of `__consumer_offsets` is never handed back. One broker coordinates all groups
// whichever it is, so a move would balance nothing, and interrupt every group.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"

#include <optional>

namespace broker {

class HandBack {
public:
    /// Requires a broker.preferred_leader_after other than 0.
    explicit HandBack(const Tuning& tuning);

    /// Eight times broker.preferred_leader_after, and at least four times as long as a leader with
    /// a stalled disk stays.
    [[nodiscard]] static Duration longest_wait(const Tuning& tuning);

    /// This broker begins to lead.
    void begin(Time now);
    /// Call it in each step that leads. able: the preferred replica is another one and could lead.
    /// Returns whether to hand over now.
    [[nodiscard]] bool is_due(Time now, bool able);
    /// A transfer to the preferred replica has begun.
    void handed_over(Time now);

private:
    Duration after_;
    Duration trial_;  // a leadership that ends sooner may have ended by a stalled disk
    Duration longest_;
    Duration wait_;
    std::optional<Time> able_since_;
    std::optional<Time> handed_over_at_;
};

}  // namespace broker
