// ClientVersions: the version in which a simulated client sends each request.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/protocol/api_table.h"
#include "broker_core/protocol/produce.h"

#include <algorithm>
#include <cstdint>

namespace brokersim {

/// The defaults are those of librdkafka 2.0.
struct ClientVersions {
    static constexpr std::int16_t unused = -1;  // no client of the run sends this request

    std::int16_t api_versions = 3;
    std::int16_t metadata = 4;
    std::int16_t init_producer_id = 1;
    std::int16_t list_offsets = 2;
    std::int16_t produce = 7;
    std::int16_t fetch = 11;
    /// Selects the version of each request of consumer groups; 0: the newest that is offered.
    std::uint64_t groups_seed = 0;

    [[nodiscard]] std::int16_t of_groups(broker::protocol::ApiKey key) const {
        const auto& api = *broker::protocol::find_api(static_cast<std::int16_t>(key));
        if (groups_seed == 0) {
            return api.version_max;
        }
        broker::Random random{groups_seed, "group.version", static_cast<std::uint64_t>(key)};
        return static_cast<std::int16_t>(random.between(api.version_min, api.version_max));
    }
};

/// Draws each version from all that the broker serves.
inline ClientVersions draw_versions(broker::Random random) {
    using broker::protocol::ApiKey;
    auto const draw = [&random](ApiKey key, std::int16_t least = 0) {
        const auto& api = *broker::protocol::find_api(static_cast<std::int16_t>(key));
        return static_cast<std::int16_t>(
            random.between(std::max(least, api.version_min), api.version_max));
    };
    return {draw(ApiKey::api_versions),
            draw(ApiKey::metadata),
            draw(ApiKey::init_producer_id),
            draw(ApiKey::list_offsets),
            draw(ApiKey::produce, broker::protocol::produce_version_of_batches),
            draw(ApiKey::fetch),
            random.next()};
}

}  // namespace brokersim
