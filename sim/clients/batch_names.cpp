// The bytes of a producer's batches: their names (id, epoch, sequence), how a naive producer
// changes them, and the timestamps of their records.
#include "broker_core/partition/record_batch.h"
#include "sim/clients/batch_compression.h"
#include "sim/clients/client_clock.h"
#include "sim/clients/producer.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace brokersim {

namespace partition_ns = broker::partition;
using broker::ProducerEpoch;
using broker::ProducerId;
using broker::Sequence;

void Producer::name_batch(Partition& state, Batch& batch) const {
    auto const count = static_cast<std::int32_t>(batch.messages.size());
    batch.ordinal = state.next_ordinal++;
    batch.epoch = state.epoch;
    batch.base_sequence = state.next_sequence;
    batch.unwrapped = state.next_unwrapped;
    state.next_sequence =
        partition_ns::sequence_after(Sequence{state.next_sequence}, count).value();
    state.next_unwrapped += count;
}

void Producer::encode_batch(std::uint32_t partition, Batch& batch) {
    partition_ns::BatchProducer identity;
    if (producer_.idempotent) {
        identity = partition_ns::BatchProducer{ProducerId{batch.pid}, ProducerEpoch{batch.epoch},
                                               Sequence{batch.base_sequence}};
    }
    // One allocation for all: a record has at most so many bytes besides its value.
    constexpr std::size_t record_overhead_bytes = 28;
    std::size_t size = partition_ns::batch_header_size_bytes;
    for (const ProducerMessage& message : batch.messages) {
        size += message.payload_bytes + record_overhead_bytes;
    }
    batch.records.clear();
    batch.records.reserve(size);
    RecordTimes::Batch times;
    bool const has_append_time = producer_.timestamps == Timestamps::log_append;
    partition_ns::RecordBatchBuilder builder{
        batch.records, identity,
        has_append_time ? partition_ns::attribute_append_time : std::uint16_t{0}};
    for (const ProducerMessage& message : batch.messages) {
        value_.clear();
        append_payload(value_, MessageIdentity{run_id_, number_, message.sequence},
                       message.payload_bytes, producer_.payload_content);
        partition_ns::Record record;
        record.value = broker::ByteSpan{value_};
        record.timestamp_ms =
            shown_ms(producer_.timestamps, std::max(Time{}, batch.formed - message.age));
        if (times_.is_kept()) {
            times.push_back(record.timestamp_ms);
        }
        builder.add(record);
    }
    builder.finish();
    if (producer_.compression != Compression::none) {
        compress_batch(batch.records, static_cast<partition_ns::Codec>(producer_.compression));
    }
    batch.crc = partition_ns::RecordBatchView{batch.records}.crc();
    if (times_.is_kept()) {
        if (has_append_time) {  // it overrides the timestamps inside the records
            std::int64_t const latest_ms = *std::max_element(times.begin(), times.end());
            times.assign(times.size(), latest_ms);
        }
        times_.add(partition, batch.crc, std::move(times));
    }
}

void Producer::bump_epoch(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    if (state.epoch == std::numeric_limits<std::int16_t>::max()) {
        return;  // there is no higher epoch: from here on it behaves like any other producer
    }
    ++state.epoch;
    // A new epoch begins at sequence 0, whatever sequence the first epoch began at.
    state.next_sequence = 0;
    state.next_unwrapped = 0;
    for (Batch& batch : state.batches) {
        if (batch.state == BatchState::in_flight) {
            // The producer no longer waits for the response to the old name.
            batch.maybe_appended = true;
            batch.maybe_under_name = true;
            retry(partition, batch);
        }
        ++next_cookie_;
        batch.cookie = next_cookie_;
        if (batch.maybe_under_name) {
            ++batch.names_maybe_stored;
            batch.maybe_under_name = false;
        }
        name_batch(state, batch);
        encode_batch(partition, batch);
    }
}

}  // namespace brokersim
