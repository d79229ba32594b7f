// Compressed record batches: how simulated producers write them, and how readers decode them.
//
// The bytes of a batch are part of the trace hash, but the output of a compression library depends
// on its version and on the processor. So this file writes the frames itself. They follow each
// codec's format exactly, but store the records uncompressed. The simulator therefore links no
// codec; a test decodes every frame with the codecs of brokerd.
//
//   gzip    one member of stored blocks (RFC 1951, 3.2.4; RFC 1952)
//   snappy  one block of literals (snappy, format_description.txt)
//   lz4     one frame of uncompressed blocks (lz4, lz4_Frame_format.md)
//   zstd    one frame of raw blocks (RFC 8878, 3.1.1)
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/partition/compression.h"
#include "broker_core/partition/record_batch.h"

namespace brokersim {

/// Wraps `plain` in the frame of the codec. Codec::none returns it unchanged.
[[nodiscard]] broker::Bytes framed(broker::partition::Codec codec, broker::ByteSpan plain);

/// Undoes framed(), as a broker::partition::Decompressor. Errors: corrupt (not a frame of
/// framed()), limit (larger than `size_max_bytes`).
[[nodiscard]] broker::Result<broker::Bytes> unframed(broker::partition::Codec codec,
                                                     broker::ByteSpan framed,
                                                     std::size_t size_max_bytes);

/// Frames the records of a complete, uncompressed batch, and says so in its header.
void compress_batch(broker::Bytes& batch, broker::partition::Codec codec);

/// The records of a batch, compressed or not. A damaged batch ends at the damage.
class BatchRecords {
public:
    explicit BatchRecords(broker::partition::RecordBatchView batch);

    /// Reads the next record, which is valid as long as this object and the batch; false: the end.
    bool next(broker::partition::Record& record) { return reader_.next(record); }
    /// The offset of the record that next() returned last.
    [[nodiscard]] broker::Offset offset() const { return reader_.offset(); }

private:
    broker::Bytes plain_;  // the decoded records, if the batch is compressed
    broker::partition::RecordReader reader_;
};

}  // namespace brokersim
