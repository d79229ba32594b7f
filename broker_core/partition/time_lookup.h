// The times of the records within one batch, compressed or not.
#pragma once

#include "broker_core/partition/record_batch.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace broker::partition {

/// A record found by its time; -1: there is none.
struct TimedOffset {
    Offset offset{-1};
    std::int64_t timestamp_ms = -1;

    friend bool operator==(const TimedOffset&, const TimedOffset&) = default;
};

/// The records of one batch may take this many bytes when decompressed: 64 times the default limit
/// of a compressed batch.
inline constexpr std::size_t decompressed_max_bytes = 64 << 20;

/// Returns the first record from offset `from` on whose timestamp is at least timestamp_ms; nullopt
/// if all such records are below `from`. Requires: batch.latest_ms() >= timestamp_ms.
///
/// If that record cannot be found, because the payload is damaged, takes more than
/// decompressed_max_bytes or lacks the record that the header states, or because there is no
/// decompressor, the answer is the batch's first record from `from` on: a consumer that begins
/// there reads too much, but misses nothing.
///
/// opened_bytes: if given, grows by the size of the records that were opened.
[[nodiscard]] std::optional<TimedOffset> find_by_time(RecordBatchView batch,
                                                      std::int64_t timestamp_ms, Offset from,
                                                      Decompressor decompressor,
                                                      std::size_t* opened_bytes = nullptr);

/// Whether the header does not state the time of the latest record. Some clients leave that field
/// to the broker, as Kafka computes it on arrival.
[[nodiscard]] inline bool lacks_max_timestamp(RecordBatchView batch) {
    return batch.max_timestamp_ms() == no_timestamp ||
           (batch.max_timestamp_ms() < batch.base_timestamp_ms() && !batch.has_append_time());
}

/// A copy of the batch whose header states that time. If no record has a time, or not all can be
/// read, the batch is no older than now_ms.
[[nodiscard]] Bytes with_max_timestamp(RecordBatchView batch, std::int64_t now_ms,
                                       Decompressor decompressor);

}  // namespace broker::partition
