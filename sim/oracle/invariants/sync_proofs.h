// SyncProofs: a log records how far it is synced. Checks R24.unproven.
//
// A recovery tells damage from a torn tail only by these records (disk/proven_frames.h), and damage
// faults spare the frames that lack one. So a log that records nothing would pass all other rules.
// Each frame must prove the frames that were synced when it was appended; with wal.frontier_slot,
// the hard state must prove each synced frame; with wal.track_newest_segment, it must name each
// segment that has received one. The rule samples one frame in sixteen.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>

namespace brokersim {

class SyncProofs : Checker {
public:
    SyncProofs(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, tuning_{tuning.wal}, samples_{topics_} {}

    void on(const LogChanged& event) {
        const auto& [node, replica, fact] = event;
        constexpr std::uint64_t sampled_every = 16;
        if (fact.kind != broker::FactKind::appended) {
            samples_.at(node, fact.partition) = {};
        } else if (fact.last.value() % sampled_every == 0) {
            take_sample(node, replica, fact.last);
        }
    }

private:
    struct Sample {
        LogIndex appended;  // 0: none
        LogIndex synced;    // at that time
    };

    /// Checks the sample before, once that is synced.
    void take_sample(std::uint32_t node, const broker::Replica& replica, LogIndex appended);
    void check(std::uint32_t node, PartitionId partition, const Sample& sample);

    broker::WalTuning tuning_;
    PerReplica<Sample> samples_;
};

}  // namespace brokersim
