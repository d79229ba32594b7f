// A library for LD_PRELOAD: the name "many.test" has three addresses, and brokers listen on the
// last one. No name server is asked.
#include <cstring>
#include <dlfcn.h>
#include <initializer_list>
#include <netdb.h>

extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* hints,
                           addrinfo** found) {
    auto* const real = reinterpret_cast<decltype(&getaddrinfo)>(::dlsym(RTLD_NEXT, "getaddrinfo"));
    if (name == nullptr || std::strcmp(name, "many.test") != 0) {
        return real(name, service, hints, found);
    }
    for (const char* const address : {"::1", "127.0.0.2", "127.0.0.1"}) {
        if (real(address, service, hints, found) == 0) {
            found = &(*found)->ai_next;
        }
    }
    return 0;
}
