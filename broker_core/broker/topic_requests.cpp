// Requests of administrators' clients about topics. The operator of the brokers decides which
// exist and how they are set, so clients can read settings and change none. Each refusal leaves at
// once and says why: a client that gets no answer would hang until its own timeout.
#include "broker_core/broker/node.h"
#include "broker_core/broker/topic_name.h"
#include "broker_core/groups/offset_table.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/topic_admin.h"

#include <fmt/core.h>

#include <algorithm>
#include <deque>

namespace broker {
namespace {

using protocol::KafkaError;

constexpr std::string_view operator_creates =
    "the operator of the brokers creates topics, clients cannot";
constexpr std::string_view partitions_are_fixed =
    "the number of partitions is fixed when a topic is created";

/// The first version of DeleteTopics whose clients know TOPIC_DELETION_DISABLED.
constexpr std::int16_t deletion_disabled_known = 3;

struct Setting {
    std::string_view name;
    std::string value;
    bool is_default = false;
};

/// A limit of 0 means none, which Kafka writes as -1.
std::string limit_text(std::uint64_t limit) {
    return limit == 0 ? "-1" : std::to_string(limit);
}

std::vector<Setting> settings_of(const TopicConfig& topic, const BrokerTuning& tuning) {
    constexpr std::uint64_t nanoseconds_per_ms = 1'000'000;
    auto const milliseconds = [](Duration time) {
        return static_cast<std::uint64_t>(time.nanoseconds()) / nanoseconds_per_ms;
    };
    bool const expires = topic.name != groups::offsets_topic;
    bool const own_bytes = topic.retention_bytes != 0;
    bool const own_time = topic.retention_time != Duration{};
    return {
        {"cleanup.policy", "delete", true},
        {"compression.type", "producer", true},
        {"max.message.bytes", std::to_string(tuning.message_max_bytes), true},
        {"message.timestamp.type", "CreateTime", true},
        {"min.insync.replicas", std::to_string(std::max(topic.min_insync_replicas, 1U)),
         topic.min_insync_replicas == 0},
        {"retention.bytes",
         !expires || topic.retention_bytes == TopicConfig::unlimited_bytes
             ? "-1"
             : limit_text(own_bytes ? topic.retention_bytes : tuning.retention_bytes),
         !own_bytes},
        {"retention.ms",
         !expires || topic.retention_time == TopicConfig::unlimited_time
             ? "-1"
             : limit_text(milliseconds(own_time ? topic.retention_time : tuning.retention_time)),
         !own_time}};
}

std::vector<Setting> settings_of(BrokerId broker, const BrokerTuning& tuning) {
    return {{"auto.create.topics.enable", "false"},
            {"broker.id", std::to_string(broker.value())},
            {"delete.topic.enable", "false"},
            {"message.max.bytes", std::to_string(tuning.message_max_bytes)}};
}

}  // namespace

void Node::on_create_topics(Time now, ConnectionId connection,
                            const protocol::RequestFrame& request) {
    Result<protocol::CreateTopicsRequest> const wanted =
        protocol::decode_create_topics_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    protocol::CreateTopicsResponse response;
    for (const protocol::NewTopic& topic : wanted->topics) {
        protocol::TopicResult& result = response.topics.add();
        result.name = topic.name;
        if (existing_topic(topic.name, now) != nullptr) {
            result.error = KafkaError::topic_already_exists;
        } else if (is_invalid_topic(topics_, topic.name)) {
            result.error = KafkaError::invalid_topic;
        } else {
            result.error = KafkaError::policy_violation;
            result.error_message = operator_creates;
        }
    }
    answer(connection, request.header, response);
}

void Node::on_delete_topics(Time now, ConnectionId connection,
                            const protocol::RequestFrame& request) {
    Result<protocol::DeleteTopicsRequest> const wanted =
        protocol::decode_delete_topics_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    protocol::DeleteTopicsResponse response;
    for (std::string_view const name : wanted->names) {
        protocol::TopicResult& result = response.topics.add();
        result.name = name;
        if (existing_topic(name, now) == nullptr) {
            result.error = KafkaError::unknown_topic_or_partition;
        } else {
            result.error = request.header.api_version >= deletion_disabled_known
                               ? KafkaError::topic_deletion_disabled
                               : KafkaError::invalid_request;
        }
    }
    answer(connection, request.header, response);
}

void Node::on_create_partitions(Time now, ConnectionId connection,
                                const protocol::RequestFrame& request) {
    Result<protocol::CreatePartitionsRequest> const wanted =
        protocol::decode_create_partitions_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    protocol::CreatePartitionsResponse response;
    for (const protocol::MorePartitions& more : wanted->topics) {
        protocol::TopicResult& result = response.topics.add();
        result.name = more.name;
        const TopicConfig* const topic = existing_topic(more.name, now);
        if (topic == nullptr) {
            result.error = KafkaError::unknown_topic_or_partition;
            continue;
        }
        bool const grows = more.count > static_cast<std::int64_t>(topic->partitions);
        result.error = grows ? KafkaError::policy_violation : KafkaError::invalid_partitions;
        result.error_message = partitions_are_fixed;
    }
    answer(connection, request.header, response);
}

void Node::on_describe_configs(Time now, ConnectionId connection,
                               const protocol::RequestFrame& request) {
    Result<protocol::DescribeConfigsRequest> const wanted =
        protocol::decode_describe_configs_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    protocol::DescribeConfigsResponse response;
    std::deque<std::vector<Setting>> texts;  // the response refers to them
    std::string const own_id = std::to_string(config_.identity.node.value());
    for (const protocol::ConfigResource& resource : wanted->resources) {
        protocol::DescribedResource& described = response.resources.add();
        described.type = resource.type;
        described.name = resource.name;
        std::int8_t own_source = protocol::source_broker;
        if (resource.type == protocol::resource_topic) {
            const TopicConfig* const topic = existing_topic(resource.name, now);
            if (topic == nullptr) {
                described.error = is_invalid_topic(topics_, resource.name)
                                      ? KafkaError::invalid_topic
                                      : KafkaError::unknown_topic_or_partition;
                continue;
            }
            texts.push_back(settings_of(*topic, config_.tuning.broker));
            own_source = protocol::source_topic;
        } else if (resource.type == protocol::resource_broker && resource.name == own_id) {
            texts.push_back(settings_of(config_.identity.node, config_.tuning.broker));
        } else if (resource.type == protocol::resource_broker && resource.name.empty()) {
            continue;  // the dynamic defaults of the cluster: there are none
        } else {
            described.error = KafkaError::invalid_request;
            described.error_message = "this broker describes topics and itself";
            continue;
        }
        for (const Setting& setting : texts.back()) {
            const auto& names = resource.settings;
            if (names && !names->empty() &&
                std::find(names->begin(), names->end(), setting.name) == names->end()) {
                continue;
            }
            protocol::DescribedSetting& each = described.settings.add();
            each.name = setting.name;
            each.value = setting.value;
            each.is_default = setting.is_default;
            each.source = setting.is_default ? protocol::source_default : own_source;
        }
    }
    answer(connection, request.header, response);
}

}  // namespace broker
