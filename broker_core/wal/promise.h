// A promise: a sealed reply that the log holds back until the state it depends on is durable.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"

#include <cstdint>

namespace broker::wal {

/// One part of a produce request. The client receives a single response for all parts.
struct ProducePart {
    ConnectionId connection;  // 0: no client waits for a response
    std::uint64_t slot = 0;   // position among the responses of the connection
    std::uint32_t part = 0;   // position among the partitions of the request
    // Bytes to release when this part ends, if no response slot stores them (acks=0).
    std::uint32_t silent_bytes = 0;
};

/// A finished reply: a datagram for a peer, or the success of one produce part.
struct Reply {
    BrokerId peer;  // 0: for a client
    Bytes datagram;
    LogIndex confirms;  // to a leader: all entries up to this one; 0: no confirmation
    ProducePart part;
    Offset base_offset;     // of the acknowledged batch
    bool acks_all = false;  // of the acknowledged batch; false: acks=1
};

/// How durable a frame must be before a reply that depends on it may leave.
enum class Level : std::uint8_t {
    written,  // its write completed: survives a crash of the process
    stored,   // as the durability mode requires: written or synced (Durability)
};

/// A promise opens, and its reply leaves, when all its requirements are met.
struct Requirement {
    LogIndex index;                       // all entries up to this one; 0: none
    Level level = Level::stored;          // of those entries
    std::uint64_t hard_state_number = 0;  // as HardStateFile::store returned it; 0: none
    bool ends_with_term = false;          // obsolete as soon as a new term is stored
};

}  // namespace broker::wal
