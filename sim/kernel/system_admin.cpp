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

SystemAdmin::SystemAdmin(const SystemContext& run, SystemNodes& nodes)
    : run_{run},
      nodes_{nodes},
      partitions_{std::from_range,
                  std::views::iota(0U, static_cast<std::uint32_t>(run.logs.size()))},
      successors_(run.logs.size()) {}

std::vector<std::uint32_t> SystemAdmin::existing_topics() const {
    return {std::from_range,
            std::views::iota(0U, static_cast<std::uint32_t>(run_.config.topics.size()))};
}

std::vector<std::uint32_t> SystemAdmin::partitions_of(std::uint32_t topic) const {
    std::uint32_t first = 0;
    for (const broker::TopicConfig& earlier : run_.config.topics | std::views::take(topic)) {
        first += earlier.partitions;
    }
    return {std::from_range, std::views::iota(first, first + run_.config.topics[topic].partitions)};
}

void SystemAdmin::on_leader(std::uint32_t host, sys::LogId log) {
    nodes_[host].host.activity.transfers += std::exchange(successors_[log], {}) == host ? 1U : 0U;
}

bool SystemAdmin::administrate(const broker::AdminRequested& request) {
    sys::LogId const log = request.partition.value();
    std::optional<std::uint32_t> const leader = run_.logs[log].leader();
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
        nodes_.step(node, [&node, accepts, to, log] {
            *accepts = node.life.process->transfer_leadership(to, log);
        });
        successors_[log] = *accepts ? to - 1 : successors_[log];
    } else {
        const auto& change = std::get<broker::ChangeMembers>(request.what);
        sys::Members const members{ids_of(change.voters), ids_of(change.learners)};
        run_.trace.line([&] {
            return fmt::format("n{} is asked for the voters [{}] and the learners [{}]", node.id(),
                               fmt::join(members.voters, " "), fmt::join(members.learners, " "));
        });
        nodes_.step(node, [&node, accepts, members, log] {
            *accepts = node.life.process->change_members(members, log);
        });
    }
    return *accepts;
}

}  // namespace brokersim
