// BatchWriter: writes the record batches of simulated producers (Kafka, "Message format", v2).
//
// It shares no code with the broker's batches, so that a mistake in their layout cannot cancel out.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>
#include <optional>

namespace brokersim {

class BatchWriter {
public:
    struct Header {
        std::int64_t producer_id = -1;
        std::int16_t producer_epoch = -1;
        std::int32_t base_sequence = -1;
        std::int32_t leader_epoch = -1;  // the broker replaces it
        bool has_append_time = false;
    };
    struct Record {
        std::optional<broker::ByteSpan> key;
        broker::ByteSpan value;
        std::int64_t timestamp_ms = 0;
        bool has_headers = false;  // one with a value, and one with null
    };

    /// Replaces the content of `target`, which must outlive this object.
    BatchWriter(broker::Bytes& target, const Header& header);

    void add(const Record& record);
    /// Requires a record.
    void finish();

private:
    broker::Bytes& target_;
    Header header_;
    std::int32_t count_ = 0;
    std::int64_t first_ms_ = 0;
    std::int64_t latest_ms_ = 0;
};

/// Makes a complete batch state this maximum timestamp, whatever its records have.
void misstate_max_timestamp(broker::Bytes& batch, std::int64_t timestamp_ms);

}  // namespace brokersim
