// How long the preferred replica has to be able to lead.
#include "broker_core/broker/hand_back.h"

#include <algorithm>

namespace broker {
namespace {

/// How long a leader with a stalled disk stays, with an election before and after.
Duration trial_of(const Tuning& tuning) {
    return tuning.wal.group_window + tuning.raft.stall_timeout + tuning.raft.election_timeout * 2;
}

}  // namespace

HandBack::HandBack(const Tuning& tuning)
    : after_{tuning.broker.preferred_leader_after},
      trial_{trial_of(tuning)},
      longest_{longest_wait(tuning)},
      wait_{after_} {}

Duration HandBack::longest_wait(const Tuning& tuning) {
    return std::max(tuning.broker.preferred_leader_after * 8, trial_of(tuning) * 4);
}

void HandBack::begin(Time now) {
    able_since_.reset();
    if (handed_over_at_ && now - *handed_over_at_ >= std::max(wait_, trial_)) {
        wait_ = after_;
    }
}

bool HandBack::is_due(Time now, bool able) {
    if (!able) {
        able_since_.reset();
        return false;
    }
    able_since_ = able_since_.value_or(now);
    return now - *able_since_ >= wait_;
}

void HandBack::handed_over(Time now) {
    able_since_.reset();
    handed_over_at_ = now;
    wait_ = std::min(wait_ * 2, longest_);
}

}  // namespace broker
