// DescribeConfigs (key 32, versions 0 to 2): the settings of topics and brokers.
//
// Source: Kafka protocol guide, "DescribeConfigs API"; KIP-133 (v0), KIP-226 (v1: source,
// synonyms).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

/// Values of resource_type. Others exist, which this broker does not have.
inline constexpr std::int8_t resource_topic = 2;
inline constexpr std::int8_t resource_broker = 4;

/// Values of config_source.
inline constexpr std::int8_t source_topic = 1;
inline constexpr std::int8_t source_broker = 4;  // static: set when the broker was started
inline constexpr std::int8_t source_default = 5;

struct ConfigResource {
    std::int8_t type = 0;
    std::string_view name{};                           // of the topic, or the id of the broker
    std::optional<List<std::string_view>> settings{};  // null: all

    friend bool operator==(const ConfigResource&, const ConfigResource&) = default;
};

struct DescribeConfigsRequest {
    static constexpr ApiKey api = ApiKey::describe_configs;

    List<ConfigResource> resources{};
    bool include_synonyms = false;  // from v1; ignored, as there are none

    friend bool operator==(const DescribeConfigsRequest&, const DescribeConfigsRequest&) = default;
};

struct ConfigSynonym {
    std::string_view name{};
    std::optional<std::string_view> value{};
    std::int8_t source = 0;

    friend bool operator==(const ConfigSynonym&, const ConfigSynonym&) = default;
};

struct DescribedSetting {
    std::string_view name{};
    std::optional<std::string_view> value{};
    bool read_only = true;
    bool is_default = false;  // v0 only
    std::int8_t source = -1;  // from v1
    bool is_sensitive = false;
    List<ConfigSynonym> synonyms{};  // from v1

    friend bool operator==(const DescribedSetting&, const DescribedSetting&) = default;
};

struct DescribedResource {
    KafkaError error = KafkaError::none;
    std::optional<std::string_view> error_message{};
    std::int8_t type = 0;
    std::string_view name{};
    List<DescribedSetting> settings{};

    friend bool operator==(const DescribedResource&, const DescribedResource&) = default;
};

struct DescribeConfigsResponse {
    static constexpr ApiKey api = ApiKey::describe_configs;

    std::int32_t throttle_time_ms = 0;
    List<DescribedResource> resources{};

    friend bool operator==(const DescribeConfigsResponse&,
                           const DescribeConfigsResponse&) = default;
};

}  // namespace broker::protocol
