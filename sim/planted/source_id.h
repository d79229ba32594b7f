// Identifies the sources and the compiler of this executable.
#pragma once

#include <string>

namespace brokersim {

struct SourceId {
    /// Hash of the product's sources. Equal hashes promise equal runs, whatever the compiler.
    std::string source;
    std::string commit;  // empty without git
    bool dirty = false;  // the sources differ from the commit
    std::string diff;    // that difference, for `git apply`; empty if it exceeds a megabyte
    std::string build;   // name and version of the compiler
};
const SourceId& source_id();
/// For a program with a user's system, whose sources and commit the build does not know.
void set_source(std::string hash);

}  // namespace brokersim
