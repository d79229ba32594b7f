// The producer table in a snapshot: its bytes, and a decoder that believes none of them.
//
//   table    := int64 -2; int64 log time, ms; int32 count; producer*    ordered by id
//               int32 count; retired*                                   oldest first
//   producer := int64 id; int16 epoch; int64 last use, ms; int32 sequence numbers known to be used;
//               int8 batch count, 1 to 5; batch*
//   batch    := int32 first sequence, int32 last sequence, int64 first offset, int64 last offset,
//               int64 timestamp, ms                                     oldest first
//   retired  := int64 id; int16 epoch; int32 last sequence; int32 sequence numbers known to be used
//
// Big-endian, as the batches beside it.
//
// Format 1, which is only read, begins with the log time and has no retired producers. The first
// release took log time from the timestamps of records, so that its snapshots do not tell how long
// a producer was idle. Their log time lies outside the range that marks reach, and the decoder
// counts every producer as used at that moment. Later releases added forgotten_shift_ms to all
// times of a table that had forgotten a producer.
#include "broker_core/base/check.h"
#include "broker_core/partition/producer_state.h"

#include <algorithm>

namespace broker::partition {

namespace {

constexpr std::int64_t format_2 = -2;

/// Marks never add up to this much: it would take 73 million years.
constexpr std::int64_t log_time_end_ms = INT64_MAX / 2;
constexpr std::int64_t forgotten_shift_ms = (log_time_end_ms - log_time_begin_ms) / 2;

void encode_batch_of(Bytes& target, const ProducerBatch& batch) {
    append_be(target, batch.first_sequence.value());
    append_be(target, batch.last_sequence.value());
    append_be(target, batch.first_offset.value());
    append_be(target, batch.last_offset.value());
    append_be(target, batch.timestamp_ms);
}

ProducerBatch decode_batch_of(ByteReader& reader) {
    ProducerBatch batch;
    batch.first_sequence = Sequence{reader.be<std::int32_t>()};
    batch.last_sequence = Sequence{reader.be<std::int32_t>()};
    batch.first_offset = Offset{reader.be<std::int64_t>()};
    batch.last_offset = Offset{reader.be<std::int64_t>()};
    batch.timestamp_ms = reader.be<std::int64_t>();
    return batch;
}

/// What every remembered batch of a log below `end` obeys.
bool plausible(const ProducerBatch& batch, Offset end) {
    return batch.first_sequence >= Sequence{0} && batch.last_sequence >= Sequence{0} &&
           batch.first_offset >= Offset{0} && batch.first_offset <= batch.last_offset &&
           batch.last_offset < end;
}

/// Reads one producer's entry; nothing if it is malformed.
std::optional<ProducerEntry> decode_entry(ByteReader& reader, Offset end) {
    ProducerEpoch const epoch{reader.be<std::int16_t>()};
    auto const last_use_ms = reader.be<std::int64_t>();
    auto const known = reader.be<std::uint32_t>();
    auto const batches_count = reader.be<std::uint8_t>();
    if (batches_count < 1 || batches_count > producer_window || epoch < ProducerEpoch{0}) {
        return std::nullopt;
    }
    std::optional<ProducerEntry> entry;
    for (std::uint8_t i = 0; i < batches_count; ++i) {
        ProducerBatch const batch = decode_batch_of(reader);
        bool const in_order = !entry || entry->last().last_offset < batch.first_offset;
        if (!reader.ok() || !plausible(batch, end) || !in_order) {
            return std::nullopt;
        }
        if (entry) {
            entry->push(batch, last_use_ms);
        } else {
            entry.emplace(epoch, batch, last_use_ms);
        }
    }
    if (known < entry->known() || known > sequences_known_max) {
        return std::nullopt;  // fewer than the batches themselves have
    }
    entry->set_known(known);
    return entry;
}

}  // namespace

void ProducerState::encode(Bytes& target) const {
    CHECK(producers_.size() <= std::size_t{INT32_MAX});
    append_be(target, format_2);
    append_be(target, log_time_ms_);
    append_be(target, static_cast<std::int32_t>(producers_.size()));
    for (const auto& [id, entry] : producers_) {
        append_be(target, id.value());
        append_be(target, entry.epoch().value());
        append_be(target, entry.last_use_ms());
        append_be(target, entry.known());
        append_be(target, static_cast<std::uint8_t>(entry.batches().size()));
        for (const ProducerBatch& batch : entry.batches()) {
            encode_batch_of(target, batch);
        }
    }
    append_be(target, static_cast<std::uint32_t>(retired_.size()));
    for (const ProducerPosition& position : retired_) {
        append_be(target, position.id.value());
        append_be(target, position.epoch.value());
        append_be(target, position.last_sequence.value());
        append_be(target, position.known);
    }
}

void ProducerState::convert_times() {
    bool const is_marked = log_time_ms_ >= log_time_begin_ms && log_time_ms_ <= log_time_end_ms;
    std::int64_t const shift_ms =
        log_time_ms_ >= log_time_begin_ms + forgotten_shift_ms ? forgotten_shift_ms : 0;
    auto const converted = [&](std::int64_t time_ms) {
        return is_marked ? time_ms - shift_ms : log_time_begin_ms;
    };
    log_time_ms_ = converted(log_time_ms_);
    oldest_use_bound_ms_ = converted(oldest_use_bound_ms_);
    for (auto& [id, entry] : producers_) {
        entry.set_last_use(converted(entry.last_use_ms()));
    }
}

Result<ProducerState> ProducerState::decode(ByteSpan bytes, LogIndex last, Offset end,
                                            ProducerStateOptions options) {
    auto const corrupt = fail(ErrorCode::corrupt, "partition: producer snapshot");
    ProducerState state{options};
    ByteReader reader{bytes};
    auto const first = reader.be<std::int64_t>();
    state.log_time_ms_ = first == format_2 ? reader.be<std::int64_t>() : first;
    auto const count = reader.be<std::int32_t>();
    if (count < 0 || state.log_time_ms_ < 0) {
        return corrupt;
    }
    ProducerId previous{-1};
    for (std::int32_t i = 0; i < count; ++i) {
        ProducerId const id{reader.be<std::int64_t>()};
        std::optional<ProducerEntry> const entry = decode_entry(reader, end);
        // Ascending ids make the bytes of a table unique, and rule out one id twice.
        bool const used_before =
            entry && entry->last_use_ms() >= 0 && entry->last_use_ms() <= state.log_time_ms_;
        if (!reader.ok() || !used_before || id <= previous) {
            return corrupt;
        }
        state.producers_.emplace_hint(state.producers_.end(), id, *entry);
        state.oldest_use_bound_ms_ = std::min(state.oldest_use_bound_ms_, entry->last_use_ms());
        previous = id;
    }
    if (first != format_2) {
        state.convert_times();
    }
    for (auto left = first == format_2 ? reader.be<std::uint32_t>() : 0; left > 0; --left) {
        ProducerPosition& position = state.retired_.emplace_back();
        position.id = ProducerId{reader.be<std::int64_t>()};
        position.epoch = ProducerEpoch{reader.be<std::int16_t>()};
        position.last_sequence = Sequence{reader.be<std::int32_t>()};
        position.known = reader.be<std::uint32_t>();
        if (!reader.ok() || position.id < ProducerId{0} || position.epoch < ProducerEpoch{0} ||
            position.last_sequence < Sequence{0} || position.known > sequences_known_max) {
            return corrupt;
        }
    }
    if (!reader.ok() || reader.remaining() != 0 || state.log_time_ms_ > log_time_end_ms) {
        return corrupt;
    }
    state.last_index_ = last;
    state.stable_ = last;
    return state;
}

}  // namespace broker::partition
