// Encodes each request in a version that every broker since Kafka 2.0 serves, and reads its answer.
#include "sim/live/group_requests.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_offsets.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

namespace protocol = broker::protocol;
using protocol::KafkaError;

/// Returns the body of the response; empty if none came in time.
template <class Request>
broker::Bytes body_of_answer(const BrokerSocket& socket, const Request& request,
                             std::int16_t version) {
    broker::Bytes bytes;
    protocol::append_request(bytes, {.api_version = version, .client_id = "brokersim-admin"},
                             request);
    broker::Bytes const answer = socket.exchange(bytes);
    auto const frame = protocol::decode_response_frame(answer);
    return frame ? broker::Bytes{frame->body.begin(), frame->body.end()} : broker::Bytes{};
}

AdminOutcome outcome_of(KafkaError error) {
    if (error == KafkaError::none) {
        return AdminOutcome::done;
    }
    if (error == KafkaError::group_id_not_found) {
        return AdminOutcome::absent;
    }
    bool const has_members =
        error == KafkaError::non_empty_group || error == KafkaError::unknown_member_id ||
        error == KafkaError::illegal_generation || error == KafkaError::rebalance_in_progress;
    return has_members ? AdminOutcome::refused : AdminOutcome::unknown;
}

}  // namespace

std::optional<FoundCoordinator> find_coordinator(const BrokerSocket& broker,
                                                 const std::string& group) {
    constexpr std::int16_t version = 1;  // the first with an error message
    broker::Bytes const body =
        body_of_answer(broker, protocol::FindCoordinatorRequest{.key = group}, version);
    auto const answer = protocol::decode<protocol::FindCoordinatorResponse>(body, version);
    if (!answer) {
        return std::nullopt;
    }
    FoundCoordinator found;
    if (answer->error == KafkaError::none) {
        found.id = answer->node_id;
    } else if (answer->error != KafkaError::coordinator_not_available &&
               answer->error != KafkaError::coordinator_load_in_progress &&
               answer->error != KafkaError::not_coordinator) {
        found.refusal = fmt::format("{} (error {})", answer->error_message.value_or("no reason"),
                                    static_cast<int>(answer->error));
    }
    return found;
}

AdminOutcome list_groups(const BrokerSocket& broker) {
    constexpr std::int16_t version = 1;
    broker::Bytes const body = body_of_answer(broker, protocol::ListGroupsRequest{}, version);
    auto const answer = protocol::decode<protocol::ListGroupsResponse>(body, version);
    return answer ? outcome_of(answer->error) : AdminOutcome::unanswered;
}

AdminOutcome describe_group(const BrokerSocket& coordinator, const std::string& group) {
    constexpr std::int16_t version = 1;
    protocol::DescribeGroupsRequest request;
    request.groups.push_back(group);
    broker::Bytes const body = body_of_answer(coordinator, request, version);
    auto const answer = protocol::decode<protocol::DescribeGroupsResponse>(body, version);
    return answer && answer->groups.size() == 1 ? outcome_of(answer->groups[0].error)
                                                : AdminOutcome::unanswered;
}

AdminOutcome delete_group(const BrokerSocket& coordinator, const std::string& group) {
    constexpr std::int16_t version = 1;
    protocol::DeleteGroupsRequest request;
    request.groups.push_back(group);
    broker::Bytes const body = body_of_answer(coordinator, request, version);
    auto const answer = protocol::decode<protocol::DeleteGroupsResponse>(body, version);
    return answer && answer->groups.size() == 1 ? outcome_of(answer->groups[0].error)
                                                : AdminOutcome::unanswered;
}

std::optional<std::vector<std::int64_t>> fetch_offsets(const BrokerSocket& coordinator,
                                                       const std::string& group,
                                                       const broker::Topics& topics) {
    constexpr std::int16_t version = 3;
    protocol::OffsetFetchRequest request{.group = group};
    request.topics.emplace();
    for (const broker::TopicConfig& config : topics.topics()) {
        protocol::PartitionsOfTopic& topic = request.topics->add();
        topic.name = config.name;
        for (std::uint32_t i = 0; i < config.partitions; ++i) {
            topic.partitions.push_back(static_cast<std::int32_t>(i));
        }
    }
    broker::Bytes const body = body_of_answer(coordinator, request, version);
    auto const answer = protocol::decode<protocol::OffsetFetchResponse>(body, version);
    if (!answer || answer->error != KafkaError::none) {
        return std::nullopt;
    }
    std::vector<std::int64_t> offsets(topics.partitions().size(), -1);
    for (const protocol::FetchedOffsetsOfTopic& topic : answer->topics) {
        auto const config =
            std::ranges::find(topics.topics(), topic.name, &broker::TopicConfig::name);
        for (const protocol::FetchedOffset& partition : topic.partitions) {
            auto const index = static_cast<std::uint32_t>(partition.index);
            if (config == topics.topics().end() || index >= config->partitions ||
                (partition.error != KafkaError::none &&
                 partition.error != KafkaError::unknown_topic_or_partition)) {
                return std::nullopt;
            }
            offsets[topics.first_of(*config).value() + index] =
                std::max<std::int64_t>(partition.offset.value(), -1);
        }
    }
    return offsets;
}

AdminOutcome set_offsets(const BrokerSocket& coordinator, const std::string& group,
                         const broker::Topics& topics, const std::vector<std::int64_t>& offsets) {
    constexpr std::int16_t version = 3;
    protocol::OffsetCommitRequest request{.group = group};
    for (const broker::TopicConfig& config : topics.topics()) {
        protocol::CommittedTopic& topic = request.topics.add();
        topic.name = config.name;
        for (std::uint32_t i = 0; i < config.partitions; ++i) {
            topic.partitions.push_back(
                {.index = static_cast<std::int32_t>(i),
                 .offset = broker::Offset{offsets[topics.first_of(config).value() + i]}});
        }
    }
    broker::Bytes const body = body_of_answer(coordinator, request, version);
    auto const answer = protocol::decode<protocol::OffsetCommitResponse>(body, version);
    if (!answer) {
        return AdminOutcome::unanswered;
    }
    std::vector<AdminOutcome> outcomes;
    for (const protocol::CommittedTopicResult& topic : answer->topics) {
        for (const protocol::CommittedPartitionResult& partition : topic.partitions) {
            outcomes.push_back(outcome_of(partition.error));
        }
    }
    bool const is_uniform =
        !outcomes.empty() && std::ranges::count(outcomes, outcomes.front()) == std::ssize(offsets);
    return is_uniform ? outcomes.front() : AdminOutcome::unknown;
}

}  // namespace brokersim
