// The start of a broker process: directory, reserve, repairs, logs.
#include "broker_core/server/data_directory.h"
#include "broker_core/server/server.h"

#include <algorithm>

namespace broker::server {

namespace {

/// For each partition its hard state, a small segment and a base; and for a few busy ones their
/// newest batches, which a start copies, and their uncommitted entries with the headers of their
/// frames.
ReserveSize reserve_size(const Tuning& tuning, std::uint64_t partitions) {
    constexpr std::uint64_t of_partition = 72 << 10;
    constexpr std::uint64_t busy_max = 16;
    constexpr std::uint64_t blocked_max = 3;  // each one that deletes records frees space for more
    return {
        .bytes = partitions * of_partition + std::uint64_t{2} * tuning.broker.message_max_bytes,
        .writes = std::min(partitions, busy_max),
        .entry_bytes = std::min(partitions, blocked_max) * 2 * tuning.raft.max_uncommitted_bytes};
}

}  // namespace

std::uint64_t partitions_formed(const Topics& topics, BrokerId broker) {
    auto const formed = std::ranges::count_if(topics.partitions(), [=](const PartitionInfo& info) {
        return std::ranges::binary_search(info.replicas, broker);
    });
    return std::max<std::uint64_t>(static_cast<std::uint64_t>(formed), 1);
}

std::expected<std::unique_ptr<Server>, Refusal> start_server(const ServerConfig& config,
                                                             const Machine& machine) {
    BlockingDisk files{machine.disk, machine.queue};
    machine.disk.keep_reserve({});  // what an earlier start has left, for a changed manifest
    Result<Manifest> manifest = open_directory(config, files, machine.log);
    if (!manifest) {
        return std::unexpected{
            Refusal{manifest.error(), manifest.error().code == ErrorCode::corrupt}};
    }
    std::uint64_t const partitions = std::max<std::uint64_t>(
        partitions_formed(*config.topics, config.id), manifest->held.size());
    machine.disk.keep_reserve(reserve_size(config.tuning, partitions));

    Result<std::vector<AcceptedLoss>> losses = repair_logs(config, *manifest, files, machine.log);
    if (!losses) {
        machine.log.say("did not start: {}: {}", losses.error().where, config.directory);
        return std::unexpected{Refusal{losses.error(), false}};
    }
    auto server =
        std::make_unique<Server>(config, machine, std::move(*manifest), std::move(*losses));
    if (Result<void> const booted = server->boot(); !booted) {
        return std::unexpected{Refusal{booted.error(), true, server->node().probes()}};
    }
    return server;
}

}  // namespace broker::server
