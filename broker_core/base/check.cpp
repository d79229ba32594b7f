// The handlers of failed CHECKs.
#include "broker_core/base/check.h"

#include <cstdio>
#include <cstdlib>
#include <utility>

namespace broker {
namespace {

// Global on purpose: a CHECK deep inside the core has no other path to its host.
CheckHandler process_handler = nullptr;
thread_local CheckHandler thread_handler = nullptr;

}  // namespace

CheckHandler set_check_handler(CheckHandler handler) {
    return std::exchange(process_handler, handler);
}

CheckHandler set_thread_check_handler(CheckHandler handler) {
    return std::exchange(thread_handler, handler);
}

void check_failed(const char* file, int line, const char* function, const char* condition,
                  bool takes_quorum) {
    check_failed(CheckFailure{file, line, function, condition, takes_quorum});
}

void check_failed(const CheckFailure& failure) {
    if (CheckHandler const handler = thread_handler != nullptr ? thread_handler : process_handler) {
        handler(failure);
    }
    std::fprintf(stderr, "%s:%d: CHECK failed in %s: %s\n", failure.file, failure.line,
                 failure.function, failure.condition);
    if (failure.takes_quorum) {
        std::fputs(
            "a replica contradicts its leader and cannot follow it: a broker has run on an older "
            "copy of its directory, or a disk has lied. This broker has dropped nothing; keep its "
            "directory, and give it a new disk\n",
            stderr);
    }
    std::abort();
}

}  // namespace broker
