// brokerd: the simulated broker as a real process for real clients.
#include "broker_core/posix/command_line.h"

#include <csignal>
#include <cstdio>
#include <exception>
#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace {

/// Buffers of a megabyte come and go with each batch. By default glibc returns their memory to the
/// kernel and asks for it again, and then new pages cost a third of the broker's processor time.
void keep_freed_memory() {
#ifdef __GLIBC__
    constexpr int mib = 1 << 20;
    ::mallopt(M_MMAP_THRESHOLD, 32 * mib);  // the most that glibc accepts
    ::mallopt(M_TRIM_THRESHOLD, 32 * mib);
    ::mallopt(M_TOP_PAD, 4 * mib);
#endif
}

}  // namespace

int main(int argc, char** argv) {
    keep_freed_memory();
    (void)std::signal(SIGXFSZ, SIG_IGN);  // a limit on the size of files then gives an I/O error
    (void)std::signal(SIGPIPE, SIG_IGN);  // the reader of its log may end
    try {
        int exit_code = 0;
        auto const config = broker::posix::parse_command_line(argc, argv, exit_code);
        return config ? broker::posix::serve(*config) : exit_code;
    } catch (const std::exception& error) {
        constexpr int exit_internal = 70;
        std::fprintf(stderr, "brokerd: %s\n", error.what());
        return exit_internal;
    }
}
