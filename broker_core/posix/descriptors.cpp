// RLIMIT_NOFILE, and what the process has open besides the files of partitions.
#include "broker_core/posix/descriptors.h"

#include <sys/resource.h>

namespace broker::posix {

Descriptors::Descriptors(std::uint64_t brokers) {
    constexpr std::uint64_t of_broker = connections_of_broker + 1;  // and the link to it
    constexpr std::uint64_t of_process = 32;
    fixed_ = of_process + brokers * of_broker;
    rlimit files{RLIM_INFINITY, RLIM_INFINITY};
    ::getrlimit(RLIMIT_NOFILE, &files);
    rlimit const raised{files.rlim_max, files.rlim_max};
    limit_ = ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : files.rlim_cur;
}

}  // namespace broker::posix
