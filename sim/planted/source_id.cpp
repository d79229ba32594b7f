// Reads the identity that the build generated.
#include "sim/planted/source_id.h"

#if defined(__clang__)
#pragma clang diagnostic ignored "-Woverlength-strings"
#endif
#include "source_id.inc"

namespace brokersim {

namespace {

SourceId& identity() {
    static SourceId id{BROKERSIM_SOURCE, BROKERSIM_COMMIT, BROKERSIM_DIRTY, source_diff,
#if defined(__clang__)
                       std::string{"clang "} + __clang_version__};
#else
                       std::string{"g++ "} + __VERSION__};
#endif
    return id;
}

}  // namespace

const SourceId& source_id() {
    return identity();
}

void set_source(std::string hash) {
    identity() = {.source = std::move(hash), .build = identity().build};
}

}  // namespace brokersim
