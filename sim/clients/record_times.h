// RecordTimes: which timestamp a producer gave to each record.
//
// Probers choose the times of their lookups from these timestamps, and rule B17 checks the answers
// against them. Brokers and files hold them only inside batches, which may be compressed.
#pragma once

#include "broker_core/base/random.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace brokersim {

class RecordTimes {
public:
    using Batch = std::vector<std::int64_t>;  // ms, in the order of the records

    explicit RecordTimes(std::size_t partitions) : partitions_(partitions) {}

    /// Makes producers report their batches from now on. Only runs with offset lookups need that.
    void keep() { is_kept_ = true; }
    [[nodiscard]] bool is_kept() const { return is_kept_; }
    /// Records the timestamps of a batch that a producer is about to send.
    void add(std::uint32_t partition, std::uint32_t batch_crc, Batch times);
    /// The timestamps of the batch with this checksum; nullptr if there is none, or if different
    /// batches share the checksum.
    [[nodiscard]] const Batch* of(std::uint32_t partition, std::uint32_t batch_crc) const;
    /// The timestamp of a random record sent to the partition; nullopt if there is none yet.
    [[nodiscard]] std::optional<std::int64_t> draw(std::uint32_t partition,
                                                   broker::Random& random) const;

private:
    struct Partition {
        std::map<std::uint32_t, Batch> batches;  // by checksum; empty after a collision
        std::vector<std::int64_t> all;           // the timestamps of all records, in the order sent
    };

    bool is_kept_ = false;
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
