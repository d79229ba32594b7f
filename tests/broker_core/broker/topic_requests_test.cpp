// Tests of administrators' clients: settings are shown, changes refused, each with its reason.
#include "broker_core/broker/topic_name.h"
#include "broker_core/protocol/describe_configs.h"
#include "broker_core/protocol/topic_admin.h"
#include "tests/broker_core/broker/cluster_bench.h"

namespace broker {
namespace {

using protocol::KafkaError;
using test::ClusterBench;

/// A response, and the bytes that its texts refer to.
template <class Response>
struct Answered {
    test::Sent sent;
    Response response;
};

template <class Response, class Request>
Answered<Response> ask(ClusterBench& bench, const Request& request, std::int16_t version,
                       Result<Response> (*decode)(ByteSpan, std::int16_t)) {
    bench.request(1, 1, request, version);
    Answered<Response> answered{bench.take(), {}};
    REQUIRE_FALSE(answered.sent.frame.empty());
    auto const frame = protocol::decode_response_frame(ByteSpan{answered.sent.frame}.subspan(4));
    REQUIRE(frame.has_value());
    Result<Response> const response = decode(frame->body, version);
    REQUIRE(response.has_value());
    answered.response = *response;
    return answered;
}

std::string value_of(const protocol::DescribedResource& resource, std::string_view name) {
    for (const protocol::DescribedSetting& setting : resource.settings) {
        if (setting.name == name) {
            return std::string{setting.value.value_or("null")};
        }
    }
    return "absent";
}

}  // namespace

TEST_CASE("topic requests: a creation is refused at once, with the reason", "[broker]") {
    ClusterBench bench{1};
    protocol::CreateTopicsRequest request;
    request.topics.add().name = "new";
    request.topics.add().name = "orders";

    auto const answered = ask(bench, request, 4, protocol::decode<protocol::CreateTopicsResponse>);

    REQUIRE(answered.response.topics.size() == 2);
    CHECK(answered.response.topics[0].error == KafkaError::policy_violation);
    CHECK(answered.response.topics[0].error_message.has_value());
    CHECK(answered.response.topics[1].error == KafkaError::topic_already_exists);
}

TEST_CASE("topic requests: an illegal name is invalid where Kafka says so", "[broker]") {
    std::string const name =
        GENERATE(as<std::string>{}, "a b", "", ".", "..", "a/b", "bücher", std::string(250, 'a'));
    std::string const legal(249, 'a');
    ClusterBench bench{1};

    protocol::MetadataRequest metadata;
    metadata.topics.emplace().push_back(name);
    metadata.topics->push_back(legal);
    auto const listed = ask(bench, metadata, 4, protocol::decode<protocol::MetadataResponse>);
    CHECK(listed.response.topics[0].error == KafkaError::invalid_topic);
    CHECK(listed.response.topics[1].error == KafkaError::unknown_topic_or_partition);

    protocol::CreateTopicsRequest creation;
    creation.topics.add().name = name;
    CHECK(ask(bench, creation, 4, protocol::decode<protocol::CreateTopicsResponse>)
              .response.topics[0]
              .error == KafkaError::invalid_topic);

    protocol::DescribeConfigsRequest settings;
    settings.resources.push_back({.type = protocol::resource_topic, .name = name});
    CHECK(ask(bench, settings, 1, protocol::decode<protocol::DescribeConfigsResponse>)
              .response.resources[0]
              .error == KafkaError::invalid_topic);

    protocol::DeleteTopicsRequest deletion;
    deletion.names.push_back(name);
    CHECK(ask(bench, deletion, 3, protocol::decode<protocol::DeleteTopicsResponse>)
              .response.topics[0]
              .error == KafkaError::unknown_topic_or_partition);
}

TEST_CASE("topic requests: a name that the cluster has is never invalid", "[broker]") {
    Topics const topics{{{.name = "orders#2", .created_later = true}}, 1};
    CHECK_FALSE(is_invalid_topic(topics, "orders#2"));
    CHECK(is_invalid_topic(topics, "orders#3"));
}

TEST_CASE("topic requests: a deletion is refused with a code that the client knows", "[broker]") {
    ClusterBench bench{1};
    protocol::DeleteTopicsRequest request;
    request.names.push_back("orders");
    request.names.push_back("nothing");

    for (std::int16_t const version : {std::int16_t{2}, std::int16_t{3}}) {
        auto const answered =
            ask(bench, request, version, protocol::decode<protocol::DeleteTopicsResponse>);
        CHECK(answered.response.topics[0].error ==
              (version == 2 ? KafkaError::invalid_request : KafkaError::topic_deletion_disabled));
        CHECK(answered.response.topics[1].error == KafkaError::unknown_topic_or_partition);
    }
}

TEST_CASE("topic requests: the number of partitions does not change", "[broker]") {
    ClusterBench bench{1};
    protocol::CreatePartitionsRequest request;
    request.topics.push_back({.name = "orders", .count = 2});
    request.topics.push_back({.name = "orders", .count = 1});
    request.topics.push_back({.name = "nothing", .count = 2});

    auto const answered =
        ask(bench, request, 1, protocol::decode<protocol::CreatePartitionsResponse>);

    CHECK(answered.response.topics[0].error == KafkaError::policy_violation);
    CHECK(answered.response.topics[1].error == KafkaError::invalid_partitions);
    CHECK(answered.response.topics[2].error == KafkaError::unknown_topic_or_partition);
}

TEST_CASE("topic requests: settings are those that the broker uses", "[broker]") {
    Tuning tuning = test::immediate_groups();
    tuning.broker.message_max_bytes = 5000;
    tuning.broker.retention_time = 60_s;
    ClusterBench bench{1, tuning};
    protocol::DescribeConfigsRequest request;
    request.resources.push_back({.type = protocol::resource_topic, .name = "orders"});
    request.resources.push_back({.type = protocol::resource_broker, .name = "1"});
    request.resources.push_back({.type = protocol::resource_topic, .name = "nothing"});
    request.resources.push_back({.type = protocol::resource_broker, .name = "2"});
    protocol::ConfigResource& one = request.resources.add();
    one.type = protocol::resource_topic;
    one.name = "orders";
    one.settings.emplace().push_back("retention.bytes");
    request.resources.push_back({.type = protocol::resource_broker, .name = ""});
    request.resources[1].settings.emplace();  // an empty list asks for all settings

    auto const answered =
        ask(bench, request, 1, protocol::decode<protocol::DescribeConfigsResponse>);

    const auto& resources = answered.response.resources;
    REQUIRE(resources.size() == 6);
    CHECK(resources[5].error == protocol::KafkaError::none);
    CHECK(value_of(resources[0], "max.message.bytes") == "5000");
    CHECK(value_of(resources[0], "retention.ms") == "60000");
    CHECK(value_of(resources[0], "retention.bytes") == "-1");
    CHECK(value_of(resources[1], "message.max.bytes") == "5000");
    CHECK(resources[2].error == KafkaError::unknown_topic_or_partition);
    CHECK(resources[3].error == KafkaError::invalid_request);
    REQUIRE(resources[4].settings.size() == 1);
    CHECK(resources[4].settings[0].value == "-1");
}

}  // namespace broker
