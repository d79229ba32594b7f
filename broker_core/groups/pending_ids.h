// The ids that the coordinator has given to consumers which have not joined with them yet.
//
// A consumer that gives up a JoinGroup sends another one. Without an id it would count twice, and
// the group would wait a session timeout for the first. So it learns its id before it joins
// (KIP-394). Unlike in Kafka no rebalance waits for such an id: its answer may be lost as well.
#pragma once

#include "broker_core/base/time.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

namespace broker::groups {

class PendingIds {
public:
    /// Maximum pending ids, over all groups. Beyond it the oldest id expires early, and its
    /// consumer asks for another one.
    static constexpr std::size_t ids_max = 10'000;

    void add(Time now, std::string_view group, const std::string& id, Duration lifetime);
    /// Whether the id is pending in that group; afterwards it is not.
    bool take(Time now, std::string_view group, std::string_view id);
    /// Includes expired ids that still take memory.
    [[nodiscard]] std::size_t size() const { return ids_.size(); }

private:
    struct Pending {
        std::uint64_t group_hash = 0;  // a name may have 32 KiB
        Time expires_at;
    };

    std::map<std::string, Pending, std::less<>> ids_;
    std::deque<std::string> order_;  // the oldest first; also those that were taken
};

}  // namespace broker::groups
