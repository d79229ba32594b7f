// BrokerSocket: a raw connection to a local brokerd, for a request that librdkafka does not offer.
#pragma once

#include "broker_core/posix/stream.h"
#include "broker_core/protocol/frame.h"

#include <optional>
#include <span>
#include <string>

namespace brokersim {

/// A broker's id and address, from the cluster's metadata.
struct BrokerAddress {
    std::int32_t id = 0;
    std::string host;
    int port = 0;

    /// HOST:PORT, as librdkafka reads it.
    [[nodiscard]] std::string text() const;
};

/// The texts of all, separated by commas.
std::string addresses_of(std::span<const BrokerAddress> brokers);
/// The index of the broker with this id.
std::optional<std::uint32_t> host_of(std::span<const BrokerAddress> brokers, std::int32_t id);

/// The constructor and ask() may block until the timeout.
class BrokerSocket {
public:
    BrokerSocket(const BrokerAddress& broker, std::chrono::milliseconds timeout);

    /// Whether the header of a response ends with an empty list of tagged fields.
    enum class Header : std::uint8_t { plain, with_tags };
    /// Returns an error if no valid response comes in time. The response is valid until the next
    /// call, and as long as this object.
    template <class Response, class Request>
    auto ask(const Request& request, std::int16_t version, Header header = Header::plain) {
        broker::Bytes bytes;
        broker::protocol::append_request(
            bytes, {.api_version = version, .client_id = "brokersim-admin"}, request);
        response_ = exchange(bytes);
        auto const frame = broker::protocol::decode_response_frame(response_);
        broker::ByteSpan const body = frame ? frame->body : broker::ByteSpan{};
        return broker::protocol::decode<Response>(
            body.subspan(header == Header::with_tags && !body.empty() ? 1 : 0), version);
    }

private:
    /// Sends a request frame. Returns the response without its length; empty if none came in time.
    [[nodiscard]] broker::Bytes exchange(broker::ByteSpan request) const;

    std::chrono::milliseconds timeout_;
    mutable broker::posix::tcp::iostream stream_;
    broker::Bytes response_;
};

}  // namespace brokersim
