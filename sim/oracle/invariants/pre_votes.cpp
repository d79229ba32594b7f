// Matches vote requests with the pre-votes before them.
#include "sim/oracle/invariants/pre_votes.h"

#include <fmt/core.h>

namespace brokersim {

void PreVotes::on(const MessageHandled<MessageKind::pre_vote>& event) {
    const auto& [node, voter, received, now] = event;
    const broker::raft::Message& request = received.message;
    const auto* const follower = std::get_if<broker::raft::Follower>(&voter.raft().role());
    bool const is_bound = follower != nullptr && follower->leader != broker::BrokerId{} &&
                          now < follower->leader_heard + timeout_;
    Time& at = bound_at_[{{voter.partition(), request.term, request.from}, request.to}];
    at = is_bound && at != Time::never() ? now : Time::never();
}

void PreVotes::on(const MessageSent<MessageKind::pre_vote_reply>& event) {
    const auto& [node, partition, reply, now] = event;
    if (reply.reject) {
        return;
    }
    Candidacy const candidacy{partition, reply.term, reply.to};
    granted_.insert(candidacy);
    violations_.checked(Rule::r26);
    auto const bound = bound_at_.find({candidacy, reply.from});
    if (bound != bound_at_.end() && bound->second == now) {
        violations_.add("R26.disrupts", reply.from.value(), [&] {
            return fmt::format("n{} hears its leader of {}, and grants n{} a pre-vote for term {}",
                               reply.from.value(), topics_.label(partition), reply.to.value(),
                               reply.term.value());
        });
    }
}

void PreVotes::on(const MessageSent<MessageKind::vote>& event) {
    const auto& [node, partition, request, now] = event;
    violations_.checked(Rule::r26);
    if (!request.force && !granted_.contains({partition, request.term, request.from})) {
        violations_.add("R26.pre_vote", request.from.value(), [&] {
            return fmt::format("n{} campaigns for term {} of {} without a pre-vote",
                               request.from.value(), request.term.value(),
                               topics_.label(partition));
        });
    }
}

}  // namespace brokersim
