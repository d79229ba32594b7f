// The batches of a fetch response, checked as a client checks them.
#include "sim/clients/fetched_records.h"

#include "sim/clients/batch_compression.h"

#include <algorithm>

namespace brokersim {

namespace partition_ns = broker::partition;
using broker::ByteSpan;

namespace {

// The smallest record: length, attributes, two deltas and three lengths, one byte each (KIP-98).
constexpr std::uint64_t record_bytes_min = 7;

}  // namespace

void FetchedRecords::note_corrupt(const partition_ns::RecordBatchView& header, std::uint64_t size) {
    // The batch header may be damaged, too. So the record count is capped at what fits into the
    // batch, and if the base offset is wrong, only the reader's position is marked unreadable.
    auto const room = static_cast<std::int64_t>(size / record_bytes_min);
    std::int64_t first = header.base_offset().value();
    std::int64_t last = first + std::clamp<std::int64_t>(header.last_offset_delta(), 0, room);
    if (first > position_ || last < position_) {
        first = position_;
        last = first;
    }
    for (std::int64_t offset = first; offset <= last; ++offset) {
        corrupt_.push_back(offset);
    }
    position_ = last + 1;
}

[[gnu::flatten]] void FetchedRecords::read(ByteSpan batches, std::int64_t from,
                                           std::int64_t position) {
    position_ = position;
    records_.clear();
    control_.clear();
    corrupt_.clear();
    std::uint64_t const whole = batches.size();
    while (batches.size() >= partition_ns::batch_header_size_bytes) {
        partition_ns::RecordBatchView const header{batches};
        std::int64_t const length = header.length_bytes();
        std::uint64_t const size = partition_ns::batch_length_overhead_bytes +
                                   static_cast<std::uint64_t>(std::max<std::int64_t>(length, 0));
        if (length < 0 || size > batches.size()) {
            // A response may end with a partial batch, but a partial first batch is corrupt.
            if (whole == batches.size()) {
                note_corrupt(header, 0);
            }
            break;
        }
        ByteSpan const bytes = batches.first(size);
        batches = batches.subspan(size);
        std::int64_t const base = header.base_offset().value();
        partition_ns::BatchResult const batch = partition_ns::validate_served(
            bytes, partition_ns::BatchPosition{header.base_offset(), header.leader_epoch()});
        if (!batch) {
            note_corrupt(header, size);
            continue;
        }
        if (batch->is_control()) {
            control_.push_back(base);
        } else {
            BatchRecords reader{*batch};
            for (partition_ns::Record record; reader.next(record);) {
                std::int64_t const offset = reader.offset().value();
                if (offset < from) {
                    continue;  // the first batch may begin before the requested offset
                }
                ByteSpan const value = record.value.value_or(ByteSpan{});
                records_.push_back(reports::Record{offset, recorder_.value_read(value)});
            }
        }
        position_ = std::max(position_, batch->last_offset().value() + 1);
    }
}

}  // namespace brokersim
