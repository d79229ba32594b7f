// How long the preferred replica could have led.
#include "sim/oracle/invariants/leader_returns.h"

#include "broker_core/groups/offset_table.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

LeaderReturns::LeaderReturns(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      after_{tuning.broker.preferred_leader_after},
      longest_wait_{broker::HandBack::longest_wait(tuning)},
      step_{tuning.raft.election_timeout},
      able_{topics_} {}

Duration LeaderReturns::limit_after(std::uint64_t transfers) const {
    Duration wait = after_;
    for (; transfers > 0 && wait < longest_wait_; --transfers) {
        wait = wait * 2;
    }
    return std::min(wait, longest_wait_) + step_;
}

bool LeaderReturns::should_return(const broker::Replica& replica) const {
    if (!replica.leads() || replica.raft().leadership().transferring()) {
        return false;
    }
    if (topics_.topic_of(replica.partition()).name == broker::groups::offsets_topic) {
        return false;  // the coordinator of the groups stays where it is
    }
    const std::vector<broker::Member>& voters = replica.raft().configuration().voters;
    broker::BrokerId const preferred =
        topics_.preferred(replica.partition(), broker::raft::ids_of(voters));
    return std::any_of(voters.begin(), voters.end(), [&](const broker::Member& voter) {
        return voter.id == preferred && replica.raft().leadership().could_lead(voter);
    });
}

void LeaderReturns::look_at(const PartitionStepped& event) {
    const auto& [node, state, partition, now] = event;
    const broker::Replica* const replica = state.replica(partition);
    bool const runs = state.state() == broker::NodeState::running && replica != nullptr;
    look(node, partition, runs && should_return(*replica), now,
         state.probes().count(broker::Probe::leadership_returned));
}

void LeaderReturns::look(std::uint32_t node, PartitionId partition, bool should, Time now,
                         std::uint64_t transfers) {
    Lasting& able = able_.at(node, partition);
    able.look(should, now);
    violations_.checked(Rule::l10, should ? 1 : 0);
    Duration const limit = limit_after(transfers);
    if (able.lasted(limit, now)) {
        violations_.add("L10", node, [&] {
            return fmt::format(
                "n{} has led {} for {} ms although the preferred replica could have led it all the "
                "time",
                node, topics_.label(partition), limit.nanoseconds() / 1'000'000);
        });
        able = Lasting{};
    }
}

void LeaderReturns::on(const ProcessEnded& event) {
    able_.reset(event.node);
}

}  // namespace brokersim
