// Defaults, and what follows from the flags of an operator.
#include "broker_core/posix/machine_tuning.h"

#include "broker_core/posix/daemon.h"
#include "broker_core/server/server.h"

#include <algorithm>

namespace broker::posix {
namespace {

constexpr std::uint64_t mib = 1ULL << 20U;
constexpr std::uint64_t process_bytes = 12 * mib;  // without partitions and requests
constexpr std::uint64_t request_bytes_max =
    16 * mib;  // one of them may exceed the connections' part
constexpr std::uint64_t buffer_least = 64ULL << 10U;  // newest records of one partition

/// After a crash, a start reads the last file of each partition: together at most 512 MiB, as long
/// as a file has 4 MiB. Smaller ones would cost writers time.
std::uint64_t fitted_segment(const DaemonConfig& config) {
    std::uint64_t const share = 512 / partitions_formed(config) * mib;
    std::uint64_t const message = config.tuning.broker.message_max_bytes;
    return std::max(std::clamp(share, 4 * mib, 64 * mib), (message / mib + 1) * mib);
}

/// Memory budget for in-flight requests. Each is in memory twice: in the group that is
/// written, and in the disk's operation.
std::uint64_t for_requests(std::uint64_t memory) {
    return std::min(64 * mib, memory / 4);
}

std::uint64_t for_partitions_least(const DaemonConfig& config) {
    return partitions_formed(config) * (config.tuning.broker.replica_bytes + buffer_least);
}

std::uint64_t memory_of(const DaemonConfig& config) {
    return std::max(config.memory_bytes, memory_needed(config));
}

}  // namespace

std::uint64_t partitions_formed(const DaemonConfig& config) {
    Topics const topics{config.topics, static_cast<std::uint32_t>(config.brokers.size())};
    return server::partitions_formed(topics, BrokerId{config.id});
}

Tuning machine_tuning() {
    Tuning tuning;
    tuning.wal.segment_bytes = 64 * mib;
    tuning.raft.election_timeout = 1'000_ms;
    tuning.raft.election_jitter = 1'000_ms;
    tuning.raft.heartbeat = 200_ms;
    tuning.raft.transfer_timeout = 1'000_ms;
    // Files are deleted only behind a snapshot, and an entry may have a megabyte.
    tuning.raft.snapshot_threshold = 100;
    tuning.raft.trailing = 10;
    return tuning;
}

std::uint64_t memory_needed(const DaemonConfig& config) {
    std::uint64_t const held = process_bytes + for_partitions_least(config);
    std::uint64_t const least = held + held / 3 + 1;  // a quarter may go to requests
    return (least / mib + 1) * mib;
}

NetworkMemory network_memory(const DaemonConfig& config) {
    return {.connections_bytes = memory_of(config) / 4 - 2 * mib,
            .datagram_bytes = config.tuning.broker.message_max_bytes + mib};
}

Tuning fitted_tuning(const DaemonConfig& config) {
    Tuning tuning = config.tuning;
    tuning.wal.segment_bytes = config.segment_bytes.value_or(fitted_segment(config));
    std::uint64_t const memory = memory_of(config);
    tuning.broker.admission_bytes = for_requests(memory) / 2;
    std::uint64_t const others = process_bytes + for_requests(memory) +
                                 network_memory(config).connections_bytes + request_bytes_max;
    tuning.broker.shared_memory_bytes =
        std::max(memory - std::min(memory, others), for_partitions_least(config));
    tuning.broker.hot_buffer_bytes = tuning.broker.shared_memory_bytes;  // only its share limits it
    bool const by_time =
        tuning.broker.retention_time != Duration{} ||
        std::any_of(config.topics.begin(), config.topics.end(), [](const TopicConfig& topic) {
            return topic.retention_time != Duration{} &&
                   topic.retention_time != TopicConfig::unlimited_time;
        });
    bool const by_size =
        tuning.broker.retention_bytes != 0 ||
        std::any_of(config.topics.begin(), config.topics.end(),
                    [](const TopicConfig& topic) { return topic.retention_bytes != 0; });
    if (by_size && !by_time) {
        tuning.raft.snapshot_threshold = 10;  // the log start moves by a file's worth at a time
    }
    return tuning;
}

}  // namespace broker::posix
