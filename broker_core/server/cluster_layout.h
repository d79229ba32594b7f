// Layout notice: a broker tells another one which partition each number stands for.
//
// Datagrams and files name a partition by a number, which follows from the order of the topics on
// the command line. Brokers with different lists would mix the records of different topics. So the
// notice is the first datagram of every link, and brokers replicate only the topics before
// the first one in which they differ.
//
//   datagram := cluster u64, partition u32 = 2^32 - 1, kind u8 = 0xf8, protocol u32, brokers u32,
//               topic*
//   topic    := length u32, label
//
// All integers are little-endian. `protocol` is the version of all datagrams between brokers.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/broker/topics.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace broker::server {

struct ClusterLayout {
    ClusterId cluster;
    std::uint32_t brokers = 0;
    std::vector<std::string> topics;  // as in Manifest
};

Bytes encode_layout_notice(const ClusterLayout& layout);
/// nullopt: it is another datagram, or of another protocol.
std::optional<ClusterLayout> decode_layout_notice(ByteSpan datagram);

struct Contradiction {
    std::string how;                // for the log
    std::size_t agreed_topics = 0;  // from the first one on

    /// The part of the peer's datagram that means the same to both brokers; it may be empty.
    [[nodiscard]] Bytes agreed_part(ByteSpan datagram, const Topics& topics) const;
};

/// nullopt: they agree. One of them may have appended topics.
std::optional<Contradiction> contradiction(const ClusterLayout& own, const ClusterLayout& peer);

}  // namespace broker::server
