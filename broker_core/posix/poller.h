// Poller: tells which of many sockets are ready, at no cost for the idle ones (epoll).
#pragma once

#include <cstdint>
#include <span>
#include <sys/epoll.h>
#include <vector>

namespace broker::posix {

class Poller {
public:
    /// The events that a socket waits for.
    struct Interest {
        bool reads = false;
        bool writes = false;

        bool operator==(const Interest&) const = default;
    };

    Poller();
    Poller(const Poller&) = delete;
    Poller& operator=(const Poller&) = delete;
    ~Poller();

    /// Readable while any socket is ready. -1: the kernel refused to create it.
    [[nodiscard]] int descriptor() const { return descriptor_; }
    /// Replaces the socket's `current` interest, which starts empty. Closing the socket ends it.
    /// Returns false if the kernel has no memory for it.
    bool watch(int socket, std::uint64_t key, Interest& current, Interest wanted) const;
    /// The ready sockets, each with its key in data.u64; valid until the next call. Never blocks.
    std::span<const epoll_event> ready(std::size_t sockets_max);

private:
    int descriptor_;
    std::vector<epoll_event> events_;
};

}  // namespace broker::posix
