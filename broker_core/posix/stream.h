// One non-blocking TCP connection with the bytes that it has to send.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <span>

namespace broker::posix {

/// Descriptor -1: none.
struct Stream {
    int descriptor = -1;
    Bytes out;
    std::size_t sent = 0;  // bytes of `out` already sent
    bool ended = false;    // no more data will arrive

    [[nodiscard]] bool has_output() const { return sent < out.size(); }
    [[nodiscard]] std::size_t unsent() const { return out.size() - sent; }
    /// Reads what has arrived, as far as it fits. Returns the number of bytes.
    std::size_t receive(std::span<std::byte> into);
    /// Returns false if the connection is broken.
    bool flush();
    void close();
};

}  // namespace broker::posix
