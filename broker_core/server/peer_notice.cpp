// Encodes and decodes peer notices.
#include "broker_core/server/peer_notice.h"

#include "broker_core/broker/leader_notice.h"

namespace broker::server {
namespace {

constexpr std::byte peer_notice{0xf9};

}  // namespace

Bytes encode_peer_notice(ClusterId cluster, const PeerNotice& notice) {
    Bytes datagram;
    append_le(datagram, cluster.value(), no_partition.value(),
              std::to_integer<std::uint8_t>(peer_notice), notice.receiver.value(),
              notice.disk.value(), static_cast<std::uint32_t>(notice.tokens.size()));
    for (const DirectoryToken& token : notice.tokens) {
        append_le(datagram, token.broker.value(), token.number);
    }
    for (const TopicSettings& topic : notice.topics) {
        append_le(datagram, topic.retention_bytes, topic.retention_ms, topic.min_insync_replicas);
    }
    return datagram;
}

std::optional<PeerNotice> decode_peer_notice(ByteSpan datagram) {
    if (!is_notice(datagram) || datagram[datagram_header_bytes] != peer_notice) {
        return std::nullopt;
    }
    ByteReader reader{datagram.subspan(datagram_header_bytes + 1)};
    PeerNotice notice;
    notice.receiver = BrokerId{reader.le<std::uint32_t>()};
    notice.disk = DiskUuid{reader.le<std::uint64_t>()};
    for (auto left = reader.le<std::uint32_t>(); reader.ok() && left > 0; --left) {
        notice.tokens.push_back({BrokerId{reader.le<std::uint32_t>()}, reader.le<std::uint64_t>()});
    }
    while (reader.ok() && reader.remaining() > 0) {
        notice.topics.push_back(
            {reader.le<std::int64_t>(), reader.le<std::int64_t>(), reader.le<std::uint32_t>()});
    }
    return reader.ok() && !notice.tokens.empty() ? std::optional{notice} : std::nullopt;
}

}  // namespace broker::server
