// Encodes, decodes and compares layouts.
#include "broker_core/server/cluster_layout.h"

#include "broker_core/broker/disk_notice.h"
#include "broker_core/broker/leader_notice.h"
#include "broker_core/broker/reassignment.h"
#include "broker_core/broker/sync_notice.h"

#include <fmt/core.h>

#include <algorithm>

namespace broker::server {
namespace {

constexpr std::byte layout_notice{0xfa};

}  // namespace

Bytes encode_layout_notice(const ClusterLayout& layout) {
    Bytes datagram;
    append_le(datagram, layout.cluster.value(), no_partition.value(),
              std::to_integer<std::uint8_t>(layout_notice), layout.brokers);
    for (const std::string& topic : layout.topics) {
        append_le(datagram, static_cast<std::uint32_t>(topic.size()));
        append(datagram, as_bytes(topic));
    }
    return datagram;
}

std::optional<ClusterLayout> decode_layout_notice(ByteSpan datagram) {
    if (!is_notice(datagram) || datagram[datagram_header_bytes] != layout_notice) {
        return std::nullopt;
    }
    ByteReader reader{datagram.subspan(datagram_header_bytes + 1)};
    ClusterLayout layout;
    layout.cluster = ClusterId{load_le<std::uint64_t>(datagram.data())};
    layout.brokers = reader.le<std::uint32_t>();
    while (reader.ok() && reader.remaining() > 0) {
        ByteSpan const label = reader.bytes(reader.le<std::uint32_t>());
        layout.topics.emplace_back(reinterpret_cast<const char*>(label.data()), label.size());
    }
    return reader.ok() ? std::optional{layout} : std::nullopt;
}

Bytes Contradiction::agreed_part(ByteSpan datagram, const Topics& topics) const {
    if (agreed_topics == 0 || datagram.size() < datagram_header_bytes) {
        return {};
    }
    auto const is_agreed = [&](PartitionId partition) {
        return partition.value() < topics.partitions().size() &&
               topics.partition(partition).topic < agreed_topics;
    };
    auto const filter = [&](auto entries, auto encode) {
        if (!entries) {
            return Bytes{};
        }
        std::erase_if(*entries, [&](const auto& entry) { return !is_agreed(entry.partition); });
        ClusterId const cluster{load_le<std::uint64_t>(datagram.data())};
        return entries->empty() ? Bytes{} : encode(cluster, *entries);
    };
    if (is_leader_notice(datagram)) {
        return filter(decode_leader_notice(datagram), encode_leader_notice);
    }
    if (is_sync_notice(datagram)) {
        return filter(decode_sync_notice(datagram), encode_sync_notice);
    }
    if (is_reassignment_notice(datagram)) {
        return filter(decode_reassignments(datagram), encode_reassignments);
    }
    PartitionId const partition{load_le<std::uint32_t>(datagram.data() + sizeof(std::uint64_t))};
    return is_disk_notice(datagram) || is_agreed(partition)
               ? Bytes{datagram.begin(), datagram.end()}
               : Bytes{};
}

std::optional<Contradiction> contradiction(const ClusterLayout& own, const ClusterLayout& peer) {
    if (peer.cluster != own.cluster) {
        return Contradiction{"it has another --cluster"};
    }
    if (peer.brokers != own.brokers) {
        return Contradiction{
            fmt::format("it names {} brokers, and this one {}", peer.brokers, own.brokers)};
    }
    auto const [here, there] = std::ranges::mismatch(own.topics, peer.topics);
    if (here == own.topics.end() || there == peer.topics.end()) {
        return std::nullopt;
    }
    auto const agreed = static_cast<std::size_t>(here - own.topics.begin());
    return Contradiction{
        fmt::format("its topic number {} is {}, and here it is {}", agreed + 1, *there, *here),
        agreed};
}

}  // namespace broker::server
