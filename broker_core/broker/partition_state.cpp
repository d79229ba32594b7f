// Encodings of a partition's state and of the control entry that moves its log start.
#include "broker_core/broker/partition_state.h"

#include "broker_core/base/check.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/raft/configuration.h"

namespace broker {
namespace {

constexpr std::int64_t format_2 = -2;  // where format 1 has the log start, which is never negative

}  // namespace

partition::ProducerStateOptions producer_options(const BrokerTuning& tuning) {
    return {tuning.strict_unknown_producer ? partition::UnknownProducer::strict
                                           : partition::UnknownProducer::permissive,
            tuning.producer_expiry, tuning.idle_producers, tuning.retired_producers};
}

Bytes encode_partition_state(const PartitionState& state) {
    Bytes bytes;
    if (state.counts_records) {
        append_be(bytes, format_2);
    }
    append_be(bytes, state.log_start.value());
    append_be(bytes, state.next.value());
    state.producers.encode(bytes);
    return bytes;
}

Result<PartitionState> decode_partition_state(ByteSpan bytes, LogIndex last,
                                              const partition::ProducerStateOptions& options) {
    if (bytes.empty()) {
        return PartitionState{Offset{}, Offset{}, false, partition::ProducerState{options}};
    }
    ByteReader reader{bytes};
    PartitionState state;
    auto const first = reader.be<std::int64_t>();
    state.counts_records = first == format_2;
    state.log_start = Offset{state.counts_records ? reader.be<std::int64_t>() : first};
    state.next = Offset{reader.be<std::int64_t>()};
    if (!reader.ok() || state.log_start < Offset{} || state.next < state.log_start) {
        return fail(ErrorCode::corrupt, "partition: state");
    }
    Result<partition::ProducerState> producers = partition::ProducerState::decode(
        reader.bytes(reader.remaining()), last, state.next, options);
    if (!producers) {
        return std::unexpected{producers.error()};
    }
    state.producers = std::move(*producers);
    return state;
}

Bytes encode_log_start(Offset log_start) {
    Bytes bytes;
    bytes.reserve(9);
    append_be(bytes, static_cast<std::uint8_t>(raft::ControlKind::log_start));
    append_be(bytes, log_start.value());
    return bytes;
}

Result<Offset> decode_log_start(ByteSpan payload) {
    ByteReader reader{payload};
    auto const kind = reader.be<std::uint8_t>();
    Offset const log_start{reader.be<std::int64_t>()};
    if (!reader.ok() || reader.remaining() != 0 || log_start < Offset{} ||
        kind != static_cast<std::uint8_t>(raft::ControlKind::log_start)) {
        return fail(ErrorCode::corrupt, "partition: log start");
    }
    return log_start;
}

Bytes encode_producer_clock(std::int64_t elapsed_ms) {
    Bytes bytes;
    bytes.reserve(9);
    append_be(bytes, static_cast<std::uint8_t>(raft::ControlKind::producer_clock));
    append_be(bytes, elapsed_ms);
    return bytes;
}

Result<std::int64_t> decode_producer_clock(ByteSpan payload) {
    ByteReader reader{payload};
    auto const kind = reader.be<std::uint8_t>();
    auto const elapsed_ms = reader.be<std::int64_t>();
    if (!reader.ok() || reader.remaining() != 0 || elapsed_ms < 0 ||
        elapsed_ms > partition::clock_elapsed_max_ms ||
        kind != static_cast<std::uint8_t>(raft::ControlKind::producer_clock)) {
        return fail(ErrorCode::corrupt, "partition: producer clock");
    }
    return elapsed_ms;
}

void fold_producers(partition::ProducerState& producers, const raft::Entry& entry, LogIndex index,
                    Offset base_offset) {
    if (!entry.control) {
        producers.apply(partition::RecordBatchView{entry.payload}, base_offset, index);
    } else if (raft::control_kind(entry.payload) == raft::ControlKind::producer_clock) {
        Result<std::int64_t> const elapsed_ms = decode_producer_clock(entry.payload);
        CHECK(elapsed_ms.has_value());  // a leader wrote it, checksums brought it here
        producers.advance_clock(*elapsed_ms, index);
    }
}

}  // namespace broker
