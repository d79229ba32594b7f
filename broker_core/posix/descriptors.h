// How the file descriptors of the process are divided between files and connections.
//
// A file that cannot be opened stops the broker, while a client that is turned away tries again.
// So the files come first.
#pragma once

#include <cstdint>

namespace broker::posix {

/// Connections of each broker that are accepted beyond the limit for clients: its current one, and
/// former ones whose end was not noticed yet.
inline constexpr std::uint64_t connections_of_broker = 3;

struct Descriptors {
    std::uint64_t limit = 0;
    std::uint64_t reserved = 0;  // for files, ports and other brokers

    /// Returns at least 32, even if the reserve exceeds the limit.
    [[nodiscard]] std::uint64_t for_connections() const {
        constexpr std::uint64_t least = 32;
        return limit > reserved + least ? limit - reserved : least;
    }
};

/// Raises the soft limit of the process to its hard limit.
Descriptors claim_descriptors(std::uint64_t partitions, std::uint64_t brokers);

}  // namespace broker::posix
