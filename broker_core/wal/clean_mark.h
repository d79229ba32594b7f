// The clean-shutdown mark of one partition: a small file with the end of the log at the time when
// its broker had synced everything and stopped.
//
// It is written last, once everything else is durable. The next incarnation removes it durably
// before its log accepts any entry, so a mark never describes a different log. A log that ends
// before its mark has lost synced entries.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/wal/hard_state.h"

#include <cstdint>
#include <optional>
#include <string>

namespace broker::wal {

inline constexpr std::size_t clean_mark_bytes = 44;

/// {magic u32, cluster u64, node u32, disk u64, last index u64, last term u64, crc u32}, little
/// endian.
struct CleanMark {
    DiskIdentity identity;
    LogIndex last_index;
    Term last_term;

    friend bool operator==(const CleanMark&, const CleanMark&) = default;
};
Bytes encode_clean_mark(const CleanMark& mark);
/// Returns nullopt if the bytes are not a complete mark: then the stop was interrupted, which is no
/// damage.
std::optional<CleanMark> decode_clean_mark(ByteSpan bytes);

/// "p3.clean"
std::string clean_mark_name(PartitionId partition);

}  // namespace broker::wal
