// Ids expire without a timer: each new one drops the oldest that are of no use.
#include "broker_core/groups/pending_ids.h"

#include "broker_core/base/hash.h"

namespace broker::groups {

void PendingIds::add(Time now, std::string_view group, const std::string& id, Duration lifetime) {
    for (; !order_.empty(); order_.pop_front()) {
        if (auto const oldest = ids_.find(order_.front()); oldest != ids_.end()) {
            if (order_.size() < ids_max && now < oldest->second.expires_at) {
                break;
            }
            ids_.erase(oldest);
        }
    }
    ids_.emplace(id, Pending{hash_text(group), now + lifetime});
    order_.push_back(id);
}

bool PendingIds::take(Time now, std::string_view group, std::string_view id) {
    auto const at = ids_.find(id);
    if (at == ids_.end() || at->second.group_hash != hash_text(group)) {
        return false;
    }
    bool const is_valid = now < at->second.expires_at;
    ids_.erase(at);
    return is_valid;
}

}  // namespace broker::groups
