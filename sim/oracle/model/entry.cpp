// The layouts of Kafka's record batch (magic 2) and of the control entries.
#include "sim/oracle/model/entry.h"

#include <algorithm>

namespace brokersim {

namespace {

/// The first byte of a control entry. A no-op may be empty.
enum class Control : std::uint8_t { no_op, members, log_start, deletion, clock, count_records };

Control control_of(broker::ByteSpan payload) {
    return payload.empty() ? Control::no_op : static_cast<Control>(payload[0]);
}

/// The big-endian field at this byte; 0 if the payload is too short for it.
template <class T>
T field_at(broker::ByteSpan payload, std::size_t at) {
    return at + sizeof(T) <= payload.size() ? broker::load_be<T>(payload.data() + at) : 0;
}

}  // namespace

EntryInfo read_entry(const EntryInfo& before, bool control, broker::ByteSpan payload) {
    EntryInfo entry{.end_offset = before.end_offset,
                    .clock_ms = before.clock_ms,
                    .log_start = before.log_start,
                    .control = control,
                    .ends = before.ends,
                    .counts_records = before.counts_records};
    if (!control) {
        entry.batch_crc = field_at<std::uint32_t>(payload, 17);
        entry.latest_ms = field_at<std::int64_t>(payload, 35);
        entry.producer = field_at<std::int64_t>(payload, 43);
        entry.producer_epoch = field_at<std::int16_t>(payload, 51);
        entry.first_sequence = field_at<std::int32_t>(payload, 53);
        entry.end_offset += field_at<std::int32_t>(payload, 57);
        return entry;
    }
    Control const kind = control_of(payload);
    auto const number = field_at<std::int64_t>(payload, 1);
    entry.clock_ms += kind == Control::clock ? number : 0;
    entry.log_start = std::max(entry.log_start, kind == Control::log_start ? number : 0);
    entry.ends = entry.ends || kind == Control::deletion;
    entry.counts_records = entry.counts_records || kind == Control::count_records;
    entry.end_offset += entry.counts_records ? 0 : 1;
    return entry;
}

std::optional<Configuration> read_members(broker::ByteSpan payload) {
    if (control_of(payload) != Control::members) {
        return std::nullopt;
    }
    Configuration members;
    broker::ByteReader reader{payload.subspan(1)};
    for (auto* const set : {&members.voters, &members.outgoing, &members.learners}) {
        set->resize(reader.le<std::uint8_t>());
    }
    for (auto* const set : {&members.voters, &members.outgoing, &members.learners}) {
        for (broker::Member& member : *set) {
            member.id = broker::BrokerId{reader.le<std::uint32_t>()};
            member.disk = broker::DiskUuid{reader.le<std::uint64_t>()};
        }
    }
    return reader.ok() ? std::optional{members} : std::nullopt;
}

}  // namespace brokersim
