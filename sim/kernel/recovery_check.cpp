// Each goal has a deadline, counted in timeouts of the system.
#include "sim/kernel/recovery_check.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

constexpr std::int64_t timeouts_to_recover = 60;

}  // namespace

void RecoveryCheck::begin(Time calm) {
    deadline_ = calm + run_.config.producers.front().request_timeout +
                run_.config.settle.value_or(timeout() * timeouts_to_recover);
}

template <class Holds>
std::optional<sys::LogId> RecoveryCheck::first_log(Holds holds) const {
    for (sys::LogId log = 0; log < run_.logs.size(); ++log) {
        if (holds(log)) {
            return log;
        }
    }
    return std::nullopt;
}

bool RecoveryCheck::is_drained() const {
    return !first_log([this](sys::LogId log) { return !clients_.is_drained(log); });
}

std::string RecoveryCheck::lagging_voter(sys::LogId log) const {
    const ReportedLogs& copies = run_.logs[log];
    for (sys::NodeId const voter : copies.members().voters) {
        if (copies.reports_commits(voter) && copies.log(voter).committed < owed_commits_[log]) {
            return fmt::format("the voter n{} has committed up to entry {} of {}", voter,
                               copies.log(voter).committed, owed_commits_[log]);
        }
    }
    return {};
}

void RecoveryCheck::give_up(std::string_view rule, sys::LogId log, std::string_view text,
                            std::source_location where) {
    std::string const label =
        run_.logs.size() > 1 ? fmt::format(" ({})", log_labels(run_.config)[log]) : "";
    standstill_ = Stuck{std::string{rule},
                        fmt::format("after the faults, {}{}", text, label),
                        run_.scheduler.events(),
                        run_.now(),
                        broker::PartitionId{log},
                        {},
                        where};
}

Phase RecoveryCheck::advance() {
    bool const is_late = run_.now() >= deadline_;
    if (run_.phase == Phase::settle) {
        return settle(is_late);
    }
    auto const unread = first_log([this](sys::LogId log) { return !clients_.is_drained(log); });
    if (unread && is_late && !standstill_) {
        give_up("L2", *unread,
                fmt::format("no node serves the record that was acknowledged at offset {}",
                            *clients_.probed(*unread)));
    }
    return !unread || is_late ? Phase::done : Phase::drain;
}

Phase RecoveryCheck::settle(bool is_late) {
    if (auto const silent = first_log([this](sys::LogId log) { return !clients_.probed(log); })) {
        if (is_late) {
            run_.violations.checked(Rule::l2);
            give_up("L2", *silent, "no node acknowledges a new message");
            return Phase::done;
        }
        if (clients_.is_idle()) {
            clients_.probe();
        }
        return Phase::settle;
    }
    while (owed_commits_.size() < run_.logs.size()) {
        owed_commits_.push_back(run_.logs[owed_commits_.size()].committed());
        run_.violations.checked(Rule::l2);
        run_.violations.checked(Rule::l3, owed_commits_.back() > 0 ? 1 : 0);
    }
    if (auto const lags =
            first_log([this](sys::LogId log) { return !lagging_voter(log).empty(); })) {
        if (!is_late) {
            // Some systems tell a follower of a commit only with the next entry.
            if (run_.now() >= next_probe_) {
                clients_.probe();
                next_probe_ = run_.now() + timeout();
            }
            return Phase::settle;
        }
        give_up("L3", *lags, lagging_voter(*lags));
    }
    deadline_ = run_.now() + timeout() * timeouts_to_recover;
    clients_.drain();
    return Phase::drain;
}

}  // namespace brokersim
