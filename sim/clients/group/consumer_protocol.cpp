// Encodes and decodes subscriptions and assignments.
#include "sim/clients/group/consumer_protocol.h"

#include "broker_core/groups/record_fields.h"
#include "sim/clients/user_partitions.h"

#include <map>
#include <vector>

namespace brokersim {
namespace {

using broker::append_be;
using broker::ByteReader;
using broker::Bytes;
using broker::groups::append_string;
using broker::groups::read_string;

constexpr std::int16_t version = 2;
constexpr std::int32_t no_user_data = -1;

void append_count(Bytes& target, std::size_t count) {
    append_be(target, static_cast<std::int32_t>(count));
}

void append_partitions(Bytes& target, const PartitionSet& partitions,
                       const broker::Topics& topics) {
    std::map<std::uint32_t, std::vector<std::int32_t>> by_topic;
    for (std::uint32_t const partition : partitions) {
        const broker::PartitionInfo& info = topics.partition(broker::PartitionId{partition});
        by_topic[info.topic].push_back(info.index);
    }
    append_count(target, by_topic.size());
    for (const auto& [topic, indexes] : by_topic) {
        append_string(target, topics.topics()[topic].name);
        append_count(target, indexes.size());
        for (std::int32_t const index : indexes) {
            append_be(target, index);
        }
    }
}

PartitionSet read_partitions(ByteReader& reader, const broker::Topics& topics) {
    PartitionSet partitions;
    for (auto names = reader.be<std::int32_t>(); names > 0 && reader.ok(); --names) {
        std::string const name = read_string(reader);
        for (auto left = reader.be<std::int32_t>(); left > 0 && reader.ok(); --left) {
            if (auto const partition = topics.find(name, reader.be<std::int32_t>())) {
                partitions.insert(partition->value());
            }
        }
    }
    return partitions;
}

}  // namespace

Bytes encode_subscription(const Subscription& subscription, const broker::Topics& topics) {
    Bytes bytes;
    append_be(bytes, version);
    append_count(bytes, subscription.topics.size());
    for (const std::string& name : subscription.topics) {
        append_string(bytes, name);
    }
    append_be(bytes, no_user_data);
    append_partitions(bytes, subscription.owned, topics);
    append_be(bytes, subscription.generation);
    return bytes;
}

Bytes encode_assignment(const PartitionSet& partitions, const broker::Topics& topics) {
    Bytes bytes;
    append_be(bytes, version);
    append_partitions(bytes, partitions, topics);
    append_be(bytes, no_user_data);
    return bytes;
}

Subscription decode_subscription(broker::ByteSpan bytes, const broker::Topics& topics) {
    ByteReader reader{bytes};
    Subscription subscription;
    bool const is_known = reader.be<std::int16_t>() == version;
    for (auto left = reader.be<std::int32_t>(); left > 0 && reader.ok(); --left) {
        subscription.topics.insert(read_string(reader));
    }
    reader.be<std::int32_t>();  // no user data
    subscription.owned = read_partitions(reader, topics);
    subscription.generation = reader.be<std::int32_t>();
    return is_known && reader.ok() ? subscription : Subscription{};
}

PartitionSet decode_assignment(broker::ByteSpan bytes, const broker::Topics& topics) {
    ByteReader reader{bytes};
    bool const is_known = reader.be<std::int16_t>() == version;
    PartitionSet const partitions = read_partitions(reader, topics);
    return is_known && reader.ok() ? partitions : PartitionSet{};
}

std::set<std::string> subscribed_topics(const broker::Topics& topics) {
    std::set<std::string> names;
    for (const broker::TopicConfig& topic : topics.topics()) {
        if (is_used_from_start(topic)) {
            names.insert(topic.name);
        }
    }
    return names;
}

PartitionSet partitions_of(const std::set<std::string>& names, const broker::Topics& topics) {
    PartitionSet partitions;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        const broker::TopicConfig& topic = topics.topic_of(info.id);
        if (is_used_from_start(topic) && names.contains(topic.name)) {
            partitions.insert(info.id.value());
        }
    }
    return partitions;
}

}  // namespace brokersim
