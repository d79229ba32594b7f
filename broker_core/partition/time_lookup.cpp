// Decompresses a batch if necessary and looks at the timestamp of each record.
#include "broker_core/partition/time_lookup.h"

#include <algorithm>

namespace broker::partition {
namespace {

/// The records, in `buffer` if they are compressed; empty if they cannot be decompressed.
ByteSpan plain_records(RecordBatchView batch, Decompressor decompressor, std::size_t max_bytes,
                       Bytes& buffer) {
    if (!batch.is_compressed()) {
        return batch.records();
    }
    if (decompressor != nullptr) {
        buffer = decompressor(batch.codec(), batch.records(), max_bytes).value_or(Bytes{});
    }
    return buffer;
}

}  // namespace

Bytes with_max_timestamp(RecordBatchView batch, std::int64_t now_ms, Decompressor decompressor) {
    Bytes buffer;
    RecordReader reader{batch, plain_records(batch, decompressor, validated_max_bytes, buffer)};
    std::int64_t latest_ms = batch.base_timestamp_ms();
    for (Record record; reader.next(record);) {
        latest_ms = std::max(latest_ms, record.timestamp_ms);
    }
    if (!reader.ok() || latest_ms == no_timestamp) {
        latest_ms = std::max(latest_ms, now_ms);
    }
    Bytes stated{batch.bytes().begin(), batch.bytes().end()};
    set_max_timestamp(stated, latest_ms);
    return stated;
}

std::optional<TimedOffset> find_by_time(RecordBatchView batch, std::int64_t timestamp_ms,
                                        Offset from, Decompressor decompressor,
                                        std::size_t* opened_bytes) {
    Bytes buffer;
    RecordReader reader{batch, plain_records(batch, decompressor, decompressed_max_bytes, buffer)};
    if (opened_bytes != nullptr) {
        // A decompression that fails may have worked up to the limit.
        bool const has_failed = batch.is_compressed() && buffer.empty() && decompressor != nullptr;
        *opened_bytes +=
            has_failed ? decompressed_max_bytes : std::max(buffer.size(), batch.records().size());
    }
    bool only_below = false;
    for (Record record; reader.next(record);) {
        if (record.timestamp_ms < timestamp_ms) {
            continue;
        }
        if (reader.offset() >= from) {
            return TimedOffset{reader.offset(), record.timestamp_ms};
        }
        only_below = true;
    }
    if (only_below && reader.ok()) {
        return std::nullopt;
    }
    return TimedOffset{std::max(batch.base_offset(), from), batch.base_timestamp_ms()};
}

}  // namespace broker::partition
