// Derives roles, and work in flight, from the facts that nodes report.
#include "sim/kernel/system_nodes.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ranges>

namespace brokersim {
namespace {

std::vector<std::uint32_t> hosts_of(const std::vector<sys::NodeId>& nodes) {
    return {std::from_range,
            std::views::transform(nodes, [](sys::NodeId node) { return node - 1; })};
}

}  // namespace

std::uint32_t SystemNodes::in_flight(std::uint32_t host, std::uint32_t kinds) const {
    if (!is_running(host)) {
        return 0;
    }
    std::uint32_t found = work_of(nodes_[host].host);
    auto const note = [&](ArmOn work, bool is_in_flight) {
        found |= is_in_flight ? bit_of(work) : 0;
    };
    note(ArmOn::queued_request, nodes_[host].life.open_requests > 0);
    note(ArmOn::recovery, !is_serving(host));
    for (const ReportedLogs& copies : run_.logs) {
        const ReportedLog& log = copies.log(host + 1);
        note(ArmOn::unsent_ack, log.leads && log.stored > log.committed);
        note(ArmOn::replication,
             log.leads && std::ranges::any_of(log.members.voters, [&](sys::NodeId voter) {
                 return voter != host + 1 && copies.log(voter).stored < log.last();
             }));
    }
    return found & kinds;
}

std::optional<std::uint32_t> SystemNodes::leader_of(std::uint32_t partition) const {
    return run_.logs[partition].leader().transform([](std::uint32_t node) { return node - 1; });
}

std::vector<std::uint32_t> SystemNodes::voters_of(std::uint32_t partition) const {
    return hosts_of(run_.logs[partition].members().voters);
}

std::vector<std::uint32_t> SystemNodes::hosts_in_role(TargetKind role,
                                                      std::uint32_t partition) const {
    if (role == TargetKind::learner) {
        return hosts_of(run_.logs[partition].members().learners);
    }
    if (role == TargetKind::leader) {
        return {std::from_range,
                std::views::iota(0U, brokers()) | std::views::filter([&](std::uint32_t host) {
                    return is_running(host) && run_.logs[partition].log(host + 1).leads;
                })};
    }
    if (std::optional<std::uint32_t> const former = run_.logs[partition].former_leader();
        former && role == TargetKind::former_leader) {
        return {*former - 1};
    }
    std::optional<std::uint32_t> const leader = leader_of(partition);
    std::vector<std::uint32_t> followers = voters_of(partition);
    std::erase_if(followers,
                  [&](std::uint32_t host) { return host == leader || !is_serving(host); });
    if (role != TargetKind::lagging || !leader || followers.empty()) {
        return {};
    }
    return {std::ranges::min(followers, {}, [&](std::uint32_t host) {
        return run_.logs[partition].log(host + 1).last();
    })};
}

std::vector<std::uint32_t> SystemNodes::in_sync_of(std::uint32_t partition) const {
    // No fact tells them, so they are the running voters that have what the leader has committed.
    std::optional<std::uint32_t> const leader = leader_of(partition);
    const ReportedLogs& copies = run_.logs[partition];
    std::vector<std::uint32_t> hosts = voters_of(partition);
    std::erase_if(hosts, [&](std::uint32_t host) {
        return !leader || !is_serving(host) ||
               copies.log(host + 1).last() < copies.log(*leader + 1).committed;
    });
    return hosts;
}

std::optional<std::uint64_t> SystemNodes::log_end(std::uint32_t host,
                                                  std::uint32_t partition) const {
    return is_serving(host) ? std::optional{run_.logs[partition].log(host + 1).last()}
                            : std::nullopt;
}

std::optional<std::int64_t> SystemNodes::shown_by(std::uint32_t host, std::string_view name) const {
    struct View final : sys::StateView {
        void add(std::string_view key, std::string_view value) override {
            if (std::int64_t number = 0;
                key == wanted &&
                std::from_chars(value.begin(), value.end(), number).ptr == value.end()) {
                found = number;
            }
        }
        std::string_view wanted;
        std::optional<std::int64_t> found;
    } view;
    view.wanted = name;
    if (nodes_[host].life.process) {
        nodes_[host].life.process->show_state(view);
    }
    return view.found;
}

std::optional<ReplicaSet> SystemNodes::newest_members(std::uint32_t partition) const {
    ReplicaSet membership;
    for (sys::NodeId const voter : run_.logs[partition].members().voters) {
        membership.voters.push_back(member(voter - 1));
    }
    for (sys::NodeId const learner : run_.logs[partition].members().learners) {
        membership.learners.push_back(member(learner - 1));
    }
    return membership;
}

std::optional<PartitionView> SystemNodes::partition_view(std::uint32_t partition) const {
    // The system itself must refuse a request that comes too early, so it always has a watermark.
    return leader_of(partition).transform([&](std::uint32_t leader) {
        return PartitionView{leader, *newest_members(partition), {}, broker::Offset{}};
    });
}

std::string SystemNodes::text_of(std::uint32_t from, ByteSpan datagram) const {
    return fmt::format("from n{}: {}", from + 1,
                       run_.system.describe
                           ? run_.system.describe(
                                 {reinterpret_cast<const char*>(datagram.data()), datagram.size()})
                           : fmt::format("{} bytes", datagram.size()));
}

void SystemNodes::write_process(StateTree& out, std::uint32_t host, Extent /*extent*/) const {
    const SystemNode& node = nodes_[host];
    std::vector<std::string> const labels = log_labels(run_.config);
    for (const auto& [label, copies] : std::views::zip(labels, run_.logs)) {
        const ReportedLog& log = copies.log(host + 1);
        out.open(StateTree::Name{label});
        out.set("role", log.leads ? "leads" : "follows");
        out.set_number("term", log.term);
        out.set_number("snapshot", log.start);
        out.set_number("last", log.last());
        out.set_number("last_term", log.term_at(log.last()));
        out.set_number("stored", log.stored);
        out.set_number("committed", log.committed);
        out.set_number("applied", log.applied);
        out.set("voters", fmt::format("[{}]", fmt::join(log.members.voters, " ")));
        out.set("learners", fmt::format("[{}]", fmt::join(log.members.learners, " ")));
        out.close();
    }
    struct View final : sys::StateView {
        explicit View(StateTree& to) : tree{to} {}
        void add(std::string_view name, std::string_view value) override {
            tree.set(StateTree::Name{name, false}, value);
        }
        StateTree& tree;
    } view{out};
    out.open("state");
    out.set("blocked_in", node.fiber.waits() ? "a call of its disk" : "");
    if (node.life.process) {
        node.life.process->show_state(view);
    }
    out.close();
}

}  // namespace brokersim
