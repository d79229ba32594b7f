// ApiVersions (key 18, versions 0 to 3): the first request of a client, to learn what is supported.
//
// Source: Kafka protocol guide, "ApiVersions API"; KIP-35 (v0), KIP-482 and KIP-511 (v3: flexible,
// client software, and the response to unsupported versions).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <string_view>

namespace broker::protocol {

struct ApiVersionsRequest {
    static constexpr ApiKey api = ApiKey::api_versions;

    std::string_view client_software_name{};     // from v3
    std::string_view client_software_version{};  // from v3

    friend bool operator==(const ApiVersionsRequest&, const ApiVersionsRequest&) = default;
};

struct ApiVersionRange {
    std::int16_t api_key = 0;
    std::int16_t version_min = 0;
    std::int16_t version_max = 0;

    friend bool operator==(const ApiVersionRange&, const ApiVersionRange&) = default;
};

struct ApiVersionsResponse {
    static constexpr ApiKey api = ApiKey::api_versions;

    KafkaError error = KafkaError::none;
    List<ApiVersionRange> api_keys{};
    std::int32_t throttle_time_ms = 0;  // from v1

    friend bool operator==(const ApiVersionsResponse&, const ApiVersionsResponse&) = default;
};

/// The response to a supported version: the whole of api_table.h.
[[nodiscard]] ApiVersionsResponse offered_api_versions();
/// The response to an unsupported version: error 35 and the version range of ApiVersions itself, so
/// that the client can retry. Encode it as version 0, which every client can read (KIP-511).
[[nodiscard]] ApiVersionsResponse unsupported_api_versions();

}  // namespace broker::protocol
