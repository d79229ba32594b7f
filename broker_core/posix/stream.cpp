// recv and send, and the meaning of their errors.
#include "broker_core/posix/stream.h"

#include <cerrno>
#include <sys/socket.h>
#include <unistd.h>

namespace broker::posix {
namespace {

constexpr std::size_t chunk_bytes = 64 * 1024;

}  // namespace

void Stream::take(std::size_t bytes) {
    taken += bytes;
    if (taken == in.size()) {
        in.clear();
        taken = 0;
    } else if (taken >= chunk_bytes) {
        in.erase(in.begin(), in.begin() + static_cast<std::ptrdiff_t>(taken));
        taken = 0;
    }
}

void Stream::receive() {
    std::size_t const before = in.size();
    in.resize(before + chunk_bytes);
    ssize_t const got = ::recv(descriptor, in.data() + before, chunk_bytes, 0);
    in.resize(before + static_cast<std::size_t>(got > 0 ? got : 0));
    bool const later = got < 0 && (errno == EAGAIN || errno == EINTR);
    ended = ended || (got <= 0 && !later);
}

bool Stream::flush() {
    while (has_output()) {
        ssize_t const wrote =
            ::send(descriptor, out.data() + sent, out.size() - sent, MSG_NOSIGNAL);
        if (wrote < 0) {
            return errno == EAGAIN || errno == EINTR || errno == ENOTCONN;
        }
        sent += static_cast<std::size_t>(wrote);
    }
    out.clear();
    sent = 0;
    return true;
}

void Stream::trim() {
    if (in.empty()) {
        in = Bytes{};
    }
    if (out.empty()) {
        out = Bytes{};
    }
}

void Stream::close() {
    if (descriptor >= 0) {
        ::close(descriptor);
    }
    *this = Stream{};
}

}  // namespace broker::posix
