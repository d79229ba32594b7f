// Adds up the time that settling may take.
#include "sim/world/settle_budget.h"

#include "sim/clients/client.h"

#include <algorithm>

namespace brokersim {
namespace {

/// The amount of data that recovery and replication may have to move, over all hosts.
struct Volume {
    std::uint64_t image_bytes = 0;  // bytes on the fullest disk
    std::uint32_t files = 0;        // the most files on any disk
    std::uint64_t longest_log = 0;  // entries
    std::uint64_t largest_snapshot = 0;
    std::uint64_t unread_requests = 0;
    std::uint64_t future_segments = 0;  // segments that one log may still create for pending data
};

Volume volume_of(const Setting& setting, const DiskTruth& truth, const Hosts& hosts) {
    // Each segment holds at least one entry, and two adjacent ones hold more than segment_bytes. So
    // a frame accounts for at most half a segment.
    std::uint64_t const half = setting.config.tuning.wal.segment_bytes / 2;
    auto const space_for = [half](std::uint64_t payload) {
        return std::min(payload + broker::wal::frame_header_bytes, half);
    };
    Volume volume;
    std::uint64_t future_bytes = 0;
    for (const Host& host : hosts) {
        volume.image_bytes = std::max(volume.image_bytes, image_bytes(host.disk->files()));
        volume.files =
            std::max(volume.files, static_cast<std::uint32_t>(host.disk->files().names().size()));
        for (const broker::PartitionInfo& info : setting.topics.partitions()) {
            LogIndex const stored = truth.stored_log(host.number, info.id).last_index();
            volume.longest_log = std::max(volume.longest_log, stored.value());
            const broker::Replica* const replica = host.serving(info.id);
            if (replica == nullptr) {
                continue;
            }
            const broker::raft::Log& log = replica->raft().log();
            volume.longest_log = std::max(volume.longest_log, log.last_index().value());
            volume.largest_snapshot =
                std::max<std::uint64_t>(volume.largest_snapshot, log.snapshot().state.size());
            std::uint64_t unstored = 0;
            for (LogIndex index = std::max(stored, log.start()).next(); index <= log.last_index();
                 ++index) {
                unstored += space_for(log.at(index).size_bytes());
            }
            future_bytes = std::max(future_bytes, unstored);
        }
    }
    const Connections& connections = setting.network.connections();
    for (std::uint32_t id = 0; id < connections.attempts(); ++id) {
        for (std::uint32_t const slot : connections.at(id).unread) {
            ++volume.unread_requests;
            future_bytes += space_for(connections.frame_bytes(slot));
        }
    }
    volume.future_segments = future_bytes / half;
    return volume;
}

/// The true time that a timer of this length takes on the slowest clock.
Duration on_slowest_clock(const RunConfig& config, Duration length) {
    constexpr std::int64_t million = 1'000'000;
    std::int64_t pace = million;
    for (const NodeClock& clock : config.clocks) {
        pace = std::min(pace, million + clock.drift_ppm);
    }
    return length * million / pace;
}

/// A round trip whose receiver reads, writes and syncs.
Duration longest_exchange(const Setting& setting) {
    const RunConfig& config = setting.config;
    return setting.network.largest_latency() * 2 + slowest(config, config.disk_write) +
           slowest(config, config.disk_sync) + slowest(config, read_times(config));
}

/// How long work that a fault has delayed still takes on the healed hosts.
Duration remaining_delay(const Hosts& hosts, Time now) {
    Time last = now;
    for (const Host& host : hosts) {
        last = host.left_behind ? last : std::max(last, host.delayed_until());
    }
    return last - now;
}

}  // namespace

const Distribution& read_times(const RunConfig& config) {
    return config.disk_read ? *config.disk_read : config.disk_write;
}

Duration slowest(const RunConfig& config, const Distribution& operation) {
    std::int64_t slowness = 1;
    for (const DiskOfBroker& disk : config.disks) {
        slowness = std::max(slowness, disk.slowness);
    }
    return Duration{operation.largest()} * slowness;
}

Duration longest_round(const Setting& setting) {
    return longest_exchange(setting) +
           on_slowest_clock(setting.config, setting.config.tuning.wal.group_window);
}

Duration harness_timeout(const Setting& setting) {
    // An answer may take the client's round trip, the leader's round trip to confirm a read, and
    // one disk read per partition, since the answers on a connection keep their order.
    auto const partitions = static_cast<std::int64_t>(setting.topics.partitions().size());
    Duration const answer = setting.network.largest_latency() * 4 +
                            slowest(setting.config, read_times(setting.config)) * partitions;
    return std::max(Duration{1'000'000'000}, answer * 2);
}

Duration settle_budget(const Setting& setting, const DiskTruth& truth, const Hosts& hosts) {
    const RunConfig& config = setting.config;
    if (config.settle) {
        return *config.settle;
    }
    Volume const volume = volume_of(setting, truth, hosts);
    Duration const election =
        config.tuning.raft.election_timeout + config.tuning.raft.election_jitter;
    Duration const write = slowest(config, config.disk_write);
    Duration const sync = slowest(config, config.disk_sync);
    Duration const exchange = longest_exchange(setting);
    Duration const round = longest_round(setting);
    auto const files = static_cast<std::int64_t>(volume.files + volume.future_segments);
    // A starting broker copies its log tails and hard state to fresh files, which takes six disk
    // operations in sequence.
    Duration budget = (write + sync) * 6 + exchange * files;
    // A replica that lacks a log creates each of its segments: four operations on the file and its
    // name, and a sync of each. With the smallest segments that is most of what catching up takes.
    budget += (write * 4 + sync * 2) * files;
    // A node that is still stopping may take its whole shutdown grace period.
    budget += config.tuning.broker.shutdown_grace;
    budget += election * 20;
    // An append carries at least one entry, however low its byte limit.
    std::uint64_t const appends =
        std::min(volume.image_bytes / config.tuning.raft.max_append_bytes, volume.longest_log);
    std::uint64_t const chunks = volume.largest_snapshot / config.tuning.raft.snapshot_chunk;
    // Producers with acks=0 do not wait for responses, so their requests pile up. A broker with the
    // smallest limits admits one request per round trip.
    auto const rounds = static_cast<std::int64_t>(appends + chunks + volume.unread_requests + 64 +
                                                  volume.longest_log / 16);
    budget += round * rounds;
    for (const ProducerConfig& producer : config.producers) {
        Duration const wait = producer.delivery_timeout + producer.request_timeout +
                              longest_backoff(producer.retry_backoff) * 2 + producer.linger;
        budget = std::max(budget, wait + election * 20 + round * rounds);
    }
    budget += (round + Duration{100'000'000}) * 4;
    // A leader accepts no message while it transfers its leadership.
    budget += config.tuning.raft.transfer_timeout + remaining_delay(hosts, setting.now());
    // Allow for request timeouts, including those of the harness's own clients: once, and once more
    // for each broker that stays unhealed.
    std::int64_t const behind = std::count_if(hosts.begin(), hosts.end(),
                                              [](const Host& host) { return host.left_behind; });
    return budget + harness_timeout(setting) * 5 * (1 + behind);
}

}  // namespace brokersim
