// Checker: the base of each class that checks rules. events.h says how it subscribes to events.
#pragma once

#include "sim/oracle/budgets.h"
#include "sim/oracle/events.h"
#include "sim/oracle/model/model.h"
#include "sim/oracle/model/quorum.h"

#include <deque>

namespace brokersim {

struct AdminCall;
class RecordTimes;
class Trace;

/// The inputs of the checkers, and their list of violations. All must outlive the checkers.
struct Evidence {
    const broker::Topics& topics;
    const broker::Tuning& tuning;
    const Model& model;
    Violations& violations;
    const VirtualNetwork* network = nullptr;       // required once a request arrives
    const RecordTimes* times = nullptr;            // nullptr: those of records are unknown
    const std::deque<AdminCall>* calls = nullptr;  // nullptr: the run has no administrator
    std::optional<PartitionId> offsets = {};       // of consumer groups, if the run has any
    Trace* trace = nullptr;
};

/// A checker with a `static bool applies(const Evidence&)` exists only in runs where that holds.
class Checker {
public:
    explicit Checker(const Evidence& evidence)
        : topics_{evidence.topics},
          tuning_{evidence.tuning},
          model_{evidence.model},
          disks_{evidence.model.disks},
          violations_{evidence.violations},
          network_{evidence.network} {}

protected:
    /// Counts a check, and reports a violation unless `holds`: see sim/rules/report.h.
    template <class... Arguments>
    [[gnu::always_inline]] bool require(RuleId id, bool holds, Culprit culprit,
                                        fmt::format_string<const Arguments&...> predicate,
                                        const Arguments&... arguments) const {
        return brokersim::require(violations_, id, holds, culprit, predicate, arguments...);
    }
    bool charge(const CounterBudget& budget, std::uint64_t count, const AtPartition& at) const {
        return brokersim::charge(violations_, tuning_, budget, {count, at.node, at.model.name});
    }
    /// The node on its present disk.
    [[nodiscard]] broker::Member member(std::uint32_t node) const {
        return {broker::BrokerId{node}, disks_.disk_of(node)};
    }

    const broker::Topics& topics_;
    const broker::Tuning& tuning_;
    const Model& model_;
    const DiskTruth& disks_;
    Violations& violations_;
    const VirtualNetwork* network_;
};

/// The state that a checker keeps for each replica. Every state begins as T{}.
template <class T>
class PerReplica {
public:
    explicit PerReplica(const broker::Topics& topics)
        : partitions_{topics.partitions().size()}, states_(partitions_ * topics.brokers()) {}

    [[nodiscard]] T& at(std::uint32_t node, PartitionId partition) {
        return states_[(node - 1) * partitions_ + partition.value()];
    }
    [[nodiscard]] T& operator[](const AtPartition& event) { return at(event.node, event.model.id); }
    /// Resets the states of all replicas of the node.
    void reset(std::uint32_t node) {
        std::ranges::fill(std::span{states_}.subspan((node - 1) * partitions_, partitions_), T{});
    }

private:
    std::size_t partitions_;
    std::vector<T> states_;
};

/// The row of a member; appends one if there is none. Row: has the field `member` first.
template <class Row>
Row& row_of(std::vector<Row>& rows, const broker::Member& member) {
    auto const at = std::ranges::find(rows, member, &Row::member);
    return at != rows.end() ? *at : rows.emplace_back(Row{member});
}

/// The leader's record of a follower; nullptr: it has none.
inline const broker::raft::Peer* peer_of(const AtReplica& leader, const broker::Member& member) {
    auto const at = std::ranges::find(leader.leader().peers(), member, &broker::raft::Peer::member);
    return at == leader.leader().peers().end() ? nullptr : &*at;
}

}  // namespace brokersim
