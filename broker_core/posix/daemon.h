// A broker process: its settings, and the function that runs it.
#pragma once

#include "broker_core/posix/machine_tuning.h"
#include "broker_core/server/config.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace broker::posix {

/// Where a broker accepts connections.
struct ListenAddresses {
    std::optional<Address> listen;   // missing: its address in the list of brokers
    std::optional<Address> brokers;  // of other brokers only; missing: the same port
};

struct DaemonConfig {
    std::string cluster;
    std::uint32_t id = 1;             // of this broker
    std::vector<Address> brokers;     // where brokers reach each other, by id - 1
    std::vector<Address> advertised;  // where clients reach them; empty: at the same addresses
    ListenAddresses listening;
    std::vector<TopicConfig> topics;
    std::string directory;  // created if it does not exist
    server::NewDisk new_disk = server::NewDisk::refuse;
    server::RepairFlags repairs;
    Tuning tuning;
    /// The size of a log file; nothing: fitted to the number of partitions.
    std::optional<std::uint64_t> segment_bytes;
    /// For the newest records and for in-flight requests, of all partitions together. More helps
    /// only readers that are far behind, and costs writers time: fresh memory is slow.
    std::uint64_t memory_bytes = 128ULL << 20U;
    std::string watch_file;  // see watch_file.h; empty: none
};

/// Serves until SIGTERM, SIGINT or SIGHUP, then stops gracefully; a second SIGTERM or SIGINT ends
/// the process at once.
/// Logs to stderr. Returns the exit code of the process: 0 after a clean stop, 75 if the
/// environment prevented the start, 1 otherwise.
int serve(const DaemonConfig& config);

}  // namespace broker::posix
