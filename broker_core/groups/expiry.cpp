// Keeps the waiting groups in the order of their reviews.
#include "broker_core/groups/expiry.h"

#include <algorithm>

namespace broker::groups {

Expiry::Expiry(Time now, Time stored, const GroupTuning& tuning)
    : began_{now}, stored_{stored}, mark_at_{now + std::min(tuning.offsets_retention / 16, 1_s)} {}

void Expiry::review_by(std::string_view group, Time at) {
    auto& [name, due] = *reviews_.try_emplace(std::string{group}, at).first;
    queue_.erase({due, name});
    due = earlier(due, at);
    queue_.emplace(due, name);
}

void Expiry::cancel(std::string_view group) {
    if (auto const at = reviews_.find(group); at != reviews_.end()) {
        queue_.erase({at->second, at->first});
        reviews_.erase(at);
    }
}

std::optional<std::string> Expiry::take_due(Time now) {
    if (queue_.empty() || queue_.begin()->first > group_time(now)) {
        return std::nullopt;
    }
    std::string group{queue_.begin()->second};
    cancel(group);
    return group;
}

bool Expiry::take_mark(Time now) {
    if (queue_.empty() || now < mark_at_) {
        return false;
    }
    mark_at_ = now + std::min(now - began_, 600_s);
    return true;
}

Time Expiry::next_deadline() const {
    return queue_.empty() ? Time::never()
                          : earlier(mark_at_, began_ + (queue_.begin()->first - stored_));
}

}  // namespace broker::groups
