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
/// Segment and hard state, and at times the next segment, an index or a base.
inline constexpr std::uint64_t files_of_partition = 3;

class Descriptors {
public:
    /// Raises the soft limit of the process to its hard limit.
    explicit Descriptors(std::uint64_t brokers);

    [[nodiscard]] std::uint64_t limit() const { return limit_; }
    /// For these files, the ports and the other brokers.
    [[nodiscard]] std::uint64_t reserved(std::uint64_t files) const { return fixed_ + files; }
    /// Returns at least 24, even if the reserve exceeds the limit.
    [[nodiscard]] std::uint64_t for_connections(std::uint64_t files) const {
        constexpr std::uint64_t least = 24;
        return limit_ > reserved(files) + least ? limit_ - reserved(files) : least;
    }

private:
    std::uint64_t limit_ = 0;
    std::uint64_t fixed_ = 0;
};

}  // namespace broker::posix
