// The record batch, format v2: view, checks, stamping, and encoders of data and control batches.
//
//   at len field                                  at len field
//    0  8  base offset (broker assigns)           27  8  base timestamp, ms
//    8  4  length, bytes after this field         35  8  max timestamp, ms
//   12  4  leader epoch (broker assigns)          43  8  producer id, -1 none
//   16  1  magic = 2                              51  2  producer epoch
//   17  4  CRC-32C of bytes 21..end               53  4  base sequence, -1 none
//   21  2  attributes                             57  4  records count
//   23  4  last offset delta                      61 ..  records
//
//   record  := varint length, int8 attributes = 0, varlong timestamp delta, varint offset delta,
//              varint key length (-1: null), key, varint value length (-1: null), value,
//              varint header count, headers
//   headers := (varint key length, key, varint value length (-1: null), value)*
//
// All fixed-width integers are big-endian. One record {offset delta 0, key null, value "hi"} is
// 10 00 00 00 01 04 68 69 00: length 8, attributes, two deltas, null key, length 2, "hi", no
// headers. The CRC does not cover bytes 0..20, so that the broker can stamp a batch without
// changing the rest; the log frame that stores the batch protects those bytes.
// Source: Kafka documentation, "Record Batch" and "Record"; KIP-98.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/partition/compression.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <span>

namespace broker::partition {

namespace batch_layout {
inline constexpr std::size_t base_offset_at = 0;
inline constexpr std::size_t length_at = 8;
inline constexpr std::size_t leader_epoch_at = 12;
inline constexpr std::size_t magic_at = 16;
inline constexpr std::size_t crc_at = 17;
inline constexpr std::size_t attributes_at = 21;
inline constexpr std::size_t last_offset_delta_at = 23;
inline constexpr std::size_t base_timestamp_at = 27;
inline constexpr std::size_t max_timestamp_at = 35;
inline constexpr std::size_t producer_id_at = 43;
inline constexpr std::size_t producer_epoch_at = 51;
inline constexpr std::size_t base_sequence_at = 53;
inline constexpr std::size_t records_count_at = 57;
inline constexpr std::size_t records_at = 61;
}  // namespace batch_layout

/// Size of a batch before its records.
inline constexpr std::size_t batch_header_size_bytes = batch_layout::records_at;
/// The bytes that the length field does not count: itself and the base offset.
inline constexpr std::size_t batch_length_overhead_bytes = batch_layout::leader_epoch_at;

inline constexpr std::int64_t no_timestamp = -1;

/// Attribute bits: 0-2 codec, 3 timestamp type, 4 transactional, 5 control, 6 delete horizon.
inline constexpr std::uint16_t attribute_codec_mask = 0x07;
inline constexpr std::uint16_t attribute_append_time = 0x08;
inline constexpr std::uint16_t attribute_transactional = 0x10;
inline constexpr std::uint16_t attribute_control = 0x20;

/// The sequence number `count` records after `sequence`: 2^31 - 1 is followed by 0.
/// Requires: sequence >= 0, count >= 0.
constexpr Sequence sequence_after(Sequence sequence, std::int32_t count) {
    auto const sum =
        static_cast<std::uint32_t>(sequence.value()) + static_cast<std::uint32_t>(count);
    return Sequence{static_cast<std::int32_t>(sum & 0x7fffffffU)};
}

/// A view of a batch; valid while the underlying bytes are. Requires: the bytes passed
/// validate_produced or validate_served, or were encoded by this file.
class RecordBatchView {
public:
    /// Requires: batch.size() >= batch_header_size_bytes.
    explicit RecordBatchView(ByteSpan batch) : bytes_{batch} {}

    [[nodiscard]] ByteSpan bytes() const { return bytes_; }
    [[nodiscard]] std::size_t size_bytes() const { return bytes_.size(); }
    [[nodiscard]] ByteSpan records() const { return bytes_.subspan(batch_header_size_bytes); }

    [[nodiscard]] Offset base_offset() const {
        return Offset{at<std::int64_t>(batch_layout::base_offset_at)};
    }
    /// Offset of the last record; base_offset() + records_count() - 1 in a valid batch.
    [[nodiscard]] Offset last_offset() const { return base_offset() + last_offset_delta(); }
    /// The length field: the number of bytes after it. May be wrong in an unchecked batch.
    [[nodiscard]] std::int32_t length_bytes() const {
        return at<std::int32_t>(batch_layout::length_at);
    }
    /// The stamped term. In a batch received from a producer the value is arbitrary, usually -1.
    [[nodiscard]] Term leader_epoch() const {
        return Term{at<std::uint32_t>(batch_layout::leader_epoch_at)};
    }
    [[nodiscard]] std::int8_t magic() const { return at<std::int8_t>(batch_layout::magic_at); }
    [[nodiscard]] std::uint32_t crc() const { return at<std::uint32_t>(batch_layout::crc_at); }
    [[nodiscard]] std::uint16_t attributes() const {
        return at<std::uint16_t>(batch_layout::attributes_at);
    }
    [[nodiscard]] bool is_control() const { return (attributes() & attribute_control) != 0; }
    [[nodiscard]] bool is_compressed() const { return codec() != Codec::none; }
    /// May be a codec that does not exist.
    [[nodiscard]] Codec codec() const {
        return static_cast<Codec>(attributes() & attribute_codec_mask);
    }
    /// Timestamp type LogAppendTime: the maximum timestamp is that of every record.
    [[nodiscard]] bool has_append_time() const {
        return (attributes() & attribute_append_time) != 0;
    }
    [[nodiscard]] std::int32_t last_offset_delta() const {
        return at<std::int32_t>(batch_layout::last_offset_delta_at);
    }
    [[nodiscard]] std::int64_t base_timestamp_ms() const {
        return at<std::int64_t>(batch_layout::base_timestamp_at);
    }
    [[nodiscard]] std::int64_t max_timestamp_ms() const {
        return at<std::int64_t>(batch_layout::max_timestamp_at);
    }
    /// The time by which the batch ages and is looked up. Logs of earlier versions may hold batches
    /// without a maximum timestamp. no_timestamp: its records have no time either.
    [[nodiscard]] std::int64_t latest_ms() const {
        bool const is_stated = has_append_time() && max_timestamp_ms() != no_timestamp;
        return is_stated ? max_timestamp_ms() : std::max(max_timestamp_ms(), base_timestamp_ms());
    }
    [[nodiscard]] ProducerId producer_id() const {
        return ProducerId{at<std::int64_t>(batch_layout::producer_id_at)};
    }
    /// Whether the batch comes from an idempotent producer (KIP-98).
    [[nodiscard]] bool has_producer() const { return producer_id() >= ProducerId{0}; }
    [[nodiscard]] ProducerEpoch producer_epoch() const {
        return ProducerEpoch{at<std::int16_t>(batch_layout::producer_epoch_at)};
    }
    [[nodiscard]] Sequence base_sequence() const {
        return Sequence{at<std::int32_t>(batch_layout::base_sequence_at)};
    }
    /// Sequence of the last record, after wrapping; -1 without a producer.
    [[nodiscard]] Sequence last_sequence() const {
        return has_producer() ? sequence_after(base_sequence(), last_offset_delta()) : Sequence{-1};
    }
    [[nodiscard]] std::int32_t records_count() const {
        return at<std::int32_t>(batch_layout::records_count_at);
    }

private:
    template <class T>
    [[nodiscard]] T at(std::size_t position) const {
        return load_be<T>(bytes_.data() + position);
    }

    ByteSpan bytes_;  // Invariant: size >= batch_header_size_bytes.
};

/// Why a batch is rejected, in the order of the checks; the first failing check is reported. In
/// brackets: the Kafka error code that the producer receives.
enum class BatchFault : unsigned char {
    too_large,       // more bytes than the limit, also if only its length field says so (10)
    truncated,       // shorter than a header, or than its length field states (2)
    trailing_bytes,  // more than one batch, or extra bytes after it (87)
    wrong_magic,     // not format 2 (87)
    wrong_crc,       // (2)
    wrong_count,     // records count != last offset delta + 1, or < 1 (87)
    reserved_bits,   // control or transactional bit set by a producer (87)
    wrong_producer,  // a producer id without a usable epoch and base sequence (87)
    unknown_codec,   // (87)
    wrong_records,   // malformed, or not those that the header counts (87)
    wrong_position,  // served: base offset or leader epoch do not match the log
};

/// A short static name of `fault`, such as "wrong_crc".
const char* name_of(BatchFault fault);

using BatchResult = std::expected<RecordBatchView, BatchFault>;

/// Checks the records that a producer sent for one partition: exactly one valid batch.
/// size_max_bytes: limit on the whole batch. It leaves the records to validate_records().
/// The returned view refers to `bytes`.
[[nodiscard]] BatchResult validate_produced(ByteSpan bytes, std::size_t size_max_bytes);

/// A broker decompresses at most so much of each batch that arrives.
inline constexpr std::size_t validated_max_bytes = 4 << 20;

/// Bounds the decompression for one request: a few MB may hold GBs, and the broker has one thread.
class DecompressionBudget {
public:
    static constexpr std::size_t total_bytes = 4 * validated_max_bytes;

    explicit DecompressionBudget(Decompressor decompressor) : decompressor_{decompressor} {}

    /// nullptr once the budget is spent.
    [[nodiscard]] Decompressor decompressor() const {
        return spent_bytes_ < total_bytes ? decompressor_ : nullptr;
    }
    void spend(std::size_t bytes) { spent_bytes_ += bytes; }

private:
    Decompressor decompressor_;
    std::size_t spent_bytes_ = 0;
};

/// Reads the records of a produced batch, since a malformed one would stop every consumer. Returns
/// the maximum timestamp that its header should state. Compressed records are taken on trust if
/// the budget has no decompressor, or if they take more than validated_max_bytes.
[[nodiscard]] std::expected<std::int64_t, BatchFault> validate_records(RecordBatchView batch,
                                                                       DecompressionBudget& budget);

/// The position of a batch according to the log: stamped into it, and compared whenever it is
/// served.
struct BatchPosition {
    Offset base_offset;
    Term leader_epoch;

    friend bool operator==(const BatchPosition&, const BatchPosition&) = default;
};

/// Checks one data or control batch before it is sent: valid, and at the position in the log.
[[nodiscard]] BatchResult validate_served(ByteSpan bytes, BatchPosition expected);

/// Writes base offset and leader epoch into `batch`; its CRC stays valid. Requires: a complete
/// batch header; position.leader_epoch <= 2^31 - 1, since Kafka's is an int32.
void stamp(MutableByteSpan batch, BatchPosition position);
/// Writes the maximum timestamp into a whole batch, and its new CRC.
void set_max_timestamp(MutableByteSpan batch, std::int64_t timestamp_ms);

/// A key or value. nullopt is Kafka's null, which differs from an empty one.
using Blob = std::optional<ByteSpan>;

/// One record to encode, or one that was decoded.
struct Record {
    Blob key{};
    Blob value{};
    std::int64_t timestamp_ms = 0;
};

/// The idempotent producer's part of a batch header; the defaults mean "none".
struct BatchProducer {
    ProducerId id{-1};
    ProducerEpoch epoch{-1};
    Sequence base_sequence{-1};
};

/// Appends one uncompressed batch to a buffer, record by record, without a buffer of its own. No
/// other code may modify `target` between construction and finish(). The batch has base offset 0
/// and leader epoch -1 until it is stamped.
class RecordBatchBuilder {
public:
    RecordBatchBuilder(Bytes& target, const BatchProducer& producer, std::uint16_t attributes = 0);

    void add(const Record& record);
    [[nodiscard]] std::int32_t records_count() const { return records_count_; }
    /// Bytes of the batch so far, header included.
    [[nodiscard]] std::size_t size_bytes() const { return target_.size() - start_; }
    /// Completes the header. Requires: at least one record. Returns the size of the batch in bytes.
    std::size_t finish();

private:
    Bytes& target_;
    std::size_t start_;  // of the batch in target_
    std::int32_t records_count_ = 0;
    std::int64_t base_timestamp_ms_ = 0;
    std::int64_t max_timestamp_ms_ = 0;
};

/// Appends a batch of `records` to `target`. Requires: at least one record.
/// Returns the size of the batch in bytes.
std::size_t encode_batch(Bytes& target, const BatchProducer& producer,
                         std::span<const Record> records);

/// Appends the control batch that represents a control entry of the log (no-op, configuration, log
/// start): it occupies one offset, and consumers skip it. type: of the control record, >= 2, since
/// 0 and 1 are Kafka's transaction markers.
std::size_t encode_control_batch(Bytes& target, BatchPosition position, std::int16_t type,
                                 std::int64_t timestamp_ms);

/// The type of the first control record; nullopt if the batch is not a control batch.
[[nodiscard]] std::optional<std::int16_t> control_type(RecordBatchView batch);

/// Iterates over the records of a batch. The records refer to the bytes that they are read from.
///
///     RecordReader reader{batch};
///     for (Record record; reader.next(record);) { ... }
///     if (!reader.ok()) { ... malformed, or compressed ... }
class RecordReader {
public:
    /// Of an uncompressed batch.
    explicit RecordReader(RecordBatchView batch);
    /// records: those of the batch, decompressed.
    RecordReader(RecordBatchView batch, ByteSpan records);

    /// Reads the next record; returns false at the end and at the first malformed byte.
    bool next(Record& record);
    /// False once anything was malformed: a length out of bounds, an offset delta out of sequence,
    /// bytes after the last record, or a codec other than "none".
    [[nodiscard]] bool ok() const { return reader_.ok(); }
    /// Offset of the record that next() returned last.
    [[nodiscard]] Offset offset() const { return base_offset_ + (index_ - 1); }

private:
    Blob read_blob(ByteReader& reader);

    ByteReader reader_;
    Offset base_offset_;
    std::int64_t base_timestamp_ms_;
    std::optional<std::int64_t> append_time_ms_;  // of every record
    std::int32_t records_count_;
    std::int32_t index_ = 0;  // of the next record
};

}  // namespace broker::partition
