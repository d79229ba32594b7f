// Peer notice: a broker tells another one whom it means to reach, on which data directory it runs,
// and how it has set up its topics. It follows the layout notice on every link.
//
//   datagram := cluster u64, partition u32 = 2^32 - 1, kind u8 = 0xf9, receiver u32, disk u64,
//               count u32, (broker u32, token u64) * count, topic*
//   topic    := retention bytes i64, retention ms i64, min in-sync replicas u32
//
// All integers are little-endian.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/server/directory_tokens.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker::server {

/// What a leader applies to a topic. -1: no limit.
struct TopicSettings {
    std::int64_t retention_bytes = -1;
    std::int64_t retention_ms = -1;
    std::uint32_t min_insync_replicas = 1;

    friend bool operator==(const TopicSettings&, const TopicSettings&) = default;
};

struct PeerNotice {
    BrokerId receiver;
    DiskUuid disk;
    DirectoryTokens tokens;
    std::vector<TopicSettings> topics;

    friend bool operator==(const PeerNotice&, const PeerNotice&) = default;
};

Bytes encode_peer_notice(ClusterId cluster, const PeerNotice& notice);
/// nullopt: it is another datagram.
std::optional<PeerNotice> decode_peer_notice(ByteSpan datagram);

}  // namespace broker::server
