// Splits the bytes of a client into a request, with the functions and in the order of brokerd's
// sockets.
#pragma once

#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/long_request.h"

#include <algorithm>
#include <optional>

namespace brokersim {

/// Returns the payload of the first frame; none if it is incomplete; an error if the connection has
/// to be closed. Of a frame above room_bytes it returns what the broker keeps.
inline broker::Result<std::optional<broker::Bytes>> read_request(broker::ByteSpan stream,
                                                                 std::size_t room_bytes) {
    auto const copy = [](broker::ByteSpan bytes) {
        return broker::Bytes{bytes.begin(), bytes.end()};
    };
    if (auto request = broker::protocol::LongRequest::begin(stream, room_bytes)) {
        // The pieces grow, so that their ends fall into every kind of field.
        for (std::size_t piece = 1 + room_bytes % 16; !stream.empty() && !request->complete();
             ++piece) {
            stream = stream.subspan(request->take(stream.first(std::min(piece, stream.size()))));
        }
        return request->complete() ? std::optional{copy(request->payload())} : std::nullopt;
    }
    return broker::protocol::next_frame(stream, room_bytes).transform([&](const auto& frame) {
        return frame ? std::optional{copy(*frame)} : std::nullopt;
    });
}

}  // namespace brokersim
