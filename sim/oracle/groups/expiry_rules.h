// ExpiryRules: when offsets and generations may expire, and when they must. It reads no time that a
// coordinator has stored.
//
// Never early: an offset may go only while its group has no members, and once its retention has
// passed by the true time or by the coordinators' monotonic clocks. These rules tell the ledger of
// such offsets, so that G3 reports the loss of any other.
//
//   L8.expiry  a coordinator with a working log keeps an offset of an empty group, or the
//   generation
//              of a group without members and offsets, beyond its retention. The coordinator's own
//              term counts in full, and each earlier one by half, after its first moment
#pragma once

#include "broker_core/groups/offset_table.h"
#include "sim/oracle/groups/commit_ledger.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

namespace brokersim {

class ExpiryRules : Checker {
public:
    ExpiryRules(const Evidence& evidence, CommitLedger& commits)
        : Checker{evidence}, offsets_{evidence.offsets.value()}, commits_{commits} {}

    void on_arrival(const GroupCall& call);
    /// A step of a broker that serves the groups. place: that of the step.
    void on_step(const AtBroker& at, const CoordinatorView& view, const LogPlace& place);
    void on_loss() { kept_.clear(); }

private:
    struct Commit {
        Duration arrived;  // by `elapsed_`
        std::optional<Duration> retention;
    };
    /// An offset, by its group, partition and metadata; without the latter two, a generation.
    using Item = std::tuple<std::string, broker::groups::TopicPartition, std::string>;
    struct Age {
        Duration earlier;  // counted in earlier terms
        Time since;        // by the present coordinator's clock
    };

    void allow_expiry(const CoordinatorView& view, const LogPlace& place);
    /// Follows what the empty groups keep. is_idle: the log has committed all, and takes more.
    void check_kept(const AtBroker& at, const CoordinatorView& view, bool is_idle);

    PartitionId offsets_;
    CommitLedger& commits_;
    std::map<std::string, Commit, std::less<>> asked_;  // by metadata, which is unique
    /// An upper bound of the time that has passed, by any clock that may count.
    Duration elapsed_;
    Time stepped_at_;  // the true time of the last step
    std::map<std::uint32_t, std::pair<broker::Term, Time>>
        clocks_;                                // of each node at its last step
    std::map<std::string, Duration> occupied_;  // `elapsed_` when the log last had a member stored
    // Of the latest coordinator.
    LogPlace latest_;
    Time resumed_at_;
    Time idle_at_;
    std::map<Item, Age> kept_;
};

}  // namespace brokersim
