// The accounts of connections, their queues, and the choice of those to close.
#include "broker_core/posix/connection_memory.h"

#include <algorithm>
#include <utility>

namespace broker::posix {
namespace {

constexpr std::size_t connection_bytes = 512;  // an idle one, here and in the node
constexpr std::size_t progress_bytes = 64 << 10;
constexpr Duration patience_max = 2_s;
constexpr Duration patience_min = 25_ms;

}  // namespace

std::size_t ConnectionMemory::Account::uncovered_bytes() const {
    return use.claimable_bytes -
           std::min(use.claimable_bytes, claimed_bytes[regular] + claimed_bytes[large]);
}

std::size_t ConnectionMemory::Account::unclaimed_bytes() const {
    return uncovered_bytes() + use.other_bytes;
}

void ConnectionMemory::set_claim(Account& account, Kind kind, std::size_t bytes) {
    unclaimed_bytes_ -= account.unclaimed_bytes();
    claimed_bytes_[kind] -= std::exchange(account.claimed_bytes[kind], bytes);
    claimed_bytes_[kind] += bytes;
    unclaimed_bytes_ += account.unclaimed_bytes();
}

void ConnectionMemory::count(ConnectionId connection, Use use) {
    auto const [at, is_new] = accounts_.try_emplace(connection);
    Account& account = at->second;
    if (is_new) {
        account.active = now_;
    }
    if (account.use.awaits_broker) {
        account.progressed = now_;
    }
    unclaimed_bytes_ -= account.unclaimed_bytes();
    account.use = use;
    unclaimed_bytes_ += account.unclaimed_bytes() + (is_new ? connection_bytes : 0);
    // No response announces its size, and that to the leader of a group can exceed the limit.
    if (std::size_t const bytes = account.uncovered_bytes();
        kind_of(bytes) == large && fits(bytes)) {
        set_claim(account, large, bytes);
        account.progressed = now_;
    }
}

void ConnectionMemory::settle(ConnectionId connection) {
    auto const at = accounts_.find(connection);
    if (at == accounts_.end()) {
        return;
    }
    Account& account = at->second;
    std::size_t left = account.use.claimable_bytes;
    for (Kind const kind : {regular, large}) {
        set_claim(account, kind, std::min(account.claimed_bytes[kind], left));
        left -= account.claimed_bytes[kind];
    }
}

void ConnectionMemory::on_moved(ConnectionId connection, std::size_t bytes) {
    if (bytes == 0) {
        return;
    }
    Account& account = accounts_.at(connection);
    account.active = now_;
    account.moved_bytes += bytes;
    if (account.moved_bytes >= progress_bytes) {
        account.moved_bytes = 0;
        account.progressed = now_;
    }
}

void ConnectionMemory::forget(ConnectionId connection) {
    auto const at = accounts_.find(connection);
    if (at == accounts_.end()) {
        return;
    }
    for (Kind const kind : {regular, large}) {
        set_claim(at->second, kind, 0);
        if (at->second.waits) {
            std::erase_if(waiters_[kind],
                          [=](Waiter each) { return each.connection == connection; });
        }
    }
    unclaimed_bytes_ -= at->second.unclaimed_bytes() + connection_bytes;
    accounts_.erase(at);
}

bool ConnectionMemory::fits(std::size_t bytes) const {
    return kind_of(bytes) == large ? claimed_bytes_[large] == 0
                                   : claimed_bytes_[regular] + bytes <= half_bytes_;
}

bool ConnectionMemory::fits_first(Kind kind) const {
    return !waiters_[kind].empty() && fits(waiters_[kind].front().bytes);
}

bool ConnectionMemory::claim(ConnectionId connection, std::size_t bytes) {
    Account& account = accounts_.at(connection);
    Kind const kind = kind_of(bytes);
    if (!fits(bytes) || (!waiters_[kind].empty() && connection != turn_)) {
        if (!std::exchange(account.waits, true)) {
            waiters_[kind].push_back({connection, bytes});
        }
        return false;
    }
    turn_ = connection == turn_ ? ConnectionId{} : turn_;
    // Further claims buy no time for what it has not moved yet.
    if (account.use.claimable_bytes < progress_bytes) {
        account.progressed = now_;
    }
    set_claim(account, kind, account.claimed_bytes[kind] + bytes);
    return true;
}

std::optional<ConnectionId> ConnectionMemory::take_turn() {
    turn_ = ConnectionId{};
    for (Kind const kind : {regular, large}) {
        if (fits_first(kind)) {
            turn_ = waiters_[kind].front().connection;
            waiters_[kind].pop_front();
            accounts_.at(turn_).waits = false;
            return turn_;
        }
    }
    return std::nullopt;
}

std::vector<ConnectionId> ConnectionMemory::excess() const {
    std::size_t const connections_max = half_bytes_ / 4 * 3 / connection_bytes;
    bool const too_many = accounts_.size() > connections_max;
    if (!too_many && unclaimed_bytes_ <= half_bytes_) {
        return {};
    }
    std::vector<std::pair<std::int64_t, ConnectionId>> ranked;
    for (const auto& [connection, account] : accounts_) {
        ranked.emplace_back(too_many ? account.active.nanoseconds()
                                     : -static_cast<std::int64_t>(account.unclaimed_bytes()),
                            connection);
    }
    std::ranges::sort(ranked);
    // A little more than necessary, so that not every request or connection causes this search.
    std::vector<ConnectionId> chosen;
    std::size_t left_bytes = unclaimed_bytes_;
    while (too_many ? chosen.size() <= connections_max / 64 : left_bytes > half_bytes_ / 8 * 7) {
        chosen.push_back(ranked[chosen.size()].second);
        left_bytes -= accounts_.at(chosen.back()).unclaimed_bytes() + connection_bytes;
    }
    return chosen;
}

std::vector<ConnectionId> ConnectionMemory::suspects_after(Duration passed) {
    now_ = now_ + passed;
    std::vector<ConnectionId> suspects;
    if (!has_waiters() || now_ < searched_ + patience_min / 4) {
        return suspects;
    }
    searched_ = now_;
    if (now_ >= last_stall_ + patience_max) {
        recent_stalls_ = 0;
    }
    patience_ = std::max(patience_max / (recent_stalls_ + 1), patience_min);
    for (const auto& [connection, account] : accounts_) {
        bool const blocks = std::ranges::any_of(std::array{regular, large}, [&](Kind kind) {
            return account.claimed_bytes[kind] > 0 && !waiters_[kind].empty() && !fits_first(kind);
        });
        if (blocks && !account.use.awaits_broker && now_ >= account.progressed + patience_ / 8) {
            suspects.push_back(connection);
        }
    }
    return suspects;
}

bool ConnectionMemory::has_stalled(ConnectionId connection) {
    if (now_ < accounts_.at(connection).progressed + patience_) {
        return false;
    }
    last_stall_ = now_;
    ++recent_stalls_;
    return true;
}

}  // namespace broker::posix
