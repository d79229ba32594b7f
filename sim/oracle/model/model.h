// Model: the truth that rules compare brokers with. It holds what is on each disk, what the disks
// have legally lost, and what each partition has promised.
#pragma once

#include "broker_core/broker/partition_state.h"
#include "sim/oracle/disk_truth.h"
#include "sim/oracle/model/partition_model.h"

namespace brokersim {

class Model {
public:
    Model(const broker::Topics& topics, const broker::Tuning& tuning)
        : disks{topics.brokers(), static_cast<std::uint32_t>(topics.partitions().size()),
                [this](PartitionId partition, LogIndex last, Term term) {
                    return (*this)[partition].links_of(last, term);
                },
                tuning.wal.durability},
          losses{topics.brokers(), static_cast<std::uint32_t>(topics.partitions().size()),
                 tuning.wal.durability, disks} {
        partitions.reserve(topics.partitions().size());
        for (const broker::PartitionInfo& info : topics.partitions()) {
            partitions.emplace_back(topics, info.id, losses,
                                    broker::producer_options(tuning.broker));
        }
    }

    PartitionModel& operator[](PartitionId partition) { return partitions[partition.value()]; }
    const PartitionModel& operator[](PartitionId partition) const {
        return partitions[partition.value()];
    }

    DiskTruth disks;
    LossLedger losses;
    std::vector<PartitionModel> partitions;
};

}  // namespace brokersim
