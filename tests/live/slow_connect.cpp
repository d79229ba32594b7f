// A library for LD_PRELOAD: each blocking connect() takes the round trip to a distant host.
#include <cerrno>
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

extern "C" int connect(int socket, const sockaddr* address, socklen_t length) {
    constexpr useconds_t round_trip_us = 300'000;
    if ((::fcntl(socket, F_GETFL) & O_NONBLOCK) == 0) {
        timeval timeout{};
        socklen_t size = sizeof timeout;
        ::getsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, &size);
        if (timeout.tv_sec == 0 && timeout.tv_usec > 0 && timeout.tv_usec < round_trip_us) {
            ::usleep(static_cast<useconds_t>(timeout.tv_usec));
            errno = EINPROGRESS;
            return -1;
        }
        ::usleep(round_trip_us);
    }
    return reinterpret_cast<decltype(&connect)>(::dlsym(RTLD_NEXT, "connect"))(socket, address,
                                                                               length);
}
