// One row for each broker that has a replica, or is down and may have one.
#include "sim/world/replica_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

std::string member_names(const Hosts& hosts, const std::vector<broker::Member>& members) {
    std::vector<std::string> names;
    for (const broker::Member& member : members) {
        bool const is_replaced = hosts[member.id.value() - 1].disk_uuid != member.disk;
        names.push_back(fmt::format("n{}{}", member.id.value(), is_replaced ? " (old disk)" : ""));
    }
    return fmt::to_string(fmt::join(names, ", "));
}

std::string voters_cell(const Hosts& hosts, const broker::raft::Configuration& members) {
    std::string text = member_names(hosts, members.voters);
    text += members.outgoing.empty() ? "" : "; before: " + member_names(hosts, members.outgoing);
    return text +
           (members.learners.empty() ? "" : "; learners: " + member_names(hosts, members.learners));
}

std::vector<std::string> replica_row(const Hosts& hosts, const Host& host,
                                     broker::PartitionId partition) {
    std::string const name = fmt::format("n{}", host.number);
    const broker::Replica* const replica = host.serving(partition);
    if (replica == nullptr) {
        return {name, host.up() ? "not serving" : "down", "", "", "", ""};
    }
    const broker::raft::Raft& raft = replica->raft();
    constexpr std::array roles = {"follower", "pre-candidate", "candidate", "leader"};
    bool const is_damaged = raft.ballot().hard_state().floor != broker::Term{};
    return {name,
            fmt::format("{}{}{}", roles.at(raft.role().index()),
                        is_damaged ? ", may not vote (damaged log)" : "",
                        host.left_behind ? ", not healed" : ""),
            std::to_string(raft.term().value()),
            fmt::format("{} (term {})", raft.log().last_index().value(),
                        raft.log().last_term().value()),
            std::to_string(raft.commit().value()),
            voters_cell(hosts, raft.configuration())};
}

std::vector<broker::PartitionId> first_served(const Hosts& hosts, const broker::Topics& topics) {
    constexpr std::size_t shown_max = 4;
    std::vector<broker::PartitionId> served;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        auto const serves = [&](const Host& host) { return host.serving(info.id) != nullptr; };
        if (served.size() < shown_max && std::ranges::any_of(hosts, serves)) {
            served.push_back(info.id);
        }
    }
    return served;
}

}  // namespace

reports::Exhibit replica_table(const Hosts& hosts, const broker::Topics& topics,
                               std::optional<broker::PartitionId> partition) {
    reports::Exhibit table{reports::Exhibit::Kind::replicas,
                           "Replicas at that moment",
                           {"partition", "broker", "role", "term", "log end", "commit", "voters"},
                           {}};
    for (broker::PartitionId const id :
         partition ? std::vector{*partition} : first_served(hosts, topics)) {
        for (const Host& host : hosts) {
            if (!host.up() || host.node()->replica(id) != nullptr) {
                std::vector<std::string> row = replica_row(hosts, host, id);
                row.insert(row.begin(), std::string{topics.label(id)});
                table.rows.push_back(std::move(row));
            }
        }
    }
    return table;
}

}  // namespace brokersim
