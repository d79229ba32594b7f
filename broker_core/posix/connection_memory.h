// ConnectionMemory: keeps what all connections of a broker hold within one limit.
//
// Half of the limit is for claims. A connection claims the bytes of a request before it reads them,
// and those of a fetch before the records are copied. Claims that do not fit wait in order of
// arrival, while TCP holds their senders back. One large claim at a time is granted beyond the
// limit, so that every legal request gets through, and large ones delay no others.
//
// While claims wait, a connection that holds one must move 64 KiB in two seconds, or it is stalled.
// That time shrinks with each stalled connection, so that thousands of them leave within seconds.
//
// The other half is for what cannot wait: the connections themselves, short requests, and responses
// of other kinds. If that is exceeded, the connections that hold the most must go. If they are
// simply too many, those go that have been silent for the longest time.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"

#include <array>
#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace broker::posix {

class ConnectionMemory {
public:
    /// What one connection holds now.
    struct Use {
        std::size_t claimable_bytes = 0;  // its claims cover these
        std::size_t other_bytes = 0;
        bool awaits_broker = false;  // then it is not stalled
    };

    explicit ConnectionMemory(std::size_t limit_bytes) : half_bytes_{limit_bytes / 2} {}

    /// Whether little is left of the half without claims.
    [[nodiscard]] bool is_tight() const { return unclaimed_bytes_ > half_bytes_ / 4 * 3; }

    /// Opens its account, unless it has one.
    void count(ConnectionId connection, Use use);
    /// Gives back the claimed bytes that it does not hold. Ignored without an account.
    void settle(ConnectionId connection);
    void on_moved(ConnectionId connection, std::size_t bytes);
    void forget(ConnectionId connection);

    /// false: the connection waits, until take_turn() names it.
    bool claim(ConnectionId connection, std::size_t bytes);
    /// A waiting connection whose claim fits. Until the next call it may claim once ahead of
    /// others.
    std::optional<ConnectionId> take_turn();
    [[nodiscard]] bool has_turn() const { return fits_first(regular) || fits_first(large); }
    [[nodiscard]] bool has_waiters() const {
        return !waiters_[regular].empty() || !waiters_[large].empty();
    }

    /// The connections to close, so that the half without claims holds again.
    [[nodiscard]] std::vector<ConnectionId> excess() const;
    /// Lets time pass, and returns the connections that keep others waiting and move nothing.
    std::vector<ConnectionId> suspects_after(Duration passed);
    /// Whether the time of a suspect is over. The caller must then close it.
    bool has_stalled(ConnectionId connection);

private:
    enum Kind : std::uint8_t { regular, large };
    struct Account {
        Use use;
        std::array<std::size_t, 2> claimed_bytes{};  // by Kind
        std::size_t moved_bytes = 0;                 // since `progressed`
        Time progressed;
        Time active;
        bool waits = false;

        [[nodiscard]] std::size_t uncovered_bytes() const;
        [[nodiscard]] std::size_t unclaimed_bytes() const;
    };
    struct Waiter {
        ConnectionId connection;
        std::size_t bytes = 0;
    };

    [[nodiscard]] Kind kind_of(std::size_t bytes) const {
        return bytes > half_bytes_ / 2 ? large : regular;
    }
    [[nodiscard]] bool fits(std::size_t bytes) const;
    [[nodiscard]] bool fits_first(Kind kind) const;
    void set_claim(Account& account, Kind kind, std::size_t bytes);

    std::size_t half_bytes_;
    std::map<ConnectionId, Account> accounts_;
    std::array<std::size_t, 2> claimed_bytes_{};  // the sums of the accounts
    std::size_t unclaimed_bytes_ = 0;
    std::array<std::deque<Waiter>, 2> waiters_;
    ConnectionId turn_;
    Time now_;
    Time searched_;  // for stalled connections
    Time last_stall_;
    std::int64_t recent_stalls_ = 0;  // without a long pause between them
    Duration patience_;
};

}  // namespace broker::posix
