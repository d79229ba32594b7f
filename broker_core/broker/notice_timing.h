// Notices are soft state: their sender repeats them, because datagrams may be lost, and their
// receiver lets them expire, so that the last word of a dead broker is forgotten.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"

#include <cstdint>
#include <map>
#include <utility>

namespace broker {

/// Election timeouts between two notices of any kind, and until one no longer counts: two of them
/// may be lost, and a new leader is usually elected before the last word of the old one is
/// forgotten.
inline constexpr std::int64_t notice_every = 2;
inline constexpr std::int64_t notice_counts_for = 3 * notice_every;

/// Tells a sender when to repeat its notices of one kind. It is due from the start.
class NoticeTimer {
public:
    explicit NoticeTimer(const RaftTuning& tuning)
        : period_{tuning.election_timeout * notice_every} {}

    [[nodiscard]] Time deadline() const { return deadline_; }
    [[nodiscard]] bool is_due(Time now) const { return now >= deadline_; }
    /// The notices leave now, and are due again after one period.
    void restart(Time now) { deadline_ = now + period_; }
    /// The sender has news, which must not wait for the end of the period.
    void make_due(Time now) { deadline_ = now; }
    void stop() { deadline_ = Time::never(); }

private:
    Duration period_;
    Time deadline_;
};

/// The last notice about each key. It counts for `lifetime` after it was stored.
template <class Key, class Value>
class Expiring {
public:
    explicit Expiring(Duration lifetime) : lifetime_{lifetime} {}

    Value& store(Time now, Key key, Value value) {
        return entries_.insert_or_assign(key, Entry{std::move(value), now + lifetime_})
            .first->second.value;
    }

    /// nullptr: no notice counts now.
    [[nodiscard]] const Value* find(Key key, Time now) const {
        auto const at = entries_.find(key);
        return at != entries_.end() && now < at->second.until ? &at->second.value : nullptr;
    }
    /// The last notice, even if it has expired; nullptr: there is none.
    [[nodiscard]] const Value* last(Key key) const {
        auto const at = entries_.find(key);
        return at != entries_.end() ? &at->second.value : nullptr;
    }

private:
    struct Entry {
        Value value;
        Time until;  // counts before this time
    };

    Duration lifetime_;
    std::map<Key, Entry> entries_;
};

}  // namespace broker
