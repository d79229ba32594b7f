// recv and send, and the meaning of their errors.
#include "broker_core/posix/stream.h"

#include <cerrno>
#include <sys/socket.h>
#include <unistd.h>

namespace broker::posix {

std::size_t Stream::receive(std::span<std::byte> into) {
    ssize_t const got = ::recv(descriptor, into.data(), into.size(), 0);
    bool const later = got < 0 && (errno == EAGAIN || errno == EINTR);
    ended = ended || (got <= 0 && !later);
    return got > 0 ? static_cast<std::size_t>(got) : 0;
}

bool Stream::flush() {
    while (has_output()) {
        ssize_t const wrote =
            ::send(descriptor, out.data() + sent, out.size() - sent, MSG_NOSIGNAL);
        if (wrote < 0) {
            bool const later = errno == EAGAIN || errno == EINTR || errno == ENOTCONN;
            // The buffer of a slow reader may never become empty.
            if (sent > 0 && unsent() <= out.capacity() / 2) {
                out = Bytes(out.begin() + static_cast<std::ptrdiff_t>(sent), out.end());
                sent = 0;
            }
            return later;
        }
        sent += static_cast<std::size_t>(wrote);
    }
    out.clear();
    sent = 0;
    return true;
}

void Stream::close() {
    if (descriptor >= 0) {
        // With unread bytes the kernel would reset the connection, and drop the last responses.
        constexpr std::size_t dropped_bytes = 64 << 10;
        ::recv(descriptor, nullptr, dropped_bytes, MSG_TRUNC);
        ::close(descriptor);
    }
    *this = Stream{};
}

}  // namespace broker::posix
