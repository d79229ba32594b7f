// The clock by which offsets and generations expire, and the groups that wait for it.
//
// Group time is the time for which coordinators have served, by their monotonic clocks. Records
// carry it, and a new coordinator goes on from the latest one. So no wall clock and no outage ages
// an offset, and those of releases without this clock begin to age at the upgrade.
//
// While a group waits, the coordinator also appends marks of the time alone. Their interval doubles
// from a second to 10 minutes, so a failover loses at most half of even a short term.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace broker::groups {

/// Each `now` is a time of the monotonic clock.
class Expiry {
public:
    Expiry() = default;
    /// stored: the latest group time in the log.
    Expiry(Time now, Time stored, const GroupTuning& tuning);

    [[nodiscard]] Time group_time(Time now) const { return stored_ + (now - began_); }
    /// The group becomes due at this group time, unless it does earlier.
    void review_by(std::string_view group, Time at);
    void cancel(std::string_view group);
    [[nodiscard]] bool is_awaited() const { return !queue_.empty(); }
    /// A group that is due, and from now on no longer waits.
    std::optional<std::string> take_due(Time now);
    /// Whether the caller must append a mark now.
    bool take_mark(Time now);
    [[nodiscard]] Time next_deadline() const;

private:
    Time began_;
    Time stored_;
    Time mark_at_;
    std::map<std::string, Time, std::less<>> reviews_;
    std::set<std::pair<Time, std::string_view>> queue_;  // the views are keys of reviews_
};

}  // namespace broker::groups
