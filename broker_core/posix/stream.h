// One non-blocking TCP connection with its buffers.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <vector>

namespace broker::posix {

/// Input buffers that no connection needs at present. They spare busy connections an allocation for
/// each request, and idle ones keep no memory.
class SpareBuffers {
public:
    /// Takes the memory of an empty buffer, or frees it if there is enough.
    void take_from(Bytes& buffer);
    /// Gives memory to a buffer that has none, if there is any.
    void give_to(Bytes& buffer);

private:
    std::vector<Bytes> buffers_;
    std::size_t bytes_ = 0;  // their capacity
};

/// Descriptor -1: none.
struct Stream {
    int descriptor = -1;
    Bytes in;
    std::size_t taken = 0;  // bytes of `in` already returned
    Bytes out;
    std::size_t sent = 0;  // bytes of `out` already sent
    bool ended = false;    // no more data will arrive

    [[nodiscard]] bool has_output() const { return sent < out.size(); }
    [[nodiscard]] std::size_t unsent() const { return out.size() - sent; }
    [[nodiscard]] ByteSpan unread() const { return ByteSpan{in}.subspan(taken); }
    void take(std::size_t bytes);
    /// Reads one chunk. Returns whether more bytes may be waiting.
    bool receive();
    /// Returns false if the connection is broken.
    bool flush();
    /// Gives up the buffers that are empty.
    void trim(SpareBuffers& spares);
    void close();
};

}  // namespace broker::posix
