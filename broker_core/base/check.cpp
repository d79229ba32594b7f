// The process-wide handler of failed CHECKs.
#include "broker_core/base/check.h"

#include <cstdio>
#include <cstdlib>

namespace broker {
namespace {

// Global on purpose: a CHECK deep inside the core has no other path to its host, and the core is
// single-threaded.
CheckHandler installed_handler = nullptr;

}  // namespace

CheckHandler set_check_handler(CheckHandler handler) {
    CheckHandler const former = installed_handler;
    installed_handler = handler;
    return former;
}

void check_failed(const char* file, int line, const char* function, const char* condition,
                  bool takes_quorum) {
    check_failed(CheckFailure{file, line, function, condition, takes_quorum});
}

void check_failed(const CheckFailure& failure) {
    if (installed_handler != nullptr) {
        installed_handler(failure);
    }
    std::fprintf(stderr, "%s:%d: CHECK failed in %s: %s\n", failure.file, failure.line,
                 failure.function, failure.condition);
    std::abort();
}

}  // namespace broker
