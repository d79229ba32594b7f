// The fault vocabulary: one type for scripted and random faults.
//
// A plan is a list of elements. Each has a trigger (when), a kind (what), a target (which broker,
// client or role) and arguments. Roles are resolved when the element fires, and the result is
// recorded. Everything here is data, so that a failing run can be replayed, and reduced by removing
// elements.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/base/time.h"
#include "faults/argument.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace brokersim {

using broker::Duration;
using broker::Probability;
using broker::Time;

struct FaultType;
/// The kind of a fault that could not be read. It has no name, and no run plays it.
extern const FaultType unknown_fault;

/// A kind of fault, as a handle of its descriptor (fault_type.h).
class FaultKind {
public:
    FaultKind() = default;
    /// `type` must outlive the handle.
    explicit FaultKind(const FaultType& type) : type_{&type} {}

    const FaultType* operator->() const { return type_; }
    const FaultType& operator*() const { return *type_; }
    friend bool operator==(FaultKind, FaultKind) = default;
    /// The order of fault_kinds(), which is the order of reports.
    bool operator<(FaultKind other) const;

private:
    const FaultType* type_ = &unknown_fault;
};

std::string_view name_of(FaultKind kind);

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
    zone,           // the brokers and clients of the zone `id`, or of a random one if that is empty
    list,           // all that its `parts` mean
};
struct Target {
    TargetKind kind = TargetKind::one;
    std::uint32_t number = 0;        // node, client, member: from 1
    bool consumer = false;           // client
    std::uint32_t partition = 0;     // of a role: partition id
    std::string id;                  // same: a fault; coordinator, member, members: a group
    std::string text;                // as written in the scenario, for reports
    std::vector<Target> parts = {};  // list

    friend bool operator==(const Target&, const Target&) = default;
};

/// Machines that stand together, and tend to fail together.
struct Zone {
    std::string name;
    std::vector<std::uint32_t> members;  // ascending: hosts, then the number of brokers + a client
};

constexpr bool names_members(const Target& target) {
    return target.kind == TargetKind::member || target.kind == TargetKind::members;
}
constexpr bool names_clients(const Target& target) {
    return target.kind == TargetKind::clients || target.kind == TargetKind::client ||
           names_members(target) || (!target.parts.empty() && names_clients(target.parts.front()));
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
    zone,                 // a random zone with its clients against all others
};
/// The blocked direction, as seen from the first group.
enum class Direction : std::uint8_t { both, in, out };

enum class ResetPoint : std::uint8_t {
    before,     // requests in flight are lost, then the connection breaks
    after,      // requests are processed, but their responses are lost
    any,        // one of these two, chosen at random each time
    mid_frame,  // some requests in flight are processed, and the next one is cut off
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
    start,         // starts it on what a crash or a power loss would leave of its disk
    orders,        // gives a healthy cluster an order, which must succeed
    frames,        // compares its requests and responses with those of another client library
};
inline constexpr std::size_t drill_action_count = static_cast<std::size_t>(DrillAction::frames);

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

/// The state of a member that a fault waits for.
enum class MemberPhase : std::uint8_t { any, joining, syncing, handling, committing };

/// The part of a member that stalls.
enum class StallPart : std::uint8_t {
    process,   // everything, as under SIGSTOP
    handling,  // the application; heartbeats go on
    sync,      // it heartbeats, but sends no SyncGroup
    end_txn,   // the network holds back its next EndTxn, and the client sends it again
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

/// One fault of a plan.
struct Element {
    std::string id;
    FaultKind kind;
    Trigger trigger;
    Target target;
    std::optional<Duration> lasts;  // none: until healed, restarted, or the heal phase
    bool scripted = true;           // false: random, and may have no target
    bool may_miss = false;          // scripted, but allowed to have no effect
    // The topology of a network partition.
    Shape shape = Shape::one;
    std::vector<std::vector<Target>>
        groups;  // for Shape::groups; a message fault strikes between two
    Direction direction = Direction::both;
    std::uint32_t only = 0;  // message faults: bits of MessageWord; 0: all messages

    struct Given {
        std::string_view key;
        std::int64_t number = 0;
        std::string text = {};
    };
    std::vector<Given> args;  // the arguments that were written or drawn

    /// The value of an argument: as given, else the default of this kind. If the kind has no such
    /// argument, the default of `argument` itself.
    template <class Value>
    [[nodiscard]] Value operator[](const Argument<Value>& argument) const {
        return from_number<Value>(number(argument));
    }
    [[nodiscard]] std::int64_t number(const ArgumentRow& argument) const;
    /// The value of an argument that is a name; empty if none was given.
    [[nodiscard]] std::string_view text(const ArgumentRow& argument) const;
    /// Does nothing if the kind has no such argument.
    template <class Value>
    void set(const Argument<Value>& argument, std::type_identity_t<Value> value) {
        set(argument.key, to_number(value));
    }
    void set(std::string_view key, std::int64_t number, std::string text = {});
};

/// Whether it may have no target: random, or a random plan that was saved as a script.
constexpr bool is_by_chance(const Element& element) {
    return !element.scripted || element.may_miss;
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
