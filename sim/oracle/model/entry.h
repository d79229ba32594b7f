// EntryInfo: what the model keeps of a log entry. It reads the entry's bytes with its own code.
#pragma once

#include "broker_core/raft/configuration.h"
#include "sim/oracle/disk/folded_log.h"

#include <array>
#include <optional>

namespace brokersim {

using broker::raft::Configuration;

/// Fields marked "so far" sum up the log up to and including this entry.
struct EntryInfo {
    Term term;
    std::uint64_t chain = 0;      // so far: the hash of all entries
    std::int64_t end_offset = 0;  // so far: the Kafka offset behind the last record
    std::int64_t clock_ms = 0;    // so far: the marks of the producer clock
    std::int64_t log_start = 0;   // so far: the first offset that no entry has deleted
    // These fields describe a batch.
    std::int64_t latest_ms = 0;  // its largest timestamp
    std::int64_t producer = -1;  // -1: not idempotent
    std::uint32_t batch_crc = 0;
    std::uint32_t batch_bytes = 0;
    std::int32_t first_sequence = 0;
    std::int16_t producer_epoch = 0;

    bool control = false;
    bool ends = false;                   // so far: an entry deletes the partition
    bool counts_records = false;         // so far: control entries take no offset any more
    std::array<std::byte, 7> padding{};  // so that SharedLog can compare blocks as bytes

    [[nodiscard]] bool takes_offsets() const { return !control || !counts_records; }
    friend bool operator==(const EntryInfo&, const EntryInfo&) = default;
};
static_assert(std::has_unique_object_representations_v<EntryInfo>);

/// The entry behind `before`, without its term and chain. payload: at least the batch's header.
EntryInfo read_entry(const EntryInfo& before, bool control, broker::ByteSpan payload);
/// The members that a control entry names, if it is a configuration.
std::optional<Configuration> read_members(broker::ByteSpan payload);

}  // namespace brokersim
