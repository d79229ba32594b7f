// Encodes, decodes and compares layouts.
#include "broker_core/server/cluster_layout.h"

#include "broker_core/broker/notice.h"

#include <fmt/core.h>

#include <algorithm>

namespace broker::server {
namespace {

constexpr std::uint32_t protocol = 2;

}  // namespace

Bytes encode_layout_notice(const ClusterLayout& layout) {
    Bytes datagram = begin_notice(layout.cluster, NoticeKind::layout);
    append_le(datagram, protocol, layout.brokers);
    for (const std::string& topic : layout.topics) {
        append_le(datagram, static_cast<std::uint32_t>(topic.size()));
        append(datagram, as_bytes(topic));
    }
    return datagram;
}

std::optional<ClusterLayout> decode_layout_notice(ByteSpan datagram) {
    if (!is_notice(datagram, NoticeKind::layout)) {
        return std::nullopt;
    }
    ByteReader reader{body_of_notice(datagram)};
    if (reader.le<std::uint32_t>() != protocol) {
        return std::nullopt;
    }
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
    if (is_notice(datagram, NoticeKind::leader)) {
        return filter(decode_leader_notice(datagram), encode_leader_notice);
    }
    if (is_notice(datagram, NoticeKind::sync)) {
        return filter(decode_sync_notice(datagram), encode_sync_notice);
    }
    if (is_notice(datagram, NoticeKind::reassignment)) {
        return filter(decode_reassignments(datagram), encode_reassignments);
    }
    PartitionId const partition{load_le<std::uint32_t>(datagram.data() + sizeof(std::uint64_t))};
    return is_notice(datagram, NoticeKind::disk) || is_agreed(partition)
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
