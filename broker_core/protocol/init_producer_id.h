// InitProducerId (key 22, versions 0 and 1): the identity of an idempotent producer.
//
// Source: Kafka protocol guide, "InitProducerId API"; KIP-98.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

struct InitProducerIdRequest {
    static constexpr ApiKey api = ApiKey::init_producer_id;

    std::optional<std::string_view> transactional_id{};  // must be null, else error 42
    std::int32_t transaction_timeout_ms = 0;

    friend bool operator==(const InitProducerIdRequest&, const InitProducerIdRequest&) = default;
};

struct InitProducerIdResponse {
    static constexpr ApiKey api = ApiKey::init_producer_id;

    std::int32_t throttle_time_ms = 0;
    KafkaError error = KafkaError::none;
    ProducerId producer_id{-1};
    ProducerEpoch producer_epoch{-1};

    friend bool operator==(const InitProducerIdResponse&, const InitProducerIdResponse&) = default;
};

}  // namespace broker::protocol
