// MetadataAnswers: what clients assume of the metadata of a partition.
//
//   B13.metadata  its parts contradict each other, however old it is
//   B13.stale     a response that waited names another leader than its broker knows when it leaves
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <cstdint>

namespace brokersim {

/// Describes the flaw of a partition in this broker's answer; nullptr if it has none.
const char* metadata_flaw(const broker::protocol::MetadataResponse& answer,
                          const broker::protocol::MetadataPartition& named, std::int32_t broker);

class MetadataAnswers : Checker {
public:
    explicit MetadataAnswers(const Evidence& evidence) : Checker{evidence} {}

    void on(const MetadataAnswered& event);

private:
    void check_named_leader(std::uint32_t node, PartitionId partition, std::int32_t named,
                            broker::BrokerId known);
};

}  // namespace brokersim
