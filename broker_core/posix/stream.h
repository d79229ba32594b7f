// One non-blocking TCP connection with its buffers.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>

namespace broker::posix {

/// Descriptor -1: none.
struct Stream {
    int descriptor = -1;
    Bytes in;
    std::size_t taken = 0;  // bytes of `in` already returned
    Bytes out;
    std::size_t sent = 0;  // bytes of `out` already sent
    bool ended = false;    // no more data will arrive

    [[nodiscard]] bool has_output() const { return sent < out.size(); }
    [[nodiscard]] ByteSpan unread() const { return ByteSpan{in}.subspan(taken); }
    void take(std::size_t bytes);
    void receive();
    /// Returns false if the connection is broken.
    bool flush();
    /// Frees the buffers that are empty.
    void trim();
    void close();
};

}  // namespace broker::posix
