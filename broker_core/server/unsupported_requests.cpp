// Compares the header of a request with the table of offered APIs.
#include "broker_core/server/unsupported_requests.h"

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/group_admin.h"

#include <fmt/core.h>

#include <algorithm>

namespace broker::server {
namespace {

/// The client chooses its id, which must not break the line.
std::string printable_client_id(const protocol::RequestHeader& header) {
    constexpr std::size_t characters_max = 64;
    std::string id{header.client_id.value_or("").substr(0, characters_max)};
    std::ranges::replace_if(id, [](char c) { return c < ' ' || c > '~'; }, '?');
    return id;
}

/// A transactional producer begins by looking for its coordinator.
bool asks_for_transactions(const protocol::RequestFrame& frame) {
    if (frame.header.api_key != static_cast<std::int16_t>(protocol::ApiKey::find_coordinator)) {
        return false;
    }
    auto const find =
        protocol::decode<protocol::FindCoordinatorRequest>(frame.body, frame.header.api_version);
    return find && find->key_type == protocol::coordinator_of_transactions;
}

}  // namespace

std::optional<std::string> UnsupportedRequests::report(ByteSpan request) {
    Result<protocol::RequestFrame> const frame = protocol::decode_request_frame(request);
    if (!frame) {
        return std::nullopt;
    }
    const protocol::RequestHeader& header = frame->header;
    const protocol::OfferedApi* const api = protocol::find_api(header.api_key);
    // Every version of ApiVersions gets a response (KIP-511).
    bool const is_answered = api != nullptr && (api->key == protocol::ApiKey::api_versions ||
                                                protocol::offers(api->key, header.api_version));
    if ((is_answered && !asks_for_transactions(*frame)) || reported_.size() == reports_max ||
        !reported_.emplace(header.api_key, header.api_version).second) {
        return std::nullopt;
    }
    if (is_answered) {
        return fmt::format("refuses client \"{}\": transactions are not supported",
                           printable_client_id(header));
    }
    std::string const why =
        api == nullptr ? fmt::format("API key {} is not supported", header.api_key)
                       : fmt::format("{} version {} is not supported, only {} to {}", api->name,
                                     header.api_version, api->version_min, api->version_max);
    return fmt::format("disconnects client \"{}\": {}", printable_client_id(header), why);
}

}  // namespace broker::server
