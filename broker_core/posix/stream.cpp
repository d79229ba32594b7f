// recv and send, and the meaning of their errors.
#include "broker_core/posix/stream.h"

#include <cerrno>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

namespace broker::posix {
namespace {

constexpr std::size_t chunk_bytes = 64 * 1024;

}  // namespace

void SpareBuffers::take_from(Bytes& buffer) {
    constexpr std::size_t bytes_max = std::size_t{4} << 20U;
    Bytes taken = std::exchange(buffer, {});
    if (taken.capacity() > 0 && bytes_ + taken.capacity() <= bytes_max) {
        bytes_ += taken.capacity();
        buffers_.push_back(std::move(taken));
    }
}

void SpareBuffers::give_to(Bytes& buffer) {
    if (buffer.capacity() == 0 && !buffers_.empty()) {
        buffer = std::move(buffers_.back());
        buffers_.pop_back();
        bytes_ -= buffer.capacity();
    }
}

void Stream::take(std::size_t bytes) {
    taken += bytes;
    if (taken == in.size()) {
        in.clear();
        taken = 0;
    } else if (taken >= chunk_bytes && taken >= unread().size()) {  // keeps the copying linear
        in.erase(in.begin(), in.begin() + static_cast<std::ptrdiff_t>(taken));
        taken = 0;
    }
}

bool Stream::receive() {
    std::size_t const before = in.size();
    in.resize(before + chunk_bytes);
    ssize_t const got = ::recv(descriptor, in.data() + before, chunk_bytes, 0);
    in.resize(before + static_cast<std::size_t>(got > 0 ? got : 0));
    bool const later = got < 0 && (errno == EAGAIN || errno == EINTR);
    ended = ended || (got <= 0 && !later);
    return in.size() == before + chunk_bytes;
}

bool Stream::flush() {
    while (has_output()) {
        ssize_t const wrote =
            ::send(descriptor, out.data() + sent, out.size() - sent, MSG_NOSIGNAL);
        if (wrote < 0) {
            bool const later = errno == EAGAIN || errno == EINTR || errno == ENOTCONN;
            if (sent >= unsent()) {  // the buffer of a slow reader may never become empty
                out.erase(out.begin(), out.begin() + static_cast<std::ptrdiff_t>(sent));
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

void Stream::trim(SpareBuffers& spares) {
    if (in.empty()) {
        spares.take_from(in);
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
