// Timeline: the log of one run. It is one list of typed moments, in the order in which they
// happened, and the tables that they refer to.
//
// A LogRecorder (sim/run) writes it while a run is played again. Signatures, explanations, lanes,
// exports and the picture are queries on it, so none of them needs the simulator.
#pragma once

#include "reports/history.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// The type of a moment. Each comment names the fields of Moment that it uses besides the stamp.
enum class Change : std::uint8_t {
    // The stations of messages `item` to `item + count - 1`, in the order in which a correct run
    // passes them, followed by the two ways in which a copy can disappear. From `appended` to
    // `committed`, and in the last two, `index` and `term` name their entry.
    sent,       // the producer sent a request with them to `peer`
    received,   // a broker took that request from the network
    admitted,   // they passed the broker's checks and are about to enter the log
    appended,   // a broker appended their entry to its in-memory log
    written,    // the write of the entry completed on that broker's disk
    synced,     // a sync covers the entry, so it survives a power loss of that broker
    committed,  // that broker knows that the entry is committed
    ack_sent,   // a broker sent the producer a success, with `offset`
    acked,      // the producer received that success from `peer`
    truncated,  // a broker truncated the entry
    lost,       // the entry did not survive a broker's crash, or a disk fault meanwhile

    // Changes of state. Those of a replica have its `term`, its commit index in `index`, `synced`,
    // and the end of its log in `last`.
    phase,          // the phase Timeline::texts[item] began
    started,        // an incarnation of a broker started
    start_failed,   // a broker could not start
    crashed,        // the broker's process died
    lost_power,     // the broker's machine lost power
    stopped,        // the broker stopped on request
    broke,          // the broker stopped after an error
    became_leader,  // of `partition`
    stepped_down,   // the broker no longer leads `partition`
    serving,        // the broker has recovered its log of `partition`
    commit_moved,   // the broker's commit index of `partition` advanced
    fault_began,    // Timeline::faults[item]
    fault_ended,    // likewise
    violation,      // a rule was violated: Timeline::texts[item]
    opened,         // the broker that has just started has a replica of `partition`
    deleted,        // the broker has deleted its replica of `partition`

    stored,  // the broker's disk has written the log up to `last`, and synced it up to `synced`
    /// `node` sent `cargo` to `peer`; 0 is a client. An append carries the entries from `index` to
    /// `last`, and a reply has the follower's match index in `last`.
    flight,
    group,  // Timeline::group_steps[item]
};
inline constexpr std::size_t station_count = static_cast<std::size_t>(Change::lost) + 1;

/// The name of a station: "sent", "received", and so on.
std::string_view name_of(Change station);

constexpr bool is_station(Change change) {
    return change <= Change::lost;
}
constexpr bool is_loss(Change change) {
    return change == Change::truncated || change == Change::lost;
}
constexpr bool ends_life(Change change) {
    return change >= Change::crashed && change <= Change::broke;
}
/// Whether lists of state changes show it.
constexpr bool is_told(Change change) {
    return change >= Change::phase && change <= Change::deleted && change != Change::commit_moved &&
           change != Change::opened;
}

/// The type of a network message.
enum class Cargo : std::uint8_t {
    produce,          // a request with records
    produce_reply,    // its response
    append,           // entries from the leader
    append_reply,     // a follower confirms or rejects them
    heartbeat,        // from the leader
    heartbeat_reply,  // the follower's response
    vote,             // a candidate asks for a vote
    vote_reply,
    snapshot,
    other,
    pre_vote,  // asks whether a vote would be granted
    pre_vote_reply,
    timeout_now,  // the leader tells its successor to campaign
    snapshot_reply,
};

/// One row of the log. It is plain data, so that the log of a long run can be spilled to a file.
struct Moment {
    Change change = Change::phase;
    Cargo cargo = Cargo::other;
    bool refused = false;  // a flight is a reply that rejects its request
    // The stamp. Events count from 1, and times are virtual.
    std::uint32_t node = 0;         // the broker, from 1; 0: a client, or none
    std::uint32_t incarnation = 0;  // the broker's process; rises with each restart
    std::uint32_t partition = 0;    // index into Timeline::partitions
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;

    std::uint64_t term = 0;
    std::uint64_t index = 0;
    std::uint64_t synced = 0;
    std::uint64_t last = 0;
    std::int64_t offset = -1;  // of the first message; -1: the response has none
    std::uint32_t item = 0;
    std::uint32_t count = 0;  // of messages; 0 unless it is a station
    std::uint32_t peer = 0;
    std::uint32_t took = 0;  // a flight arrived so many events later; 0: never
    std::int64_t arrival_ns = 0;

    /// Indexes into Timeline::messages.
    [[nodiscard]] auto messages() const { return std::views::iota(item, item + count); }
    [[nodiscard]] bool has(std::uint32_t message) const { return message - item < count; }
    /// The station of one of its messages alone.
    [[nodiscard]] Moment of(std::uint32_t message) const {
        Moment one = *this;
        one.offset += offset < 0 ? 0 : message - item;
        one.item = message;
        one.count = 1;
        return one;
    }
    /// Whether `partition` is set, whatever the detail of the log.
    [[nodiscard]] bool is_of_partition() const {
        return is_station(change) ||
               (change >= Change::became_leader && change <= Change::commit_moved);
    }
    [[nodiscard]] bool is_heartbeat() const {
        return cargo == Cargo::heartbeat || cargo == Cargo::heartbeat_reply;
    }
};
/// A station of a single message.
using Rung = Moment;

/// A message of this run, identified by its producer and its sequence number.
struct TracedMessage {
    std::uint32_t producer = 0;  // from 1
    std::uint32_t sequence = 0;  // from 0
    std::uint32_t partition = 0;

    friend bool operator==(const TracedMessage&, const TracedMessage&) = default;
};

struct Partition {
    std::string label;           // "orders/0"
    std::uint32_t replicas = 1;  // the replication factor
    [[nodiscard]] std::uint32_t quorum() const { return replicas / 2 + 1; }
};

/// One element of the fault plan that began, and how it went.
struct Fault {
    std::string id;
    std::string kind;  // "crash.power", "partition", ..
    /// The target brokers, from 1; empty if the fault is not aimed at particular brokers.
    std::vector<std::uint32_t> nodes;
    std::uint64_t event = 0;  // when it began
    std::int64_t time_ns = 0;
    std::int64_t end_ns = -1;  // when the fault ended; -1: it never did
    std::uint64_t end_event = 0;
    bool effective = false;
    std::string group;     // "process", "disk", "network", "clock", ..
    bool instant = false;  // over as soon as it began: a crash, or a fault without a target
    /// Brokers (from 1) that this network partition separates from a majority.
    std::vector<std::uint32_t> cut_off;
    /// The brokers that were hit, as "n1,n3": `nodes`, or those that the fault chose later.
    std::string target;
    std::string_view meaning = {};  // of its kind; a literal
};

/// One instance of a member of a consumer group, or an administrator.
struct GroupClient {
    std::string name;
    std::string group;

    /// The name without the number of the instance, which follows its last dot.
    [[nodiscard]] std::string lane() const { return name.substr(0, name.rfind('.')); }
};

/// An op of a GroupClient: a poll, or one of the kinds of GroupOp.
struct GroupStep {
    struct Part {
        std::uint32_t partition = 0;
        /// The offsets of the records, or twice the offset of a commit, OffsetFetch or reset; -1:
        /// none.
        std::int64_t first = -1;
        std::int64_t last = -1;

        friend bool operator==(const Part&, const Part&) = default;
    };

    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::int64_t generation = -1;
    std::uint32_t op = 0;      // its position in the history
    std::uint32_t client = 0;  // index into Timeline::group_clients
    OpKind kind = OpKind::join;
    OpType type = OpType::ok;
    bool to_latest = false;
    /// It changes nothing for the group: an invocation, handling, a poll that reads on, a commit
    /// that repeats the last one, or a JoinGroup or OffsetFetch without success.
    bool is_routine = false;
    std::vector<Part> parts;

    [[nodiscard]] bool concerns(std::uint32_t partition) const {
        return std::ranges::find(parts, partition, &Part::partition) != parts.end();
    }
};

/// An event is near a failure if it is at most this many events before or after it.
inline constexpr std::uint64_t near_events = 10'000;

struct Timeline {
    /// Describes a partial log of a long run. It has all changes of state but `commit_moved`, all
    /// steps of groups, and the stations of selected messages. The other moments are complete for
    /// the events `from` to `to`; outside them it has no flights, and a sample of the rest.
    struct Excerpt {
        std::uint64_t from = 0;
        std::uint64_t to = 0;
        /// The run had so little activity that only heartbeats are left out.
        bool is_quiet = false;

        [[nodiscard]] bool has(std::uint64_t event) const { return event >= from && event <= to; }
    };

    std::vector<Moment> moments;     // ascending by event; flights and `stored` only on request
    std::optional<Excerpt> excerpt;  // none: the whole run

    std::int64_t origin_ns = 0;  // the start of the run phase
    std::uint32_t brokers = 0;
    std::string run;  // the run's id, which begins message names: RUN/PRODUCER/SEQUENCE
    std::vector<Partition> partitions;
    std::vector<TracedMessage> messages;
    std::map<std::uint32_t, Acks> producer_acks;  // by TracedMessage::producer
    std::vector<Fault> faults;
    std::vector<std::string> texts;
    std::vector<GroupClient> group_clients;
    std::vector<GroupStep> group_steps;  // ascending by event and op
    /// Stations that a system does not report, so that their absence proves nothing.
    std::array<bool, station_count> hidden_stations{};

    [[nodiscard]] bool shows(Change station) const {
        return !hidden_stations[static_cast<std::size_t>(station)];
    }
    /// Adds a text, and returns the Moment::item for it.
    std::uint32_t add_text(std::string text) {
        texts.push_back(std::move(text));
        return static_cast<std::uint32_t>(texts.size() - 1);
    }
    /// The first moment of this type; nullptr: there is none.
    [[nodiscard]] const Moment* first(Change change) const;
    /// A moment as scenarios count it, from the start of the run phase.
    [[nodiscard]] std::string time_text(std::int64_t time_ns) const;
    /// The time of the last moment.
    [[nodiscard]] std::int64_t end_ns() const {
        return moments.empty() ? 0 : moments.back().time_ns;
    }

    /// Finds the message with the name "PRODUCER/SEQUENCE" or "RUN/PRODUCER/SEQUENCE" (RUN must be
    /// this run).
    [[nodiscard]] std::optional<std::uint32_t> find(std::string_view name) const;
    /// The same for many names. Leaves out the unknown ones.
    [[nodiscard]] std::vector<std::uint32_t> find_all(const std::vector<std::string>& names) const;
    /// The partition with the longest label that `text` contains, since "orders/12" contains
    /// "orders/1".
    [[nodiscard]] std::optional<std::uint32_t> partition_in(std::string_view text) const;
    /// The one that holds the offsets and the members of consumer groups.
    [[nodiscard]] std::optional<std::uint32_t> offsets_partition() const {
        return partition_in("__consumer_offsets/0");
    }

    /// "orders/0 #42 of producer-1".
    [[nodiscard]] std::string message_text(std::uint32_t message) const;
    /// "1/42", as --message takes it.
    [[nodiscard]] std::string message_id(std::uint32_t message) const;
    /// Where a moment happened: "n2/1", "n2", "producer-1", or nowhere.
    [[nodiscard]] std::string place_of(const Moment& moment) const;
    /// What a station or a change of state means, without its place: "leads orders/0 in term 3".
    [[nodiscard]] std::string words_of(const Moment& moment) const;
};

/// Formats a time as seconds with six decimals: "6.004183 s".
std::string seconds_text(std::int64_t nanoseconds);

}  // namespace brokersim::reports
