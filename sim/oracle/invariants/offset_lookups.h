// OffsetLookups: whether a client that looks up an offset is told the right one. Checks B17.
//
// The truth is the committed log and the timestamps that producers gave to its records. A leader
// may give its answer by any commit index that it had between the arrival of the request and the
// departure of the answer: the answer may have waited for a proof of leadership, for the disk, or
// for its turn in the connection. So a leader that was replaced without noticing is held to what it
// knew, and to no more.
//
// Beyond the damage budget a replica can have deleted records whose deletion is lost. What its
// snapshot covers is gone there, whatever the committed log says.
#pragma once

#include "broker_core/protocol/list_offsets.h"
#include "sim/devices/connection.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class OffsetLookups : Checker {
public:
    explicit OffsetLookups(const Evidence& evidence);

    /// An answer without an error leaves its leader. least: behind the last record that the answer
    /// must take into account; 0: none. first_term: the earliest term in which it may have been
    /// made.
    void on_answer(const RequestTag& tag,
                   const broker::protocol::ListOffsetsPartitionResponse& part, std::uint32_t node,
                   const broker::Replica& leader, std::int64_t least, Term first_term);

private:
    struct Answer {
        std::int64_t offset = -1;
        std::int64_t timestamp_ms = -1;

        friend bool operator==(const Answer&, const Answer&) = default;
    };
    /// What producers said of a committed entry.
    struct Stamped {
        std::uint64_t chain = 0;                    // of the entry: else it is another one by now
        const RecordTimes::Batch* times = nullptr;  // control entries have none
        std::int64_t latest_ms = 0;
        /// The largest timestamp of all entries up to this one; INT64_MAX if one is unknown.
        std::int64_t latest_so_far_ms = INT64_MIN;
    };

    /// The offset of the answer is right; so must its leader epoch be. first_commit, first_term:
    /// the earliest state in which the leader may have answered.
    void check_epoch(const RequestTag& tag,
                     const broker::protocol::ListOffsetsPartitionResponse& part, std::uint32_t node,
                     const broker::Replica& leader, LogIndex first_commit, Term first_term);
    /// The right answer by the committed log up to `commit`, if the records begin at `start`.
    /// nullopt: there is a batch of unknown timestamps on the way to it.
    [[nodiscard]] std::optional<Answer> right_answer(PartitionId partition,
                                                     std::int64_t timestamp_ms, LogIndex commit,
                                                     std::int64_t start);
    [[nodiscard]] std::optional<Answer> find_by_time(PartitionId partition,
                                                     std::int64_t timestamp_ms, LogIndex commit,
                                                     std::int64_t start);
    /// Looks up the timestamps of entries that are new in the committed log.
    void read_times(PartitionId partition, LogIndex last);

    const RecordTimes* times_;
    std::vector<std::vector<Stamped>> stamped_;  // by partition, then by index - 1
};

}  // namespace brokersim
