// Producer: gives batches their identity (producer id, epoch, sequence), encodes them, and
// renumbers them after a naive epoch bump.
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

void Producer::assign_sequence(Partition& state, Batch& batch) const {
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
    // Reserve once: a record needs at most this many bytes besides its value.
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
        if (has_append_time) {  // the batch's timestamp overrides those of its records
            std::int64_t const latest_ms = *std::max_element(times.begin(), times.end());
            times.assign(times.size(), latest_ms);
        }
        times_.add(partition, batch.crc, std::move(times));
    }
}

void Producer::bump_epoch(std::uint32_t partition) {
    Partition& state = partitions_[partition];
    if (state.epoch == std::numeric_limits<std::int16_t>::max()) {
        return;  // the epoch cannot rise further: retry without a bump
    }
    ++state.epoch;
    // A new epoch begins at sequence 0, whatever sequence the first epoch began at.
    state.next_sequence = 0;
    state.next_unwrapped = 0;
    for (Batch& batch : state.batches) {
        if (batch.state == BatchState::in_flight) {
            // The producer stops waiting for the response to the old epoch and sequence.
            batch.maybe_appended = true;
            batch.identity_maybe_stored = true;
            retry(partition, batch);
        }
        ++next_cookie_;
        batch.cookie = next_cookie_;
        if (batch.identity_maybe_stored) {
            ++batch.identities_maybe_stored;
            batch.identity_maybe_stored = false;
        }
        assign_sequence(state, batch);
        encode_batch(partition, batch);
    }
}

}  // namespace brokersim
