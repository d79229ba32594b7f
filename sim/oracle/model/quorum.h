// What a quorum is, in the oracle's own code: a broker that counts wrongly must not be judged by
// its own counting (Raft paper, section 6: a joint configuration needs a majority of each set).
#pragma once

#include "broker_core/raft/configuration.h"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace brokersim {

/// Whether `holds` is true of more than half of the voters; false for an empty set.
template <class Holds>
[[nodiscard]] bool has_majority(const std::vector<broker::Member>& voters, Holds holds) {
    auto const count = std::count_if(voters.begin(), voters.end(), holds);
    return 2 * static_cast<std::size_t>(count) > voters.size();
}

template <class Holds>
[[nodiscard]] bool has_quorum(const broker::raft::Configuration& members, Holds holds) {
    return has_majority(members.voters, holds) &&
           (members.outgoing.empty() || has_majority(members.outgoing, holds));
}

/// Whether every quorum contains a voter for which `holds` is true. In a joint configuration a
/// majority of one set is enough for that.
template <class Holds>
[[nodiscard]] bool meets_every_quorum(const broker::raft::Configuration& members, Holds holds) {
    return has_majority(members.voters, holds) || has_majority(members.outgoing, holds);
}

}  // namespace brokersim
