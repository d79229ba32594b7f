// FetchedRecords: the records of one fetch response, and the offsets that could not be read.
//
// Control batches and damaged ones move the position of a reader like all others.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/partition/record_batch.h"
#include "reports/history.h"
#include "sim/clients/recorder.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class FetchedRecords {
public:
    explicit FetchedRecords(Recorder& recorder) : recorder_{recorder} {}

    /// Parses the batches of a response, replacing the previous result. from: the requested offset;
    /// earlier records are skipped. position: the reader's next offset.
    void read(broker::ByteSpan batches, std::int64_t from, std::int64_t position);

    /// The reader's next offset, after all that was read.
    [[nodiscard]] std::int64_t position() const { return position_; }
    [[nodiscard]] const std::vector<reports::Record>& records() const { return records_; }
    /// The base offset of each control batch.
    [[nodiscard]] const std::vector<std::int64_t>& control() const { return control_; }
    /// Offsets in damaged batches.
    [[nodiscard]] const std::vector<std::int64_t>& corrupt() const { return corrupt_; }

private:
    /// Records the offsets of a damaged batch of `size` bytes, and skips them.
    void note_corrupt(const broker::partition::RecordBatchView& header, std::uint64_t size);

    Recorder& recorder_;
    std::int64_t position_ = 0;
    std::vector<reports::Record> records_;
    std::vector<std::int64_t> control_;
    std::vector<std::int64_t> corrupt_;
};

}  // namespace brokersim
