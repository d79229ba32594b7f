// One function for each kind of response.
#include "sim/clients/answer_parts.h"

#include "broker_core/protocol/api_versions.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/fetch.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/list_offsets.h"
#include "broker_core/protocol/metadata.h"
#include "broker_core/protocol/produce.h"
#include "broker_core/protocol/reassignments.h"
#include "broker_core/protocol/topic_admin.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

namespace protocol = broker::protocol;

namespace {

using AnswerParts = std::vector<AnswerPart>;

constexpr auto by_partition = [](const auto& response, AnswerParts& parts) {
    for (const auto& topic : response.topics) {
        for (const auto& partition : topic.partitions) {
            parts.push_back({std::string{topic.name}, partition.index, partition.error});
        }
    }
};

constexpr auto by_topic = [](const auto& response, AnswerParts& parts) {
    for (const protocol::TopicResult& topic : response.topics) {
        parts.push_back({std::string{topic.name}, 0, topic.error});
    }
};

constexpr auto of_error = [](const auto& response, AnswerParts& parts) {
    parts.push_back({.error = response.error});
};

void of_versions(const protocol::ApiVersionsResponse& response, AnswerParts& parts) {
    parts.push_back({.error = response.error});
    for (const protocol::ApiVersionRange& api : response.api_keys) {
        parts.push_back({.content = range_text(api.api_key, api.version_min, api.version_max)});
    }
}

void of_metadata(const protocol::MetadataResponse& response, AnswerParts& parts) {
    for (const protocol::MetadataTopic& topic : response.topics) {
        parts.push_back(
            {std::string{topic.name}, 0, topic.error, partitions_text(topic.partitions.size())});
    }
}

void of_configs(const protocol::DescribeConfigsResponse& response, AnswerParts& parts) {
    for (const protocol::DescribedResource& resource : response.resources) {
        parts.push_back({std::string{resource.name}, resource.type, resource.error});
        for (const protocol::DescribedSetting& setting : resource.settings) {
            parts.back().content +=
                setting_text(setting.name, setting.value.value_or("null"),
                             setting.is_default || setting.source == protocol::source_default);
        }
    }
}

std::vector<broker::BrokerId> without(const protocol::List<std::int32_t>& all,
                                      const protocol::List<std::int32_t>& others) {
    std::vector<broker::BrokerId> rest;
    for (std::int32_t const id : all) {
        if (std::ranges::count(others, id) == 0) {
            rest.emplace_back(static_cast<std::uint32_t>(id));
        }
    }
    return rest;
}

void of_moves(const protocol::ListReassignmentsResponse& response, AnswerParts& parts) {
    for (const protocol::OngoingReassignmentsOfTopic& topic : response.topics) {
        for (const protocol::OngoingReassignment& move : topic.partitions) {
            parts.push_back({std::string{topic.name}, move.index, response.error,
                             move_text(without(move.replicas, move.adding),
                                       without(move.replicas, move.removing))});
        }
    }
}

template <class Response, class Reduce>
std::optional<AnswerParts> reduced(const broker::Result<Response>& response, Reduce reduce) {
    if (!response) {
        return std::nullopt;
    }
    AnswerParts parts;
    reduce(*response, parts);
    return parts;
}

}  // namespace

std::optional<AnswerParts> parts_of(protocol::ApiKey api, std::int16_t version,
                                    broker::ByteSpan body) {
    using namespace protocol;
    if (has_tagged_response(api, version)) {
        if (body.empty() || body.front() != std::byte{0}) {
            return std::nullopt;
        }
        body = body.subspan(1);
    }
    switch (api) {
        case ApiKey::produce:
            return reduced(decode<ProduceResponse>(body, version), by_partition);
        case ApiKey::fetch:
            return reduced(decode<FetchResponse>(body, version), by_partition);
        case ApiKey::list_offsets:
            return reduced(decode<ListOffsetsResponse>(body, version), by_partition);
        case ApiKey::metadata:
            return reduced(decode<MetadataResponse>(body, version), of_metadata);
        case ApiKey::api_versions:
            return reduced(decode<ApiVersionsResponse>(body, version), of_versions);
        case ApiKey::create_topics:
            return reduced(decode<CreateTopicsResponse>(body, version), by_topic);
        case ApiKey::delete_topics:
            return reduced(decode<DeleteTopicsResponse>(body, version), by_topic);
        case ApiKey::init_producer_id:
            return reduced(decode<InitProducerIdResponse>(body, version), of_error);
        case ApiKey::describe_configs:
            return reduced(decode<DescribeConfigsResponse>(body, version), of_configs);
        case ApiKey::create_partitions:
            return reduced(decode<CreatePartitionsResponse>(body, version), by_topic);
        case ApiKey::alter_partition_reassignments:
            return reduced(decode<AlterReassignmentsResponse>(body, version), by_partition);
        case ApiKey::list_partition_reassignments:
            return reduced(decode<ListReassignmentsResponse>(body, version), of_moves);
        case ApiKey::find_coordinator:
            return reduced(decode<FindCoordinatorResponse>(body, version), of_error);
        case ApiKey::offset_commit:
        case ApiKey::offset_fetch:
        case ApiKey::join_group:
        case ApiKey::heartbeat:
        case ApiKey::leave_group:
        case ApiKey::sync_group:
        case ApiKey::describe_groups:
        case ApiKey::list_groups:
        case ApiKey::delete_groups:
            break;  // the rules of groups judge these
    }
    return std::nullopt;
}

std::string range_text(std::int16_t key, std::int16_t first, std::int16_t last) {
    return fmt::format("API {} in versions {} to {}", key, first, last);
}

std::string setting_text(std::string_view name, std::string_view value, bool is_default) {
    return fmt::format("{}={}{};", name, value, is_default ? " (default)" : "");
}

std::string partitions_text(std::size_t count) {
    return fmt::format("{} partitions", count);
}

std::string brokers_text(std::span<const broker::BrokerId> brokers) {
    std::string text;
    for (broker::BrokerId const id : brokers) {
        text += fmt::format("{}n{}", text.empty() ? "" : " ", id.value());
    }
    return "[" + text + "]";
}

std::string move_text(std::span<const broker::BrokerId> from,
                      std::span<const broker::BrokerId> to) {
    return fmt::format("from {} to {}", brokers_text(from), brokers_text(to));
}

}  // namespace brokersim
