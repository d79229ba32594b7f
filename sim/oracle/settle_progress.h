// SettleProgress: tells whether a cluster that has not settled yet is getting closer.
//
// Each measure counts only when it passes its highest value so far, and each is bounded by the work
// that the run has left. So endless elections, restarts and transfers are no progress.
#pragma once

#include "sim/oracle/oracle.h"

#include <map>
#include <tuple>

namespace brokersim {

/// The longest that replicating one entry takes without faults.
Duration longest_round(const Setting& setting);

class SettleProgress {
public:
    explicit SettleProgress(const Oracle& oracle) : oracle_{oracle} {}

    /// How long the cluster may make no progress: the longest timeout of the run, twenty elections
    /// and many round trips. It does not depend on the data.
    [[nodiscard]] Duration window() const;
    /// Since the last call.
    [[nodiscard]] bool has_advanced();
    /// The producers and groups have finished. On the first call, all that the logs hold by now
    /// becomes work for the followers, including the offsets that groups committed since the heal.
    void on_clients_done();

private:
    enum class Measure : std::uint8_t {
        operations_before,
        recovery,
        removed_files,
        stored,
        confirmed,
        chunks
    };
    /// A measure, a host, a partition, and a number that tells the attempts apart.
    using Key = std::tuple<Measure, std::uint32_t, std::uint32_t, std::uint64_t>;
    /// A host at first sight.
    struct Start {
        std::uint32_t incarnation = 0;
        std::uint64_t files = 0;
        std::uint64_t removed_files = 0;
        std::uint64_t bytes = 0;
    };
    struct LogWork {
        LogIndex end;  // that of the log at first sight, or its last batch of a client
        std::pair<LogIndex, Term> searched = {};  // the last entry at the last look
    };
    struct Transfer {
        std::uint64_t offset = 0;
        std::uint64_t restarts = 0;
    };

    void note(const Key& key, std::uint64_t value);
    void look_at_disk(const Host& host);
    void look_at_replica(const Host& host, const broker::Replica& replica);

    const Oracle& oracle_;
    std::map<Key, std::uint64_t> highest_;
    std::map<std::uint32_t, Start> starts_;                                // by host
    std::map<std::pair<std::uint32_t, PartitionId>, Transfer> transfers_;  // by follower
    std::map<std::pair<PartitionId, std::uint32_t>, LogWork> work_;        // by partition and host
    bool are_clients_done_ = false;
    bool has_advanced_ = false;
};

}  // namespace brokersim
