// A request of an operator is one step of the leader.
#include "sim/kernel/system_admin.h"

#include <fmt/format.h>

#include <memory>
#include <ranges>

namespace brokersim {
namespace {

std::vector<sys::NodeId> ids_of(const std::vector<broker::Member>& members) {
    return {std::from_range, std::views::transform(members, [](const broker::Member& one) {
                return one.id.value();
            })};
}

}  // namespace

void SystemAdmin::on_leader(std::uint32_t host) {
    nodes_[host].host.activity.transfers += std::exchange(successor_, {}) == host ? 1U : 0U;
}

bool SystemAdmin::administrate(const broker::AdminRequested& request) {
    std::optional<std::uint32_t> const leader = run_.model.leader();
    if (!leader) {
        return false;
    }
    SystemNode& node = nodes_[*leader - 1];
    if (node.host.running.stopping || !node.takes_events() || node.host.inbox.pauses.any()) {
        return false;
    }
    // A leader that blocks has begun with the request, and answers after this call has returned.
    auto const accepts = std::make_shared<bool>(true);
    if (const auto* const transfer = std::get_if<broker::TransferLeadership>(&request.what)) {
        sys::NodeId const to = transfer->to.value();
        run_.trace.line(
            [&] { return fmt::format("n{} is asked to hand over to n{}", node.id(), to); });
        nodes_.step(
            node, [&node, accepts, to] { *accepts = node.life.process->transfer_leadership(to); });
        successor_ = *accepts ? to - 1 : successor_;
    } else {
        const auto& change = std::get<broker::ChangeMembers>(request.what);
        sys::Members const members{ids_of(change.voters), ids_of(change.learners)};
        run_.trace.line([&] {
            return fmt::format("n{} is asked for the voters [{}] and the learners [{}]", node.id(),
                               fmt::join(members.voters, " "), fmt::join(members.learners, " "));
        });
        nodes_.step(node, [&node, accepts, members] {
            *accepts = node.life.process->change_members(members);
        });
    }
    return *accepts;
}

}  // namespace brokersim
