// Timeline: what happened to every message and every broker of one run, as plain data.
//
// An observer of the run appends to it. Explanations, signatures, lanes, exports and the report
// read only the timeline, so none of them needs the simulator.
#pragma once

#include "reports/history.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// The stations (stages) of a message, in the order in which a correct run passes them, followed by
/// the two ways in which a copy can disappear.
enum class Step : std::uint8_t {
    sent,       // the producer sent a request with the message
    received,   // a broker took that request from the network
    admitted,   // the message passed the broker's checks and is about to enter the log
    appended,   // a broker appended the message's entry to its in-memory log
    written,    // the write of the entry completed on that broker's disk
    synced,     // a sync covers the entry, so it survives a power loss of that broker
    committed,  // that broker knows that the entry is committed
    ack_sent,   // a broker sent the producer a success
    acked,      // the producer received the success
    truncated,  // a broker truncated the entry
    lost,       // the entry did not survive a broker's crash, or a disk fault meanwhile
};
inline constexpr std::size_t step_count = 11;
/// "sent", "received", and so on.
std::string_view name_of(Step step);

/// Records that one message passed one station. Events count from 1; times are virtual nanoseconds.
struct Rung {
    Step step = Step::sent;
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t message = 0;      // index into Timeline::messages
    std::uint32_t node = 0;         // broker from 1; 0: the producer
    std::uint32_t incarnation = 0;  // the broker's process lifetime; rises with each restart
    std::uint32_t partition = 0;    // index into Timeline::partitions
    std::uint64_t index = 0;        // log index of the message's entry; 0: not about an entry
    std::uint64_t term = 0;
    std::int64_t offset = -1;   // ack_sent, acked: the message's offset; -1: the response has none
    std::uint32_t attempt = 0;  // for Step::sent: the number of the attempt, from 1
    std::uint32_t to_broker = 0;  // for Step::sent and Step::acked: the broker that got the request
};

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

/// A kind of state change at a broker or in its environment.
enum class Change : std::uint8_t {
    phase,          // a phase of the run began: `text`
    started,        // an incarnation of a broker started
    start_failed,   // a broker could not start
    crashed,        // the broker's process died
    lost_power,     // the broker's machine lost power
    stopped,        // the broker stopped on request
    broke,          // the broker stopped after an error
    became_leader,  // the broker became leader of `partition` in `term`
    stepped_down,   // the broker no longer leads `partition`
    serving,        // the broker has recovered its log of `partition`
    committed,      // the broker's commit index of `partition` advanced
    fault_began,    // fault `fault` started
    fault_ended,    // fault `fault` ended
    violation,      // a rule was violated: `text`
    opened,         // the broker that has just started has a replica of `partition`
    deleted,        // the broker has deleted its replica of `partition`
};

constexpr bool ends_life(Change change) {
    return change == Change::crashed || change == Change::lost_power || change == Change::stopped ||
           change == Change::broke;
}

/// One state change, with its time and broker.
struct Moment {
    Change change = Change::phase;
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;  // the broker's number, from 1; 0: no broker
    std::uint32_t incarnation = 0;
    std::uint32_t partition = 0;
    std::uint64_t term = 0;
    /// The broker's last committed, synced and appended log indexes, if known.
    std::uint64_t committed = 0;
    std::uint64_t synced = 0;
    std::uint64_t appended = 0;
    std::uint32_t fault = 0;  // index into Timeline::faults
    std::string text;
};

/// One element of the fault plan, and how it went.
struct Fault {
    std::string id;
    std::string kind;  // "crash.power", "partition", ..
    /// The target brokers, from 1; empty if the fault is not aimed at particular brokers.
    std::vector<std::uint32_t> nodes;
    std::uint64_t event = 0;  // when it began; 0: it never did
    std::int64_t time_ns = 0;
    std::int64_t end_ns = -1;  // when the fault ended; -1: it never did
    bool effective = false;
    std::string group;     // "process", "disk", "network", "clock", ..
    bool instant = false;  // over as soon as it began: a crash, or a fault without a target
    /// Brokers (from 1) that this network partition separates from a majority.
    std::vector<std::uint32_t> cut_off;
    /// The brokers that were hit, as "n1,n3": `nodes`, or those that the fault chose later.
    std::string target;
    std::string_view meaning = {};  // of its kind; a literal
};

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
inline constexpr std::size_t cargo_count = 14;
/// "produce request", "append", and so on.
std::string_view name_of(Cargo cargo);

/// One message on the network. Brokers count from 1; 0: a client.
struct Flight {
    Cargo cargo = Cargo::other;
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::uint64_t sent_event = 0;
    std::uint64_t event = 0;  // the event in which it arrived; 0: it never did
    std::int64_t sent_ns = 0;
    std::int64_t time_ns = 0;
    std::uint32_t partition = 0;
    std::uint64_t term = 0;  // the sender's term
    /// For an append, first and last are the indexes of its entries. For an append_reply, last is
    /// the follower's match index.
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    bool refused = false;  // a reply that rejects its request

    [[nodiscard]] bool is_heartbeat() const {
        return cargo == Cargo::heartbeat || cargo == Cargo::heartbeat_reply;
    }
};

/// Records that a broker's disk has written or synced more of a partition's log.
struct DiskStep {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;
    std::uint32_t partition = 0;
    std::uint64_t written = 0;  // index of the last written entry
    std::uint64_t synced = 0;
};

/// A broker reached a probe in an event.
struct ProbeHit {
    std::uint64_t event = 0;
    std::uint32_t node = 0;
    std::uint32_t probe = 0;  // index into broker::probe_names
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
    /// Describes a partial timeline of a long run. An excerpt has all messages, all faults, and all
    /// moments except Change::committed. It has all rungs of selected messages. The remaining rows
    /// are complete for the events `from` to `to`; outside them, commits and disk steps are
    /// sampled.
    struct Excerpt {
        std::uint64_t from = 0;
        std::uint64_t to = 0;
        /// For each probe, how many of its hits the excerpt leaves out.
        std::vector<std::uint64_t> omitted_hits;
        /// Whether the run had so little activity that the excerpt omits only heartbeats and probe
        /// hits.
        bool is_quiet = false;

        [[nodiscard]] bool has(std::uint64_t event) const { return event >= from && event <= to; }
    };

    std::uint32_t brokers = 0;
    std::string run;  // the run's id, which begins message names: RUN/PRODUCER/SEQUENCE
    std::vector<Partition> partitions;
    std::vector<TracedMessage> messages;
    std::vector<Rung> rungs;      // ascending by event
    std::vector<Moment> moments;  // ascending by event
    std::vector<Fault> faults;
    std::vector<Flight> flights;       // ascending by sent_event; recorded only on request
    std::vector<DiskStep> disk_steps;  // ascending by event; recorded only on request
    std::uint64_t events = 0;
    std::vector<ProbeHit> probe_hits;  // ascending by event
    std::optional<Excerpt> excerpt;    // none: the whole run
    std::vector<GroupClient> group_clients{};
    std::vector<GroupStep> group_steps{};           // ascending by event and op; an excerpt has all
    std::map<std::uint32_t, Acks> producer_acks{};  // by TracedMessage::producer
    /// By Step: stations that a system does not report, so that a missing rung proves nothing.
    std::array<bool, step_count> hidden_steps{};

    [[nodiscard]] bool shows(Step step) const {
        return !hidden_steps[static_cast<std::size_t>(step)];
    }
    [[nodiscard]] std::optional<std::uint32_t> find(std::uint32_t producer,
                                                    std::uint32_t sequence) const;
    /// Finds the message with the name "PRODUCER/SEQUENCE" or "RUN/PRODUCER/SEQUENCE" (RUN must be
    /// this run).
    [[nodiscard]] std::optional<std::uint32_t> find(std::string_view name) const;
    /// "orders/0 #42 of producer-1".
    [[nodiscard]] std::string message_text(std::uint32_t message) const;
    /// "1/42", as --message takes it.
    [[nodiscard]] std::string message_id(std::uint32_t message) const;
};

/// A sorted index that answers Timeline::find() quickly, for looking up many names.
class MessageIndex {
public:
    explicit MessageIndex(const Timeline& timeline);
    [[nodiscard]] std::optional<std::uint32_t> find(std::string_view name) const;

private:
    std::string run_;
    /// Sorted pairs of (producer, sequence) and message index.
    std::vector<std::pair<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t>> messages_;
};

/// Formats a time as seconds with six decimals: "6.004183 s".
std::string seconds_text(std::int64_t nanoseconds);

}  // namespace brokersim::reports
