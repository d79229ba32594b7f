// HardState: the state besides the log that a Raft node must keep durably.
#pragma once

#include "broker_core/base/ids.h"

namespace broker {

/// Raft paper, figure 2: currentTerm and votedFor. `vote` 0: no vote given in this term. `floor` 0:
/// the log is complete. Otherwise damage removed entries that this node may have confirmed in terms
/// up to `floor`, and it neither votes nor campaigns until it has recovered them from its peers
/// (raft/ballot.cpp).
struct HardState {
    Term term;
    BrokerId vote;
    Term floor = {};

    friend bool operator==(const HardState&, const HardState&) = default;
};

}  // namespace broker
