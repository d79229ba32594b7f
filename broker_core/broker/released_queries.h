// The released queries of Replica that its parts answer now. Programs reach them through
// Node::replica(), so they stay. The project itself asks the parts.
#pragma once

#include "broker_core/broker/topics.h"

namespace broker {

template <class Owner>
class ReleasedReplicaQueries {
public:
    [[nodiscard]] decltype(auto) producers() const { return owner().records().producers(); }
    [[nodiscard]] decltype(auto) log_start() const { return owner().records().log_start(); }
    [[nodiscard]] decltype(auto) retained_bytes() const {
        return owner().records().retained_bytes();
    }
    [[nodiscard]] decltype(auto) ending() const { return owner().records().ending(); }
    [[nodiscard]] decltype(auto) failed() const { return owner().wal().failed(); }
    [[nodiscard]] decltype(auto) finally_committed() const {
        return owner().closing_.finally_committed();
    }
    [[nodiscard]] decltype(auto) rejects_records() const {
        return owner().wal().short_of_space() || owner().raft().needs_full_follower();
    }
    [[nodiscard]] decltype(auto) has_retention(const TopicConfig& topic) const {
        return owner().serving() && owner().serving_->retention.has_limits(topic);
    }

private:
    friend Owner;
    ReleasedReplicaQueries() = default;
    [[nodiscard]] const Owner& owner() const { return static_cast<const Owner&>(*this); }
};

}  // namespace broker
