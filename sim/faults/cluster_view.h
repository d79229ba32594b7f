// ClusterView: the read-only view of brokers and partitions that faults, targets and triggers use.
#pragma once

#include "broker_core/base/ids.h"
#include "faults/fault.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

constexpr std::uint32_t bit_of(ArmOn work) {
    return 1U << static_cast<unsigned>(work);
}

/// Counts the events that have reached a host so far, with or without faults. They show whether a
/// fault had anything to act on.
struct Activity {
    std::uint64_t events = 0;              // datagrams and disk completions, paused or not
    std::uint64_t steps = 0;               // steps of the node
    std::uint64_t steps_with_effects = 0;  // steps that sent a message or used the disk
    std::uint64_t close_events = 0;        // events that came while a slow CPU would still be busy
    std::uint64_t timers = 0;              // deadlines served
    std::uint64_t disk_met = 0;            // disk operations that a stall could have held
    std::uint64_t disk_timed = 0;          // disk operations that take time
    std::uint64_t transfers = 0;           // TimeoutNow messages received
};

/// The members of a partition. Each list is ascending.
struct ReplicaSet {
    std::vector<broker::Member> voters;
    std::vector<broker::Member> outgoing;  // the former voters, while both sets decide together
    std::vector<broker::Member> learners;

    [[nodiscard]] bool joint() const { return !outgoing.empty(); }
    [[nodiscard]] bool is_voter(const broker::Member& member) const {
        return std::ranges::contains(voters, member) || std::ranges::contains(outgoing, member);
    }
    [[nodiscard]] bool contains(const broker::Member& member) const {
        return is_voter(member) || std::ranges::contains(learners, member);
    }
};

inline std::vector<broker::BrokerId> brokers_of(const std::vector<broker::Member>& members) {
    std::vector<broker::BrokerId> ids(members.size());
    std::ranges::transform(members, ids.begin(), &broker::Member::id);
    return ids;
}

/// The state of a partition as its leader reports it.
struct PartitionView {
    std::uint32_t leader = 0;
    ReplicaSet members;
    broker::Offset log_start;
    /// Empty until the leader has committed an entry of its own term.
    std::optional<broker::Offset> high_watermark;
};

class ClusterView {
public:
    ClusterView() = default;
    ClusterView(const ClusterView&) = delete;
    ClusterView& operator=(const ClusterView&) = delete;
    virtual ~ClusterView() = default;

    [[nodiscard]] virtual std::uint32_t brokers() const = 0;
    /// Whether the broker is running, and not in a graceful stop.
    [[nodiscard]] virtual bool is_up(std::uint32_t host) const = 0;
    /// Whether the broker's process exists, even if it is in a graceful stop.
    [[nodiscard]] virtual bool is_running(std::uint32_t host) const = 0;
    /// Whether the broker has finished recovery.
    [[nodiscard]] virtual bool is_serving(std::uint32_t host) const = 0;
    /// Whether the broker has failed and will not start again in this run.
    [[nodiscard]] virtual bool is_failed(std::uint32_t host) const = 0;
    [[nodiscard]] virtual std::uint32_t incarnation(std::uint32_t host) const = 0;
    [[nodiscard]] virtual const Activity& activity(std::uint32_t host) const = 0;
    /// The numbers of disk operations that the host has submitted and completed.
    [[nodiscard]] virtual std::uint64_t disk_activity(std::uint32_t host) const = 0;
    [[nodiscard]] virtual std::uint64_t disk_completions(std::uint32_t host) const = 0;
    /// Returns those of `kinds` that the host has in flight now. Both are masks of bit_of(ArmOn).
    [[nodiscard]] virtual std::uint32_t in_flight(std::uint32_t host,
                                                  std::uint32_t kinds) const = 0;

    [[nodiscard]] virtual std::uint32_t partitions() const = 0;
    /// The broker that leads with the highest term.
    [[nodiscard]] virtual std::optional<std::uint32_t> leader_of(std::uint32_t partition) const = 0;
    /// The voters at the creation of the partition.
    [[nodiscard]] virtual const std::vector<broker::BrokerId>& replicas_of(
        std::uint32_t partition) const = 0;
    /// The current voters, ascending, from the leader's configuration or else the newest known one.
    /// Includes the outgoing voters of a joint configuration, except on real brokers.
    [[nodiscard]] virtual std::vector<std::uint32_t> voters_of(std::uint32_t partition) const = 0;
    /// The hosts, ascending, that have this role in the partition: candidate, learner, lagging,
    /// tiebreaker or former_leader.
    [[nodiscard]] virtual std::vector<std::uint32_t> hosts_in_role(
        TargetKind role, std::uint32_t partition) const = 0;
    /// The leader's view of the partition; empty if there is no leader.
    [[nodiscard]] virtual std::optional<PartitionView> partition_view(
        std::uint32_t partition) const = 0;
    /// The broker with its current disk, as Raft configurations name it.
    [[nodiscard]] virtual broker::Member member(std::uint32_t host) const = 0;
    /// Whether the broker's original disk has been replaced.
    [[nodiscard]] virtual bool has_new_disk(std::uint32_t host) const = 0;
    /// Whether the partition may be placed on this broker.
    [[nodiscard]] virtual bool may_hold(std::uint32_t host, std::uint32_t partition) const = 0;
    /// The newest configuration that a running replica or the committed log holds; empty if no
    /// replica serves.
    [[nodiscard]] virtual std::optional<ReplicaSet> newest_members(
        std::uint32_t partition) const = 0;
    [[nodiscard]] virtual broker::Duration largest_election_timeout() const = 0;
};

}  // namespace brokersim
