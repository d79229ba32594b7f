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

std::string RecoveryCheck::lagging_voter() const {
    for (sys::NodeId const voter : run_.model.members().voters) {
        if (run_.model.reports_commits(voter) && run_.model.log(voter).committed < *owed_commit_) {
            return fmt::format("the voter n{} has committed up to entry {} of {}", voter,
                               run_.model.log(voter).committed, *owed_commit_);
        }
    }
    return {};
}

void RecoveryCheck::give_up(std::string_view rule, std::string text) {
    standstill_ =
        Unrecovered{std::string{rule}, std::move(text), run_.scheduler.events(), run_.now()};
}

Phase RecoveryCheck::advance() {
    bool const is_late = run_.now() >= deadline_;
    if (run_.phase == Phase::settle) {
        return settle(is_late);
    }
    if (!clients_.is_drained() && is_late && !standstill_) {
        give_up("L2", fmt::format("after the faults, no node serves the record that was "
                                  "acknowledged at offset {}",
                                  *clients_.probed()));
    }
    return clients_.is_drained() || is_late ? Phase::done : Phase::drain;
}

Phase RecoveryCheck::settle(bool is_late) {
    if (!clients_.probed()) {
        if (is_late) {
            run_.violations.checked(Rule::l2);
            give_up("L2", "after the faults, no node acknowledges a new message");
            return Phase::done;
        }
        if (clients_.is_idle()) {
            clients_.probe();
        }
        return Phase::settle;
    }
    if (!owed_commit_) {
        owed_commit_ = run_.model.committed();
        run_.violations.checked(Rule::l2);
        run_.violations.checked(Rule::l3, *owed_commit_ > 0 ? 1 : 0);
    }
    std::string const lagging = lagging_voter();
    if (!lagging.empty() && !is_late) {
        // Some systems tell a follower of a commit only with the next entry.
        if (run_.now() >= next_probe_) {
            clients_.probe();
            next_probe_ = run_.now() + timeout();
        }
        return Phase::settle;
    }
    if (!lagging.empty()) {
        give_up("L3", "after the faults, " + lagging);
    }
    deadline_ = run_.now() + timeout() * timeouts_to_recover;
    clients_.drain();
    return Phase::drain;
}

}  // namespace brokersim
