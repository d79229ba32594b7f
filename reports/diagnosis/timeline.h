// Timeline: what happened to every message and every broker of one run, as plain data.
//
// An observer of the run appends to it. Explain, signatures, lanes, exports and the report read
// only this, so none of them needs the simulator.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {

/// The stations of a message, in the order in which a correct run passes them, then its possible
/// ends.
enum class Step : std::uint8_t {
    sent,       // a request with it left the producer
    received,   // a broker took that request from the network
    admitted,   // it passed the broker's checks and is about to enter the log
    appended,   // its entry joined a broker's log in memory
    written,    // the write of its entry completed on that broker's disk
    synced,     // a sync covers it, so it survives a power loss there
    committed,  // that broker knows that it is committed
    ack_sent,   // a broker sent the producer a success
    acked,      // the producer received the success
    truncated,  // a broker truncated its entry
    lost,       // a broker's entry did not survive a crash, or what struck its disk meanwhile
};
inline constexpr std::size_t step_count = 11;
/// "sent", "received", and so on.
std::string_view name_of(Step step);

/// One station of one message. Events count from 1; times are virtual nanoseconds.
struct Rung {
    Step step = Step::sent;
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t message = 0;      // index into Timeline::messages
    std::uint32_t node = 0;         // broker from 1; 0: the producer
    std::uint32_t incarnation = 0;  // of the broker
    std::uint32_t partition = 0;    // index into Timeline::partitions
    std::uint64_t index = 0;        // of its entry in the partition's log; 0: not about an entry
    std::uint64_t term = 0;
    std::int64_t offset = -1;     // ack_sent, acked: of the message; -1: the response has none
    std::uint32_t attempt = 0;    // sent: from 1
    std::uint32_t to_broker = 0;  // sent, acked: the broker that the request went to
};

/// A message of this run: its producer, and its number there.
struct TracedMessage {
    std::uint32_t producer = 0;  // from 1
    std::uint32_t sequence = 0;  // from 0
    std::uint32_t partition = 0;

    friend bool operator==(const TracedMessage&, const TracedMessage&) = default;
};

struct Partition {
    std::string label;           // "orders/0"
    std::uint32_t replicas = 1;  // brokers that hold it; a majority of them must agree
    [[nodiscard]] std::uint32_t quorum() const { return replicas / 2 + 1; }
};

/// What changed at a broker, or in its environment.
enum class Change : std::uint8_t {
    phase,          // a phase of the run began: `text`
    started,        // an incarnation of a broker started
    start_failed,   // a broker could not start
    crashed,        // the broker's process died
    lost_power,     // the broker's machine lost power
    stopped,        // the broker stopped on request
    broke,          // the broker stopped after an error
    became_leader,  // of `partition` in `term`
    stepped_down,   // it no longer leads `partition`
    serving,        // it has recovered its log of `partition`
    committed,      // the broker knows more of `partition` to be committed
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

struct Moment {
    Change change = Change::phase;
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;  // from 1; 0: none
    std::uint32_t incarnation = 0;
    std::uint32_t partition = 0;
    std::uint64_t term = 0;
    std::uint64_t committed = 0;  // ends of the partition on that broker, if known
    std::uint64_t synced = 0;
    std::uint64_t appended = 0;
    std::uint32_t fault = 0;  // index into Timeline::faults
    std::string text;
};

/// One element of the fault plan, and how it went.
struct Fault {
    std::string id;
    std::string kind;                  // "crash.power", "partition", ..
    std::vector<std::uint32_t> nodes;  // from 1; empty: not on single brokers
    std::uint64_t event = 0;           // when it began; 0: it never did
    std::int64_t time_ns = 0;
    std::int64_t end_ns = -1;  // -1: it never ended
    bool effective = false;
    std::string group;     // "process", "disk", "network", "clock", ..
    bool instant = false;  // it was over as soon as it began: a crash, or one without a target
    std::vector<std::uint32_t> cut_off;  // brokers that a partition keeps from a majority; from 1
    std::string target;  // "n1,n3": `nodes`, or the brokers that it chose after it began
};

/// What a message on the network carries.
enum class Cargo : std::uint8_t {
    produce,          // a request with records
    produce_reply,    // its response
    append,           // entries from the leader
    append_reply,     // a follower confirms or rejects them
    heartbeat,        // from the leader
    heartbeat_reply,  // and back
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
    std::uint64_t event = 0;  // in which it arrived; 0: it never did
    std::int64_t sent_ns = 0;
    std::int64_t time_ns = 0;
    std::uint32_t partition = 0;
    std::uint64_t term = 0;   // of the sender
    std::uint64_t first = 0;  // append: its entries; append_reply: the last matching one
    std::uint64_t last = 0;
    bool refused = false;  // of replies

    [[nodiscard]] bool is_heartbeat() const {
        return cargo == Cargo::heartbeat || cargo == Cargo::heartbeat_reply;
    }
};

/// The disk of a broker has more of a partition's log than before.
struct DiskStep {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint32_t node = 0;
    std::uint32_t partition = 0;
    std::uint64_t written = 0;  // index of the last entry that is written, and that is synced
    std::uint64_t synced = 0;
};

/// A broker reached a probe in an event.
struct ProbeHit {
    std::uint64_t event = 0;
    std::uint32_t node = 0;
    std::uint32_t probe = 0;  // index into broker::probe_names
};

/// So many events on each side of a failure are near it.
inline constexpr std::uint64_t near_events = 10'000;

struct Timeline {
    /// An excerpt of a long run has all messages and faults, and all moments but `committed`. It
    /// has the rungs of some messages, each with all of its rungs. It has the other rows of the
    /// events `from` to `to`, and a sample of the commits and disk steps of the rest.
    struct Excerpt {
        std::uint64_t from = 0;
        std::uint64_t to = 0;
        std::vector<std::uint64_t> omitted_hits;  // by probe
        bool is_quiet = false;  // little happened: only heartbeats and probe hits are missing

        [[nodiscard]] bool has(std::uint64_t event) const { return event >= from && event <= to; }
    };

    std::uint32_t brokers = 0;
    std::string run;  // the run part of message names
    std::vector<Partition> partitions;
    std::vector<TracedMessage> messages;
    std::vector<Rung> rungs;      // ascending by event
    std::vector<Moment> moments;  // ascending by event
    std::vector<Fault> faults;
    std::vector<Flight> flights;       // ascending by sent_event; empty unless asked for
    std::vector<DiskStep> disk_steps;  // ascending by event; the same
    std::uint64_t events = 0;
    std::vector<ProbeHit> probe_hits;  // ascending by event
    std::optional<Excerpt> excerpt;    // none: the whole run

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

/// Timeline::find() for many names.
class MessageIndex {
public:
    explicit MessageIndex(const Timeline& timeline);
    [[nodiscard]] std::optional<std::uint32_t> find(std::string_view name) const;

private:
    std::string run_;
    /// Producer and sequence, then the message; ascending.
    std::vector<std::pair<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t>> messages_;
};

/// "6.004 s" with microseconds: "6.004183 s".
std::string seconds_text(std::int64_t nanoseconds);

}  // namespace brokersim::reports
