// Level-triggered epoll.
#include "broker_core/posix/poller.h"

#include <algorithm>
#include <unistd.h>

namespace broker::posix {

Poller::Poller() : descriptor_{::epoll_create1(EPOLL_CLOEXEC)} {}

Poller::~Poller() {
    if (descriptor_ >= 0) {
        ::close(descriptor_);
    }
}

bool Poller::watch(int socket, std::uint64_t key, Interest& current, Interest wanted) const {
    if (wanted == current) {
        return true;
    }
    // epoll reports a broken connection even without any interest, so such a socket is removed.
    int const operation = wanted == Interest{}    ? EPOLL_CTL_DEL
                          : current == Interest{} ? EPOLL_CTL_ADD
                                                  : EPOLL_CTL_MOD;
    epoll_event event{(wanted.reads ? EPOLLIN : 0U) | (wanted.writes ? EPOLLOUT : 0U),
                      {.u64 = key}};
    if (::epoll_ctl(descriptor_, operation, socket, &event) != 0) {
        return false;
    }
    current = wanted;
    return true;
}

std::span<const epoll_event> Poller::ready(std::size_t sockets_max) {
    events_.resize(sockets_max);
    int const count = ::epoll_wait(descriptor_, events_.data(), static_cast<int>(sockets_max), 0);
    return std::span{events_}.first(static_cast<std::size_t>(std::max(count, 0)));
}

}  // namespace broker::posix
