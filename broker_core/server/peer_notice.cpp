// Encodes and decodes peer notices.
#include "broker_core/server/peer_notice.h"

#include "broker_core/broker/notice.h"

namespace broker::server {

Bytes encode_peer_notice(ClusterId cluster, const PeerNotice& notice) {
    Bytes datagram = begin_notice(cluster, NoticeKind::peer);
    append_le(datagram, notice.receiver.value(), notice.disk.value(),
              static_cast<std::uint32_t>(notice.tokens.size()));
    for (const DirectoryToken& token : notice.tokens) {
        append_le(datagram, token.broker.value(), token.number);
    }
    for (const TopicSettings& topic : notice.topics) {
        append_le(datagram, topic.retention_bytes, topic.retention_ms, topic.min_insync_replicas);
    }
    return datagram;
}

std::optional<PeerNotice> decode_peer_notice(ByteSpan datagram) {
    if (!is_notice(datagram, NoticeKind::peer)) {
        return std::nullopt;
    }
    ByteReader reader{body_of_notice(datagram)};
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
