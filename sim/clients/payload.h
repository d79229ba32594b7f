// The value of a simulated message: its identity, and bytes that prove it was not altered.
//
// value := run u64, client u32, sequence u32, checksum u32 (little endian), filler. The checksum
// covers everything else, so that a reader can identify each message on its own. Messages are never
// compared by their number alone: the script in the incident did that, and reported a foreign log
// as a loss.
//
// The checksum is a masked CRC-32C. All byte strings that contain their own plain CRC at the end
// have the same CRC, so the checksums of batches and frames could not tell two such messages apart.
#pragma once

#include "broker_core/base/bytes.h"
#include "scenarios/src/format/scenario.h"

#include <cstdint>
#include <optional>

namespace brokersim {

struct MessageIdentity {
    std::uint64_t run = 0;
    std::uint32_t client = 0;    // producer, from 1
    std::uint32_t sequence = 0;  // per producer, from 0

    friend auto operator<=>(const MessageIdentity&, const MessageIdentity&) = default;
};

inline constexpr std::size_t payload_identity_bytes = 20;

/// Appends a value of `size_bytes`, at least payload_identity_bytes. content: the kind of filler.
/// Zeros look like unwritten disk space, which must not fool recovery.
void append_payload(broker::Bytes& target, const MessageIdentity& identity, std::size_t size_bytes,
                    PayloadContent content = PayloadContent::random);
/// The identity in a value; empty if the value is too short or its checksum is wrong.
std::optional<MessageIdentity> read_payload(broker::ByteSpan value);

}  // namespace brokersim
