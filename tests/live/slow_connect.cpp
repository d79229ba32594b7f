// A library for LD_PRELOAD: each connect() but a broker's takes the round trip to a distant host.
#include <cerrno>
#include <cstring>
#include <dlfcn.h>
#include <sys/socket.h>
#include <unistd.h>

extern "C" int connect(int socket, const sockaddr* address, socklen_t length) {
    constexpr useconds_t round_trip_us = 300'000;
    if (std::strcmp(program_invocation_short_name, "brokerd") != 0) {
        ::usleep(round_trip_us);
    }
    return reinterpret_cast<decltype(&connect)>(::dlsym(RTLD_NEXT, "connect"))(socket, address,
                                                                               length);
}
