// Decodes only the fields that the coordinator compares.
#include "broker_core/groups/consumer_protocol.h"

#include "broker_core/protocol/wire.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace broker::groups {
namespace {

constexpr std::string_view type_of_consumers = "consumer";

/// The names refer to the decoded bytes.
using Partitions = std::set<std::pair<std::string_view, std::int32_t>>;

struct Subscription {
    std::set<std::string_view> topics;
    Partitions owned;
};

void read_partitions(protocol::Decoder& decoder, Partitions& partitions) {
    protocol::List<protocol::TopicOf<std::int32_t>> topics;
    protocol::array_of_topics(decoder, topics, [&](std::int32_t& index) { decoder.field(index); });
    if (!decoder.ok()) {
        return;
    }
    for (const protocol::TopicOf<std::int32_t>& topic : topics) {
        for (std::int32_t const index : topic.partitions) {
            partitions.emplace(topic.name, index);
        }
    }
}

std::optional<Subscription> read_subscription(ByteSpan bytes) {
    protocol::Decoder decoder{bytes};
    std::int16_t version = 0;
    protocol::List<std::string_view> topics;
    ByteSpan user_data;
    decoder.field(version);
    decoder.array(topics, [&](std::string_view& topic) { decoder.string(topic); });
    decoder.records(user_data);
    Subscription subscription{{topics.begin(), topics.end()}, {}};
    if (version >= 1) {
        read_partitions(decoder, subscription.owned);
    }
    return decoder.ok() ? std::optional{std::move(subscription)} : std::nullopt;
}

/// An empty or malformed assignment adds no partition.
void read_assignment(ByteSpan bytes, Partitions& partitions) {
    protocol::Decoder decoder{bytes};
    std::int16_t version = 0;
    decoder.field(version);
    read_partitions(decoder, partitions);
}

}  // namespace

bool may_take_over(std::string_view protocol_type, std::string_view protocol, const Member& former,
                   const JoinRequest& request) {
    ByteSpan const old_bytes = metadata_for(former.protocols, protocol);
    ByteSpan const new_bytes = metadata_for(request.protocols, protocol);
    std::optional<Subscription> const before = read_subscription(old_bytes);
    std::optional<Subscription> const after = read_subscription(new_bytes);
    if (protocol_type != type_of_consumers || !before || !after) {
        return std::ranges::equal(old_bytes, new_bytes);
    }
    // A cooperative member that lost a partition owes the rebalance that gives it to another one.
    // A new process would never start it.
    Partitions assigned;
    read_assignment(former.assignment, assigned);
    return before->topics == after->topics && std::ranges::includes(assigned, before->owned);
}

bool adds_partitions(std::string_view protocol_type, const std::vector<Member>& members,
                     const std::vector<Assignment>& proposed) {
    if (protocol_type != type_of_consumers) {
        return false;
    }
    Partitions present;
    for (const Member& member : members) {
        read_assignment(member.assignment, present);
    }
    Partitions wanted;
    for (const Assignment& assignment : proposed) {
        read_assignment(assignment.bytes, wanted);
    }
    return !std::ranges::includes(present, wanted);
}

}  // namespace broker::groups
