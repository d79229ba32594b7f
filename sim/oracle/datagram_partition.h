// Reads the partition and the kind of a datagram between brokers, without decoding the rest.
#pragma once

#include "broker_core/broker/notice.h"
#include "broker_core/broker/replica.h"
#include "broker_core/raft/message.h"

#include <optional>

namespace brokersim {

/// Nothing for a notice, and for a datagram that is too short.
inline std::optional<broker::PartitionId> datagram_partition(broker::ByteSpan datagram) {
    constexpr std::size_t partition_at = 8;
    if (datagram.size() < broker::datagram_header_bytes) {
        return std::nullopt;
    }
    broker::PartitionId const partition{
        broker::load_le<std::uint32_t>(datagram.data() + partition_at)};
    return partition == broker::no_partition ? std::nullopt : std::optional{partition};
}

/// Meaningful only for a Raft message.
inline broker::raft::MessageKind datagram_kind(broker::ByteSpan datagram) {
    return static_cast<broker::raft::MessageKind>(datagram.size() > broker::datagram_header_bytes
                                                      ? datagram[broker::datagram_header_bytes]
                                                      : std::byte{0xff});
}

}  // namespace brokersim
