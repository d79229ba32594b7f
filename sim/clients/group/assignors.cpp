// The range, round-robin and cooperative sticky assignors.
#include "sim/clients/group/assignors.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

constexpr std::array<std::string_view, 3> protocol_names{"range", "roundrobin",
                                                         "cooperative-sticky"};

using Members = std::map<std::string, Subscription>;
using Assignments = std::map<std::string, PartitionSet>;
/// The ids of the members that subscribe to each partition, ascending.
using Subscribers = std::map<std::uint32_t, std::vector<std::string>>;

void assign_ranges(const Subscribers& subscribers, const broker::Topics& topics,
                   Assignments& assignments) {
    for (const auto& [partition, ids] : subscribers) {
        broker::PartitionId const id{partition};
        auto const index = static_cast<std::size_t>(topics.partition(id).index);
        assignments[ids[index * ids.size() / topics.topic_of(id).partitions]].insert(partition);
    }
}

void assign_in_turn(const Subscribers& subscribers, Assignments& assignments) {
    std::size_t turn = 0;
    for (const auto& [partition, ids] : subscribers) {
        assignments[ids[turn++ % ids.size()]].insert(partition);
    }
}

/// The owner of each partition, by the members' claims. Like the Java client, it ignores a member
/// that has missed a generation, and of two claims believes the newer one.
std::map<std::uint32_t, std::string> owners_of(const Members& members) {
    std::int32_t newest = -1;
    for (const auto& [id, subscription] : members) {
        newest = std::max(newest, subscription.generation);
    }
    std::map<std::uint32_t, std::string> owners;
    for (std::int32_t const generation : {newest, newest - 1}) {
        for (const auto& [id, subscription] : members) {
            if (subscription.generation != generation) {
                continue;
            }
            for (std::uint32_t const partition : subscription.owned) {
                owners.emplace(partition, id);
            }
        }
    }
    return owners;
}

void assign_cooperatively(const Members& members, const Subscribers& subscribers,
                          Assignments& assignments) {
    std::map<std::uint32_t, std::string> const owners = owners_of(members);
    std::map<std::uint32_t, std::string> targets;
    std::map<std::string, std::size_t> loads;
    for (const auto& [partition, owner] : owners) {
        auto const at = subscribers.find(partition);
        if (at != subscribers.end() && std::ranges::binary_search(at->second, owner)) {
            targets[partition] = owner;
            ++loads[owner];
        }
    }
    auto const least_loaded = [&](const std::vector<std::string>& ids) {
        return *std::ranges::min_element(ids, {}, [&](const std::string& id) { return loads[id]; });
    };
    for (const auto& [partition, ids] : subscribers) {
        if (!targets.contains(partition)) {
            ++loads[targets[partition] = least_loaded(ids)];
        }
    }
    for (bool moved = true; std::exchange(moved, false);) {
        for (auto& [partition, target] : targets) {
            std::string const other = least_loaded(subscribers.at(partition));
            if (loads[target] > loads[other] + 1) {
                --loads[std::exchange(target, other)];
                ++loads[other];
                moved = true;
            }
        }
    }
    for (const auto& [partition, target] : targets) {
        auto const owner = owners.find(partition);
        if (owner == owners.end() || owner->second == target) {
            assignments[target].insert(partition);
        }
    }
}

}  // namespace

std::string_view protocol_name(Assignor assignor) {
    return protocol_names.at(static_cast<std::size_t>(assignor));
}

std::optional<Assignor> assignor_named(std::string_view protocol) {
    const auto* const at = std::ranges::find(protocol_names, protocol);
    return at == protocol_names.end()
               ? std::nullopt
               : std::optional{static_cast<Assignor>(at - protocol_names.begin())};
}

Assignments assign(Assignor assignor, const Members& members, const broker::Topics& topics) {
    Assignments assignments;
    Subscribers subscribers;
    for (const auto& [id, subscription] : members) {
        assignments.emplace(id, PartitionSet{});
        for (std::uint32_t const partition : partitions_of(subscription.topics, topics)) {
            subscribers[partition].push_back(id);
        }
    }
    switch (assignor) {
        case Assignor::range:
            assign_ranges(subscribers, topics, assignments);
            break;
        case Assignor::round_robin:
            assign_in_turn(subscribers, assignments);
            break;
        case Assignor::cooperative:
            assign_cooperatively(members, subscribers, assignments);
            break;
    }
    return assignments;
}

}  // namespace brokersim
