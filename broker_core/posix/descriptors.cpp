// RLIMIT_NOFILE, and what a partition has open.
#include "broker_core/posix/descriptors.h"

#include <sys/resource.h>

namespace broker::posix {

Descriptors claim_descriptors(std::uint64_t partitions, std::uint64_t brokers) {
    // Segment and hard state, and at times the next segment, an index or a base.
    constexpr std::uint64_t of_partition = 3;
    constexpr std::uint64_t of_broker = connections_of_broker + 1;  // and the link to it
    constexpr std::uint64_t of_process = 32;
    rlimit files{RLIM_INFINITY, RLIM_INFINITY};
    ::getrlimit(RLIMIT_NOFILE, &files);
    rlimit const raised{files.rlim_max, files.rlim_max};
    bool const is_raised = ::setrlimit(RLIMIT_NOFILE, &raised) == 0;
    return {is_raised ? raised.rlim_cur : files.rlim_cur,
            of_process + brokers * of_broker + partitions * of_partition};
}

}  // namespace broker::posix
