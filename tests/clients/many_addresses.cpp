// A library for LD_PRELOAD: the name "many.test" has three addresses, and brokers listen on the
// last one. No name server is asked.
#include <cstring>
#include <initializer_list>
#include <netdb.h>

extern "C" int getaddrinfo_a(int /*mode*/, gaicb* list[], int count, sigevent* /*event*/) {
    for (int i = 0; i < count; ++i) {
        gaicb& request = *list[i];
        request.__return = std::strcmp(request.ar_name, "many.test") == 0 ? 0 : EAI_NONAME;
        addrinfo** last = &request.ar_result;
        for (const char* const address : {"::1", "127.0.0.2", "127.0.0.1"}) {
            if (request.__return == 0 &&
                ::getaddrinfo(address, request.ar_service, request.ar_request, last) == 0) {
                last = &(*last)->ai_next;
            }
        }
    }
    return 0;
}
