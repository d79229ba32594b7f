// The fault vocabulary: one type for scripted and random faults.
//
// A plan is a list of elements. Each has a trigger (when), a kind (what), a target (which broker,
// client or role) and arguments. Roles are resolved when the element fires, and the result is
// recorded. Everything here is data, so that a failing run can be replayed, and reduced by removing
// elements.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/base/time.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

using broker::Duration;
using broker::Probability;
using broker::Time;

/// X(name, group, what it does). The order is the order of reports.
#define BROKERSIM_FAULT_KINDS(X)                                                                   \
    X(crash, process, "a broker crashes; args.kind sets what survives on its disk")                \
    X(shutdown, process, "SIGTERM: a graceful stop; the process is killed after the grace period") \
    X(restart, process, "a broker that is down starts again")                                      \
    X(all_down, process, "all brokers go down at once and restart in a random order")              \
    X(start_order, process, "as all_down, with gaps in which peers are not listening yet")         \
    X(rolling_restart, process, "one broker after another is restarted")                           \
    X(crash_loop, process, "repeated crashes, each during the recovery from the previous one")     \
    X(pause, process, "a broker handles no event for a while, then all of them at once")           \
    X(suspend, process, "a machine is suspended; its monotonic clock stops or runs on")            \
    X(slow_cpu, process, "each step of a broker takes extra time, and later events queue")         \
    X(late_timer, process, "timers of a broker fire late")                                         \
    X(memory_limit, process, "a broker has little memory for produce requests and fetches")        \
    X(start_conflict, process, "a process dies, and its address is still in use at the restart")   \
    X(clock_skew, clock, "the wall clock of a machine is wrong by a fixed time")                   \
    X(clock_drift, clock, "both clocks of a machine run too fast or too slow")                     \
    X(clock_forward, clock, "the wall clock jumps ahead")                                          \
    X(clock_back, clock, "the wall clock jumps back")                                              \
    X(clock_freeze, clock, "the wall clock stops")                                                 \
    X(monotonic_drift, clock, "only the monotonic clock runs too fast or too slow")                \
    X(partition, network, "groups of brokers (and clients) cannot reach each other")               \
    X(drop, network, "datagrams between brokers are lost at random")                               \
    X(duplicate, network, "datagrams between brokers are duplicated at random")                    \
    X(reorder, network, "datagrams between brokers get random extra delays")                       \
    X(delay, network, "every message on a link takes a fixed time longer")                         \
    X(reset, network, "client connections break: a request or its response is lost")               \
    X(clog, network, "datagrams on a link are held back and delivered at once at the end")         \
    X(slow_link, network, "every message on a link takes several times as long")                   \
    X(bandwidth, network, "datagrams queue for a slow link; if the queue is full, one is lost")    \
    X(flap, network, "a network partition that starts and heals repeatedly")                       \
    X(client_partition, network, "clients cannot reach these brokers")                             \
    X(half_open, network, "a client connection breaks, and neither side notices")                  \
    X(refuse, network, "a broker refuses new client connections")                                  \
    X(disk_stall, disk, "disk operations do not complete for a while")                             \
    X(slow_disk, disk, "disk operations take several times as long")                               \
    X(sync_error, disk, "syncs fail: some of their data is lost, and no later sync reports it")    \
    X(write_error, disk, "writes fail, and any part of their data may be stored")                  \
    X(file_error, disk, "creates, renames, removals, resizes or syncs of the directory fail")      \
    X(read_error, disk, "a file is unreadable when a broker starts")                               \
    X(short_write, disk, "writes are short and report it; the broker writes the rest")             \
    X(short_read, disk, "reads are short, although the file continues")                            \
    X(disk_full, disk, "no space left: operations that need more space fail")                      \
    X(bit_rot, disk, "stored bits flip permanently; the broker restarts and reads them")           \
    X(sector_error, disk, "stored sectors become unreadable; the broker restarts")                 \
    X(misdirected_write, disk, "a write lands in the wrong place, so two places have wrong data")  \
    X(lost_write, disk, "a synced write never reaches the disk; a restart may reveal it")          \
    X(lost_file, disk, "a segment file vanishes; the broker restarts")                             \
    X(cut_file, disk, "a segment file loses its end; the broker restarts")                         \
    X(read_flip, disk, "a restarting broker reads flipped bits once")                              \
    X(misdirected_read, disk, "a restarting broker reads data from the wrong place once")          \
    X(stale_read, disk, "a restarting broker reads older data once")                               \
    X(lost_fsync, disk, "syncs report success and store nothing; a power loss may reveal it")      \
    X(stale_image, disk, "a machine restarts with an older image of its disk")                     \
    X(wipe, disk, "a machine restarts with an empty disk and a new identity")                      \
    X(replace, disk, "a machine gets a new disk, and its broker joins as a voter again")           \
    X(transfer_leader, administration, "leadership of a partition is transferred to this broker")  \
    X(add_voter, administration, "this broker becomes a voter of a partition")                     \
    X(remove_voter, administration,                                                                \
      "this voter is removed from a partition, even if it is the leader of the partition")         \
    X(add_learner, administration, "this broker becomes a learner (non-voter) of a partition")     \
    X(promote, administration, "a learner of a partition becomes a voter")                         \
    X(replace_voter, administration,                                                               \
      "another broker replaces this voter of a partition in one change")                           \
    X(joint_change, administration, "a random set of brokers becomes the voters, in one change")   \
    X(delete_records, administration, "the oldest records of a partition are deleted")             \
    X(create_topic, administration, "a new topic is created, and clients start to use it")         \
    X(delete_topic, administration, "a topic is deleted, and clients stop using it")               \
    X(force_reconfigure, administration,                                                           \
      "the remaining brokers are forced to continue alone; all others are permanently removed")    \
    X(force_leader, administration, "the furthest replica goes on alone; the others rejoin")       \
    X(drill, administration, "an operator starts or repairs a copy of this broker, maybe wrongly") \
    X(request, administration, "a client sends this broker administrative or wrong requests")      \
    X(heal, control, "ends one fault, or all faults, early")                                       \
    X(member_crash, consumer, "a member of a group dies: it neither commits nor leaves")           \
    X(member_leave, consumer, "a member closes gracefully and leaves its group")                   \
    X(member_stall, consumer, "a member stalls; after its session it returns as a zombie")         \
    X(member_resubscribe, consumer, "a member changes its subscription")                           \
    X(group_admin, consumer, "an administrator inspects, changes or deletes a group")

enum class FaultKind : std::uint8_t {
#define BROKERSIM_FAULT_ENUMERATOR(name, group, text) name,
    BROKERSIM_FAULT_KINDS(BROKERSIM_FAULT_ENUMERATOR)
#undef BROKERSIM_FAULT_ENUMERATOR
};
inline constexpr std::array fault_kind_names = {
#define BROKERSIM_FAULT_NAME(name, group, text) std::string_view{#name},
    BROKERSIM_FAULT_KINDS(BROKERSIM_FAULT_NAME)
#undef BROKERSIM_FAULT_NAME
};
inline constexpr std::size_t fault_kind_count = fault_kind_names.size();
constexpr std::string_view name_of(FaultKind kind) {
    return fault_kind_names[static_cast<std::size_t>(kind)];
}

/// "process", "clock", "network", "disk", "administration", "control" or "consumer".
constexpr std::string_view group_of(FaultKind kind) {
    constexpr std::array groups = {
#define BROKERSIM_FAULT_GROUP(name, group, text) std::string_view{#group},
        BROKERSIM_FAULT_KINDS(BROKERSIM_FAULT_GROUP)
#undef BROKERSIM_FAULT_GROUP
    };
    return groups[static_cast<std::size_t>(kind)];
}

/// What survives on the disk of a crashed node.
enum class CrashKind : std::uint8_t {
    process,           // the page cache survives, unsynced data included
    power,             // of unsynced data only some sectors survive, possibly torn
    serve_then_power,  // as process; a power loss follows within two election timeouts after the
                       // restart
    mixed,             // chosen when it fires, 4 : 4 : 2
};

/// Which unsynced sectors survive a power loss.
enum class CrashShape : std::uint8_t {
    drawn,
    drop_all,
    keep_all,
    prefix,       // the first ones written, over all files
    suffix_only,  // the last ones written
    all_but_one,
    only_one,
    random_subset,
};

/// The target, resolved when the element fires.
enum class TargetKind : std::uint8_t {
    node,            // n1, n2, ..: `number`
    one,             // one random broker
    minority,        // a random set, as large as possible without losing a quorum
    minority_third,  // a random third of all brokers, at least one
    majority,        // a random quorum
    all,             // every broker
    leader,          // of a partition
    follower,        // a random one of `followers`
    followers,       // the voters of a partition, except its leader
    voters,          // the present voters of a partition
    candidate,       // a candidate or pre-candidate; a random one if there are several
    learner,         // a random learner
    lagging,         // the serving follower whose log is furthest behind
    tiebreaker,  // the voter whose reply completed the leader's last commit; the leader if its own
                 // sync did
    clients,     // every client
    client,      // p1.. (producers), c1.. (consumers): `number`, `consumer`
    same,        // the target of the fault with `id`
    rest,        // in a topology: all brokers not named elsewhere
    former_leader,  // the broker that led a partition before its present leader
    source,         // the broker on which the event of the trigger happened; of an event
                    // of a fault, the first broker of that fault
    coordinator,    // the broker that coordinates the group `id`
    member,         // of the group `id`: `number`, or a random running one if that is 0
    members,        // of the group `id`, all of them
};
struct Target {
    TargetKind kind = TargetKind::one;
    std::uint32_t number = 0;     // node, client, member: from 1
    bool consumer = false;        // client
    std::uint32_t partition = 0;  // of a role: partition id
    std::string id;               // same: a fault; coordinator, member, members: a group
    std::string text;             // as written in the scenario, for reports

    friend bool operator==(const Target&, const Target&) = default;
};

constexpr bool names_members(const Target& target) {
    return target.kind == TargetKind::member || target.kind == TargetKind::members;
}
constexpr bool names_clients(const Target& target) {
    return target.kind == TargetKind::clients || target.kind == TargetKind::client ||
           names_members(target);
}

/// Shapes of a network partition other than explicit groups.
enum class Shape : std::uint8_t {
    groups,               // as listed
    one,                  // a random broker alone
    leader,               // the leader of a random partition alone
    leader_with_clients,  // the same, but clients still reach it
    minority,             // a random minority against the rest
    minority_third,       // the same with a third of all brokers, at least one
    majority,             // a random majority against the rest (clients reach both)
    halves,               // two sides of equal size, for an even number of brokers
    bridge,               // two sides, and one random broker that reaches both
    majorities_ring,      // each broker reaches a majority, each a different one
};
/// The blocked direction, as seen from the first group.
enum class Direction : std::uint8_t { both, in, out };

enum class ResetPoint : std::uint8_t {
    before,     // requests in flight are lost, then the connection breaks
    after,      // requests are processed, but their responses are lost
    any,        // one of these two, chosen at random each time
    mid_frame,  // some requests in flight are processed, and the next one is cut off
};

/// Which operations a full disk rejects.
enum class FullAt : std::uint8_t {
    any,    // writes that need space, creates, renames
    write,  // writes only
    sync,   // space is allocated only by a sync
    create,
    rename,
};

/// Which operations a file_error strikes. Each may take effect although it fails.
enum class ErrorAt : std::uint8_t {
    any,  // a random one of the others
    create,
    rename,
    remove,
    resize,  // truncations and allocations
    directory_sync,
};

/// Which part of the stored data is damaged.
enum class DamageAt : std::uint8_t {
    any,         // a random one of those present; see draw_spot()
    payload,     // of a frame, with its padding
    header,      // of a frame
    segment,     // header of a segment
    hard_state,  // one, several or all copies of term and vote
    snapshot,    // the file of a base
    length,      // of a frame's payload, in its header
    padding,     // the zeros after a frame's payload
    index,       // the index file of a segment
    mark,        // the mark of a clean stop, or the one that validates the indexes
    anywhere,    // any range of any file
};

/// Which write is lost.
enum class LostAt : std::uint8_t {
    any,     // a random one of those present
    middle,  // any one of a log
    tail,    // the last ones of a log
};

/// Which brokerd a process of a live run executes.
enum class BrokerVersion : std::uint8_t {
    current,
    previous,  // live --previous-brokerd
    same,      // of a fault: the one that the broker had
};

/// The operator's action in a drill.
enum class DrillAction : std::uint8_t {
    any,                // a random one of the others
    incomplete_copy,    // starts the broker on a copy that lacks files, or parts of them
    wrong_flags,        // starts it with another id, cluster, size or list of topics
    migration,          // starts it on the directory of an earlier release
    other_flags,        // lets it join on a new disk, with flags that contradict its peers'
    foreign_directory,  // lets it join on a directory of another cluster of the same name
    added_topic,   // appends a topic, one broker after the other, while this one loses its disk
    repair,        // follows the manual for --accept-loss or --force-leader
    wrong_repair,  // passes one of these flags where it must not act
    older_copy,    // starts the peers on copies that lack committed records
    full_disk,     // starts the broker on a disk that another program has filled
    restart,       // stops the broker gracefully, and starts it again
};
inline constexpr std::size_t drill_action_count = static_cast<std::size_t>(DrillAction::restart);

/// The kind of request that the fault `request` sends.
enum class RequestWord : std::uint8_t {
    any,  // a random one of the others, for each request
    api_versions,
    metadata,  // of existing, missing and illegal topics
    describe_configs,
    create_topics,
    delete_topics,
    create_partitions,
    list_reassignments,
    cancel_reassignment,  // whether or not a move is under way
    wrong_reassignment,   // of a missing partition, or to impossible replicas
    unsupported_feature,  // transactions, old message formats, special timestamps, fetch sessions
    invalid_batch,
    too_long,       // for the broker to keep in memory
    other_version,  // one that the broker does not offer
    unknown_api,
    malformed,
};
inline constexpr std::size_t request_word_count = static_cast<std::size_t>(RequestWord::malformed);

/// The administrator's next step once a broker has accepted a reassignment.
enum class AfterMove : std::uint8_t {
    wait,     // lists the moves until it is over
    cancel,   //
    replace,  // asks for other replicas
};

/// The state of a member that a fault waits for.
enum class MemberPhase : std::uint8_t { any, joining, syncing, handling, committing };

/// The part of a member that stalls.
enum class StallPart : std::uint8_t {
    process,   // everything, as under SIGSTOP
    handling,  // the application; heartbeats go on
    sync,      // it heartbeats, but sends no SyncGroup
};

enum class GroupAction : std::uint8_t {
    any,  // a random one of the others
    list,
    describe,
    delete_group,
    set_offsets,
    remove_member,
    wrong_join,  // a stranger sends requests of members, which the coordinator must refuse
};

/// How many operations fail.
enum class Strikes : std::uint8_t { once, all };

/// When pages fail to reach the media.
enum class During : std::uint8_t {
    sync,       // during a sync, which reports it (except with SyncFailure::late)
    writeback,  // after a write completed; the next sync of the file reports it
};

/// Work in flight that an armed element waits for.
enum class ArmOn : std::uint8_t {
    io_submit,       // the nth submitted disk operation
    io_done,         // the nth completed one
    write,           // a write is in flight
    sync,            // a sync is in flight
    group_window,    // frames are collected but not written
    queued_request,  // a request is unanswered
    recovery,        // the node is up but does not serve yet
    unsent_ack,      // a leader has stored entries that are not committed: their acks are pending
    replication,     // a leader has entries that some member has not confirmed
    snapshot,        // a leader is sending a snapshot
    shutdown,        // the node is stopping
};
inline constexpr std::size_t arm_on_count = static_cast<std::size_t>(ArmOn::shutdown) + 1;

/// Message types, for faults that affect only some of them. Combined as bits.
enum class MessageWord : std::uint8_t {
    votes,            // vote and pre-vote requests, their replies, and timeout_now
    appends,          // entries for a follower
    append_replies,   //
    heartbeats,       // and their replies
    snapshot_chunks,  // and their replies
    produce,          // client requests
    fetch,            //
    responses,        // to clients, of all kinds
};
inline constexpr std::array message_words = {
    std::string_view{"votes"},           std::string_view{"appends"},
    std::string_view{"append_replies"},  std::string_view{"heartbeats"},
    std::string_view{"snapshot_chunks"}, std::string_view{"produce"},
    std::string_view{"fetch"},           std::string_view{"responses"}};
constexpr std::uint32_t bit_of(MessageWord word) {
    return 1U << static_cast<std::uint32_t>(word);
}

/// The event that a broker hits a probe which no broker has hit for a while.
inline constexpr std::string_view rare_probe_event = "rare_probe";

struct Trigger {
    enum class Kind : std::uint8_t { at, when, arm } kind = Kind::at;
    Duration at;  // since the start of the run phase; for arm: the earliest time
    // when: the nth occurrence of `event` (on `target`, or in fault `of`), plus `after`.
    std::string event;  // a probe, or node_up, node_down, fault_started, fault_ended
    std::optional<Target> target;
    std::string of;
    std::optional<std::uint32_t> partition;  // the partition of the event; none: any
    std::string partition_text;              // as written
    std::uint64_t nth = 1;
    Duration after;
    Duration not_before;
    // arm
    ArmOn on = ArmOn::write;
    std::optional<Duration> not_after;  // when: later occurrences do not count

    /// Whether an occurrence of the event counts at this time of the run phase.
    [[nodiscard]] bool awaits_at(Duration time) const {
        return time >= not_before && time <= not_after.value_or(time);
    }
    /// Whether it waits for the nth disk operation, instead of for work in flight.
    [[nodiscard]] bool counts_operations() const {
        return kind == Kind::arm && (on == ArmOn::io_submit || on == ArmOn::io_done);
    }
    /// The time before which it cannot fire.
    [[nodiscard]] Duration earliest() const { return kind == Kind::when ? not_before : at; }
    /// Moves that time, and `not_after` with it.
    void set_earliest(Duration time) {
        if (not_after) {
            *not_after += time - not_before;
        }
        (kind == Kind::when ? not_before : at) = time;
    }
};

struct Element {
    std::string id;
    FaultKind kind = FaultKind::crash;
    Trigger trigger;
    Target target;
    std::optional<Duration> lasts;  // none: until healed, restarted, or the heal phase
    bool scripted = true;           // false: random, and may have no target
    bool may_miss = false;          // scripted, but allowed to have no effect
    // Arguments; each applies only to some kinds.
    CrashKind crash = CrashKind::mixed;
    CrashShape crash_shape = CrashShape::drawn;  // crash: for its power losses
    Duration grace{-1};        // shutdown: killed after this; -1: the broker's own grace period
    Shape shape = Shape::one;  // partition
    std::vector<std::vector<Target>> groups;  // partition, shape groups
    Direction direction = Direction::both;    // partition
    std::uint32_t only = 0;   // message faults: bits of MessageWord; 0: all messages
    Probability probability;  // drop, duplicate, reorder, reset (per occurrence: all)
    /// delay, clock jumps: the amount; reorder, late_timer: the mean; slow_cpu: per step;
    /// rolling_restart: the downtime of each node; all_down, start_order: the largest gap, 0:
    /// random
    Duration by;
    Duration offset;              // clock_skew
    std::int32_t ppm = 0;         // clock_drift, monotonic_drift: how much faster
    std::uint32_t times = 3;      // crash_loop
    bool counts_suspend = false;  // suspend
    bool graceful = true;         // rolling_restart: stopped gracefully instead of crashed
    bool waits = true;        // rolling_restart: waits until each node serves before the next one
    bool then_power = false;  // lost_fsync: a power loss follows when it ends
    Duration age;             // stale_image: age of the image, instead of `lasts`; 0: not given
    bool keeps_identity = false;  // wipe: the empty disk has the identity of the old one
    bool declared = true;         // start_conflict: false: the failed start ends the run
    std::uint64_t bytes = 4096;   // memory_limit
    bool retract = false;  // crash: in the middle of a step, some of whose last effects are lost
    std::uint32_t bytes_per_second = 0;  // bandwidth, of each link
    std::uint32_t queue = 0;             // bandwidth: the number of queued messages
    std::uint32_t factor = 1;            // slow_disk
    ResetPoint point = ResetPoint::any;  // reset
    FullAt full_at = FullAt::any;        // disk_full
    Strikes strikes = Strikes::once;     // reported disk errors
    During during = During::sync;        // sync_error
    std::uint32_t nth = 1;               // sync_error: the nth sync of a file since the fault began
    DamageAt damage_at = DamageAt::any;  // bit_rot, sector_error
    LostAt lost_at = LostAt::any;        // lost_write
    bool while_up = false;  // damage: the broker keeps running and notices when it reads its files
    std::optional<std::uint32_t> partition;  // administration; none: the target's, or random
    std::string partition_text;              // as written
    bool asks_early = false;     // changes of members: before the leader committed in its term
    std::uint32_t percent = 50;  // delete_records: the share of readable records to delete
    /// Name of the topic; empty: a new one for create_topic, a random one for delete_topic.
    std::string topic;
    std::uint32_t topic_index = 0;    // among the topics of the run
    std::string heals;                // heal: id of a fault; empty: all
    ErrorAt error_at = ErrorAt::any;  // file_error
    bool reassigns = false;  // changes of voters: as a client's reassignment, at any broker
    bool gives_up = false;   // delete_topic: no further request after one was accepted
    DrillAction action = DrillAction::any;  // drill
    bool destroys = false;  // partition, flap: datagrams in flight on the cut links are lost
    BrokerVersion version = BrokerVersion::same;  // of the targets, from their next start on
    RequestWord asks = RequestWord::any;          // request
    std::uint32_t requests = 1;                   // request: how many go to each target
    AfterMove then = AfterMove::wait;             // changes of voters; any other one reassigns
    Duration then_after;
    MemberPhase phase = MemberPhase::any;         // faults of members
    StallPart part = StallPart::process;          // member_stall
    bool replaced = false;                        // member_stall: a new instance starts meanwhile
    GroupAction group_action = GroupAction::any;  // group_admin
    std::string consumer_group;                   // group_admin; empty: a random one
    bool any_shape = false;  // joint_change: also draws the learners, and any number of voters
};

/// Whether it may have no target: random, or a random plan that was saved as a script.
constexpr bool is_by_chance(const Element& element) {
    return !element.scripted || element.may_miss;
}

/// Whether the fault changes voters through AlterPartitionReassignments.
constexpr bool is_reassignment(const Element& element) {
    return element.kind == FaultKind::replace_voter || element.reassigns ||
           element.then != AfterMove::wait;
}

/// Whether the fault needs the administrator's client.
constexpr bool sends_requests(const Element& element) {
    return is_reassignment(element) || element.kind == FaultKind::request ||
           element.kind == FaultKind::force_leader;
}

/// The outcome of one element of a plan.
enum class ElementFate : std::uint8_t {
    scheduled,    // its trigger has not occurred yet
    fired,        // it fired, with no visible effect so far
    effective,    // it fired, and something happened that would not have happened without it
    no_target,    // there was no target
    refused,      // rejected: more damage than a correct broker survives (faults/budget.h)
    not_reached,  // the run ended before its trigger occurred
};

}  // namespace brokersim
