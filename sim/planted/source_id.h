// Identifies the sources and the compiler of this executable.
#pragma once

#include <string>

namespace brokersim {

/// source: hash over the sources of everything that runs inside a run; two runs of one source must
/// be equal, whatever the compiler. commit: empty without git. dirty: the sources differ from the
/// commit. diff: that difference, as `git apply` reads it; empty above a megabyte.
struct SourceId {
    std::string source;
    std::string commit;
    bool dirty = false;
    std::string diff;
    std::string build;
};
const SourceId& source_id();

}  // namespace brokersim
