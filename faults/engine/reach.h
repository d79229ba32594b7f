// FaultReach: all that a fault can see of a run and do to it. Hosts and clients are 0-based.
//
// The simulation of the broker, that of another system, and a live run each implement these
// interfaces, so one implementation of a fault serves all three.
#pragma once

#include "broker_core/base/hard_state.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/tuning.h"
#include "broker_core/env/admin_request.h"
#include "faults/budget.h"
#include "faults/fault_type.h"
#include "sim/devices/disk_file.h"
#include "sim/engine/strengths.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace brokersim {

class HostClock;
class Scheduler;
class VirtualDisk;
class VirtualNetwork;
namespace sys {
class Process;
}

constexpr std::uint32_t bit_of(ArmOn work) {
    return 1U << static_cast<unsigned>(work);
}

/// The default of a call that only some kinds of run serve. The parser and `live` keep the faults
/// that need it out of the other plans, so any call is a bug in the harness.
[[noreturn]] void unsupported();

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
    std::uint64_t bytes_from_clients = 0;
    std::uint64_t bytes_to_clients = 0;
    std::uint64_t bytes_from_peers = 0;
    std::uint64_t bytes_to_peers = 0;  // that have arrived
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
    /// All members, ascending.
    [[nodiscard]] std::vector<broker::Member> all() const;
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

/// The read-only view of brokers and partitions that faults, targets and triggers use.
class ClusterView {
public:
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
    /// tiebreaker, former_leader, or leader in its own view.
    [[nodiscard]] virtual std::vector<std::uint32_t> hosts_in_role(
        TargetKind /*role*/, std::uint32_t /*partition*/) const {
        unsupported();
    }
    /// The leader's view of the partition; empty if there is no leader.
    [[nodiscard]] virtual std::optional<PartitionView> partition_view(
        std::uint32_t partition) const = 0;
    /// The broker with its current disk, as Raft configurations name it.
    [[nodiscard]] virtual broker::Member member(std::uint32_t host) const = 0;
    /// Whether the broker's original disk has been replaced.
    [[nodiscard]] virtual bool has_new_disk(std::uint32_t /*host*/) const { return false; }
    /// Whether the partition may be placed on this broker.
    [[nodiscard]] virtual bool may_hold(std::uint32_t /*host*/, std::uint32_t /*partition*/) const {
        return true;
    }
    /// The newest configuration that a running replica or the committed log holds; empty if no
    /// replica serves.
    [[nodiscard]] virtual std::optional<ReplicaSet> newest_members(
        std::uint32_t /*partition*/) const {
        unsupported();
    }

    // Only conditions ask these.
    /// The in-sync replicas, as the leader reports them; none without a leader.
    [[nodiscard]] virtual std::vector<std::uint32_t> in_sync_of(std::uint32_t /*partition*/) const {
        unsupported();
    }
    /// The last index in the host's log; nullopt if that is not known now.
    [[nodiscard]] virtual std::optional<std::uint64_t> log_end(std::uint32_t /*host*/,
                                                               std::uint32_t /*partition*/) const {
        unsupported();
    }
    /// A number of Process::show_state(); nullopt if the host shows none of that name now.
    [[nodiscard]] virtual std::optional<std::int64_t> shown_by(std::uint32_t /*host*/,
                                                               std::string_view /*name*/) const {
        unsupported();
    }

    [[nodiscard]] virtual broker::Duration largest_election_timeout() const = 0;
};

/// Starts, stops, crashes and constrains processes.
class ProcessControl {
public:
    virtual ~ProcessControl() = default;

    // start(), stop() and crash() return whether the host was in a state that allowed the call.
    virtual bool start(std::uint32_t host) = 0;
    /// Begins a graceful stop (SIGTERM).
    virtual bool stop(std::uint32_t host) = 0;
    virtual bool crash(std::uint32_t host, CrashKind kind,
                       CrashShape shape = CrashShape::drawn) = 0;
    /// Chooses the executable of the host's later processes.
    virtual void install(std::uint32_t /*host*/, BrokerVersion /*version*/) {}
    /// Crashes the host inside its next step that sends a message or uses the disk: the last
    /// effects of that step never happen. The fault `element` then counts as effective.
    virtual bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                               std::uint32_t element) = 0;
    /// Cancels crash_in_step() if it has not happened yet.
    virtual void spare(std::uint32_t host, std::uint32_t element) = 0;

    // The faults that need the following ones are refused for a system that lacks them.
    /// Limits the bytes of produce requests that the host's processes may hold in memory, until the
    /// fault `element` lifts its limit.
    virtual void limit_memory(std::uint32_t /*host*/, std::uint64_t /*bytes*/,
                              std::uint32_t /*element*/) {}
    virtual void lift_memory(std::uint32_t /*host*/, std::uint32_t /*element*/) {}
    /// Keeps the host's processes from binding their address until free_address(). Unless the
    /// conflict is `declared`, the first start that fails for this reason ends the run.
    virtual void take_address(std::uint32_t /*host*/, std::uint32_t /*element*/,
                              bool /*declared*/) {}
    virtual void free_address(std::uint32_t /*host*/, std::uint32_t /*element*/) {}
    /// Lets the running process of a user's system execute `task` in a step of its own, as soon as
    /// it takes events. If the task returns true, the fault `element` counts as effective.
    virtual void call(std::uint32_t /*host*/, std::uint32_t /*element*/,
                      const std::function<bool(sys::Process&)>& /*task*/) {}
};

/// The active faults that slow a host down, by resource.
struct Slowness {
    Strengths disk;    // factor on the duration of disk operations
    Strengths cpu;     // nanoseconds that each step takes
    Strengths timers;  // timer delays: the mean delay in nanoseconds
};

/// Pauses and slows machines, stalls their disks and changes their clocks.
class MachineControl {
public:
    virtual ~MachineControl() = default;

    /// Returns whether there was a process to pause. until: Time::never() if only the heal phase
    /// ends it.
    virtual bool pause(std::uint32_t host, broker::Time until, std::uint32_t element) = 0;
    /// Ends the pause or disk stall of this element; those of other elements continue.
    virtual void end_pause(std::uint32_t host, std::uint32_t element) = 0;
    virtual void end_stall(std::uint32_t /*host*/, std::uint32_t /*element*/) { unsupported(); }
    virtual void stall_disk(std::uint32_t /*host*/, broker::Time /*until*/,
                            std::uint32_t /*element*/) {
        unsupported();
    }
    [[nodiscard]] virtual HostClock& clock(std::uint32_t /*host*/) { unsupported(); }
    /// Call after each change of a clock, to reschedule the host's timers.
    virtual void clock_changed(std::uint32_t /*host*/) { unsupported(); }
    [[nodiscard]] virtual Slowness& slowness(std::uint32_t /*host*/) { unsupported(); }
};

/// Bytes of a file that are to be damaged.
struct Spot {
    std::uint32_t inode = 0;
    std::uint64_t offset = 0;
    std::uint64_t length = 0;
};

class DiskControl {
public:
    virtual ~DiskControl() = default;

    [[nodiscard]] virtual VirtualDisk& disk(std::uint32_t /*host*/) { unsupported(); }
    [[nodiscard]] virtual broker::Durability durability() const { unsupported(); }
};

/// Damage needs a model of the files, which tells how much of it a correct system survives.
class DamageControl : public DiskControl {
public:
    /// The spots of one kind in the files of a replica, oldest first. They follow from what the
    /// disk holds, never from what a recovery can notice. where: neither `any` nor `anywhere`.
    [[nodiscard]] virtual std::vector<Spot> spots(std::uint32_t host, std::uint32_t partition,
                                                  DamageAt where) const = 0;
    /// The whole frames of a replica that are durable, in the order of its log.
    [[nodiscard]] virtual std::vector<Spot> frames(std::uint32_t host,
                                                   std::uint32_t partition) const = 0;
    struct Stored {
        broker::HardState state;
        bool has_written = false;  // whether the files hold an entry, synced or not
        bool has_stored = false;   // whether they hold one that counts as stored
    };
    [[nodiscard]] virtual Stored stored(std::uint32_t host, std::uint32_t partition) const = 0;
    /// Whether the damage budget allows damage to this disk now, for every partition on it. A
    /// caller that gets permission must do the damage at once: if the scenario allows exceeding the
    /// budget, this call already records the excess. by: the fault, for reports.
    [[nodiscard]] virtual BudgetAnswer ask_budget(std::uint32_t host, DamageClass damage,
                                                  std::string_view by) = 0;
    /// Like ask_budget(), but records nothing and grants no permission.
    [[nodiscard]] virtual BudgetAnswer peek_budget(std::uint32_t host,
                                                   DamageClass damage) const = 0;
    /// Whether max_damaged allows damage to all of these disks at once.
    [[nodiscard]] virtual BudgetAnswer peek_max_damaged(
        std::span<const std::uint32_t> hosts) const = 0;
    /// Records that the caller is doing damage beyond the budget now.
    virtual void pass_budget(std::uint32_t host, DamageClass damage, std::string_view by,
                             std::string_view why) = 0;
    /// Whether the scenario allows damage beyond the budget.
    [[nodiscard]] virtual bool may_exceed_budget() const = 0;
    /// Cuts the host's power and replaces the content of its disk. The host stays down.
    virtual void replace_disk(std::uint32_t host, const DiskImage& image, bool new_identity) = 0;
    /// Records that an operator has removed the damage that kept the broker from starting.
    virtual void repair(std::uint32_t host) = 0;
};

/// The broker on which an operator runs `brokerd --force-leader`, and the term that the operator
/// passes to it.
struct ForcedOrder {
    std::uint32_t host = 0;
    broker::Term highest_term;  // the highest term of any replica

    friend bool operator==(const ForcedOrder&, const ForcedOrder&) = default;
};

/// Tells which topics exist, and makes the requests that only a simulation can make.
class TopicControl {
public:
    virtual ~TopicControl() = default;

    /// Partitions that exist now, ascending; some are created during the run.
    [[nodiscard]] virtual const std::vector<std::uint32_t>& existing_partitions() const = 0;
    /// Topics of which some partition exists, ascending.
    [[nodiscard]] virtual std::vector<std::uint32_t> existing_topics() const { unsupported(); }
    /// The partitions of a topic, including those that do not exist now.
    [[nodiscard]] virtual std::vector<std::uint32_t> partitions_of(std::uint32_t /*topic*/) const {
        unsupported();
    }
    /// The first existing topic with this name. "orders" also matches "orders#2", a topic that was
    /// created again under that name.
    [[nodiscard]] virtual std::optional<std::uint32_t> topic_named(
        std::string_view /*name*/) const {
        return std::nullopt;
    }

    /// Asks a broker to create a partition that it does not hold. Returns whether it accepted.
    virtual bool create_partition(std::uint32_t /*host*/, std::uint32_t /*partition*/,
                                  std::uint32_t /*element*/) {
        unsupported();
    }
    /// Sends an admin request to the partition's leader, bypassing the Kafka protocol. Returns
    /// whether the broker accepted it.
    virtual bool administrate(const broker::AdminRequested& request) = 0;
    /// Records that an accepted deletion will not be retried, so the partition may survive.
    virtual void give_up_deletion(std::uint32_t /*partition*/) {}
    /// Forced reconfiguration: tells a broker that `left` are the only remaining voters. Returns
    /// whether it accepted.
    virtual bool force_members(std::uint32_t /*host*/, std::uint32_t /*partition*/,
                               const broker::ForceMembers& /*left*/, std::uint32_t /*element*/) {
        unsupported();
    }
    /// The host that an operator would force to lead; none unless the majority is lost.
    [[nodiscard]] virtual std::optional<ForcedOrder> replica_to_force(
        std::uint32_t /*partition*/) const {
        return std::nullopt;
    }
};

/// What became of the workload's messages, as far as the history does not tell.
struct SendCounts {
    std::uint64_t never_sent = 0;
    std::uint64_t failed = 0;     // sent, and certainly not stored
    std::uint64_t too_large = 0;  // batches that a broker refused for their size
    std::uint64_t retries = 0;
};

/// The clients of a run, as its workload and its faults see them.
class ClientControl {
public:
    virtual ~ClientControl() = default;

    /// Clients are numbered producers first, then consumers, members and the harness's own.
    [[nodiscard]] virtual std::uint32_t count() const = 0;
    [[nodiscard]] virtual std::uint32_t producers_count() const = 0;
    /// As logs call it: "producer-1".
    [[nodiscard]] virtual std::string name_of(std::uint32_t client) const {
        return client < producers_count() ? "producer-" + std::to_string(client + 1)
                                          : "client-" + std::to_string(client + 1);
    }
    /// Makes a producer send its next message to the partition.
    virtual void send_next(std::uint32_t producer, std::uint32_t partition) = 0;
    /// All producers contact this host first from now on. Real clients choose by themselves.
    virtual void contact(std::uint32_t /*host*/) {}
    [[nodiscard]] virtual SendCounts counts() const = 0;
    /// Breaks the client's connections that have requests in flight, and returns their number.
    /// point: when the reset happens; if empty, the connections become half-open, so that data
    /// vanishes and neither side is notified. random: for the choices that `point` leaves open.
    virtual std::uint32_t break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                            broker::Random& random) = 0;
};

/// A reassignment that a fault asks the administrator's client to request (KIP-455).
struct MoveOrder {
    std::uint32_t element = 0;  // the fault that takes effect once a broker accepts
    broker::PartitionId partition;
    std::vector<broker::BrokerId> to;  // ascending
    /// Until then the client tries one broker after the other.
    broker::Time until = broker::Time::never();
    /// A second request, `second_after` the answer to the first. Empty: a cancellation.
    std::optional<std::vector<broker::BrokerId>> second;
    broker::Duration second_after;
};

/// Sends Kafka requests through the administrator's client.
class AdminControl {
public:
    virtual ~AdminControl() = default;

    /// pending: the client keeps asking, and reports the effect of the fault itself.
    enum class Reply : std::uint8_t { refused, pending, accepted };
    virtual Reply reassign(const MoveOrder& order) = 0;
    /// Sends the host one request, drawn from the seed. The element takes effect when the broker
    /// reads it. word: not `any`.
    virtual void request(std::uint32_t /*element*/, std::uint32_t /*host*/, RequestWord /*word*/,
                         std::uint64_t /*seed*/) {
        unsupported();
    }
};

/// Lets an operator act on a copy of the cluster (sim/drills/drill.h).
class DrillControl {
public:
    virtual ~DrillControl() = default;

    /// Runs the drill at once. Returns whether a rule has judged it. action: not `any`.
    virtual bool drill(std::uint32_t host, DrillAction action, std::uint64_t seed) = 0;
};

/// Acts on the members of consumer groups.
///
/// `group` is an index into RunConfig::groups. `member` counts through RunConfig::members, and then
/// through the producers, of which the transactional ones are processes too. A member is a
/// succession of instances, of which several run at once only if one was replaced while it stalled.
class MemberControl {
public:
    /// `config` must outlive the control.
    explicit MemberControl(const RunConfig& config) : run_{config} {}
    virtual ~MemberControl() = default;

    /// Whether the newest instance is in this phase. any: it runs, stalled or not.
    [[nodiscard]] virtual bool is_in(std::uint32_t member, MemberPhase phase) const = 0;
    /// Ends the newest instance without a commit or a LeaveGroup.
    virtual void crash(std::uint32_t member) = 0;
    /// Closes the newest instance gracefully.
    virtual void leave(std::uint32_t member) = 0;
    /// Starts a new instance, unless the newest one runs unstalled.
    virtual void start(std::uint32_t member) = 0;
    virtual void stall(std::uint32_t member, StallPart part) = 0;
    /// Holds back the next EndTxn until resume(), and then marks the fault `element` effective.
    virtual void delay_end(std::uint32_t /*member*/, std::uint32_t /*element*/) { unsupported(); }
    /// Ends the stalls of all instances of the member.
    virtual void resume(std::uint32_t member) = 0;
    /// seed: chooses another subscription; none: all topics again, also for later instances.
    virtual void resubscribe(std::uint32_t member, std::optional<std::uint64_t> seed) = 0;
    /// Sends an administrator's request; `action` is not `any`. Marks the fault `element` effective
    /// when a broker answers.
    virtual void administer(std::uint32_t element, std::uint32_t group, GroupAction action,
                            std::uint64_t seed) = 0;
    /// The host that coordinates the group now; by default the leader of the partition of offsets.
    [[nodiscard]] virtual std::optional<std::uint32_t> coordinator_of(
        std::uint32_t group, const ClusterView& cluster) const;

    [[nodiscard]] std::uint32_t group_count() const;
    [[nodiscard]] std::optional<std::uint32_t> group_named(std::string_view name) const;
    /// The members in `phase` that a target such as member(billing) or member(billing/2) may mean.
    [[nodiscard]] std::vector<std::uint32_t> candidates(const Target& target,
                                                        MemberPhase phase) const;
    /// The target that means only this member.
    [[nodiscard]] Target target_of(std::uint32_t member) const;
    /// The member's number among all clients (see ClientControl).
    [[nodiscard]] std::uint32_t client_of(std::uint32_t member) const;
    [[nodiscard]] std::uint32_t offsets_partition() const;

private:
    const RunConfig& run_;
};

struct FaultReach {
    ClusterView& cluster;
    ProcessControl& processes;
    MachineControl& machines;
    DiskControl& disks;
    TopicControl& topics;
    ClientControl& clients;
    VirtualNetwork& network;
    Scheduler& scheduler;
    // nullptr: the plan has no fault that needs it.
    DamageControl* damage = nullptr;
    DrillControl* drills = nullptr;
    AdminControl* admin = nullptr;
    MemberControl* members = nullptr;
};

}  // namespace brokersim
