// The interface between the simulator and a system under test: a log on one node or on several, or
// a broker that speaks the Kafka protocol.
//
// An adapter defines brokersim_system(), and a Process that runs its code on a Machine. The
// simulator calls a process for one event at a time, on one thread; that call is a step. A crash
// destroys the process, and only its disk remains. So a process must keep no state in globals, and
// must take time, random numbers and I/O from its machine alone.
//
// This header needs only the standard library. docs/how-to/test-your-system.md explains it.
#pragma once

#include <any>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <source_location>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::sys {

using Duration = std::chrono::nanoseconds;
using NodeId = std::uint32_t;  // from 1
using TimerId = std::uint64_t;
using LogId = std::uint32_t;  // from 0
using ConnectionId = std::uint32_t;

enum class DiskError : std::uint8_t { io, no_space, not_found };
template <class Value = void>
using DiskResult = std::expected<Value, DiskError>;

/// One flat directory, with the weakest guarantees that POSIX allows:
///  - A completed write survives a crash of the process. A power loss keeps any subset of its
///    sectors, and may tear one, until a later sync() of the file has completed.
///  - A file's name is separate from its content. A create(), rename() or remove() survives a power
///    loss only after a later sync_directory().
///  - After a write or sync that failed, the bytes that were not durable are unknown, even if reads
///    show them and a later sync succeeds. Write them again.
///
/// A call without `done` blocks: virtual time passes, other machines go on, and this process gets
/// no other event. If a crash strikes meanwhile, this call and all later ones fail at once, nothing
/// that the process does has an effect, and it is destroyed when its step returns.
///
/// A call with `done` returns at once, and `done` gets the result in a later step. Such operations
/// complete in any order, and the call copies its arguments.
class Disk {
public:
    using Done = std::function<void(DiskResult<>)>;

    /// The names of all files, ascending.
    virtual std::vector<std::string> list() = 0;
    virtual DiskResult<std::uint64_t> size(std::string_view file) = 0;
    /// Returns fewer bytes only at the end of the file. Always blocks.
    virtual DiskResult<std::string> read(std::string_view file, std::uint64_t offset = 0,
                                         std::uint64_t length = UINT64_MAX) = 0;
    /// Makes an empty file, in place of any file of that name.
    DiskResult<> create(std::string_view file) { return await({Kind::create, file}); }
    /// The file must exist. A gap reads as zeros.
    DiskResult<> write(std::string_view file, std::uint64_t offset, std::string_view data) {
        return await({Kind::write, file, offset, data});
    }
    DiskResult<> truncate(std::string_view file, std::uint64_t size) {
        return await({Kind::truncate, file, size});
    }
    DiskResult<> sync(std::string_view file) { return await({Kind::sync, file}); }
    /// Replaces any file named `to`, atomically.
    DiskResult<> rename(std::string_view from, std::string_view to) {
        return await({Kind::rename, from, 0, to});
    }
    DiskResult<> remove(std::string_view file) { return await({Kind::remove, file}); }
    DiskResult<> sync_directory() { return await({Kind::sync_directory}); }

    void create(std::string_view file, Done done) { begin({Kind::create, file}, std::move(done)); }
    void write(std::string_view file, std::uint64_t offset, std::string_view data, Done done) {
        begin({Kind::write, file, offset, data}, std::move(done));
    }
    void truncate(std::string_view file, std::uint64_t size, Done done) {
        begin({Kind::truncate, file, size}, std::move(done));
    }
    void sync(std::string_view file, Done done) { begin({Kind::sync, file}, std::move(done)); }
    void rename(std::string_view from, std::string_view to, Done done) {
        begin({Kind::rename, from, 0, to}, std::move(done));
    }
    void remove(std::string_view file, Done done) { begin({Kind::remove, file}, std::move(done)); }
    void sync_directory(Done done) { begin({Kind::sync_directory}, std::move(done)); }

protected:
    enum class Kind : std::uint8_t {
        create,
        write,
        truncate,
        sync,
        rename,
        remove,
        sync_directory
    };
    struct Change {
        Kind kind;
        std::string_view file = {};
        std::uint64_t number = 0;
        std::string_view text = {};
    };
    virtual DiskResult<> await(const Change& change) = 0;
    virtual void begin(const Change& change, Done done) = 0;
    virtual ~Disk() = default;
};

/// The voters decide by majority. The learners only receive the log.
struct Members {
    std::vector<NodeId> voters;
    std::vector<NodeId> learners = {};
};

/// A node's reports about one log. All facts are optional: they give the general rules of a
/// replicated log, targets such as `leader`, triggers, and the lanes of the picture.
///
/// Entries count from 1. A new process begins with an empty log, so it reports what it has
/// recovered before its start returns. Report a fact in the step in which it becomes true.
class Facts {
public:
    virtual void leads(std::uint64_t term) = 0;
    /// The node does not lead, and knows of this term.
    virtual void follows(std::uint64_t term) = 0;
    /// The log in memory has one more entry. data: the client's value or record batch, if the entry
    /// holds one.
    virtual void appended(std::uint64_t index, std::uint64_t term, std::string_view data) = 0;
    /// The entries from this one on are gone.
    virtual void truncated(std::uint64_t index) = 0;
    /// A snapshot replaces the entries up to this one; the whole log, unless it has this entry.
    virtual void snapshot(std::uint64_t index, std::uint64_t term) = 0;
    /// The log up to this entry survives a power loss.
    virtual void stored(std::uint64_t index) = 0;
    /// No future leader will lack the entries up to this one.
    virtual void committed(std::uint64_t index) = 0;
    virtual void applied(std::uint64_t index) = 0;
    /// The node uses these members from now on. By default, all nodes are voters.
    virtual void members(const Members& members) = 0;

protected:
    virtual ~Facts() = default;
};

struct Topic {
    std::string name;
    std::uint32_t partitions = 1;
};

/// All that a process can reach. It stays valid for as long as the process exists.
class Machine {
public:
    [[nodiscard]] virtual NodeId id() const = 0;
    [[nodiscard]] virtual std::uint32_t nodes() const = 0;
    /// The topics of the scenario. Each partition is a log, and the logs are numbered in this
    /// order. Only a system that speaks Kafka can have more than one.
    [[nodiscard]] virtual std::vector<Topic> topics() const = 0;
    /// The value of a Description::settings for this run: nanoseconds for a duration, 0 or 1 for a
    /// flag, and the position of a word, from 0.
    virtual std::int64_t setting(std::string_view name) = 0;

    /// The monotonic clock, which never goes back. It stands still within a step.
    virtual Duration now() = 0;
    /// The wall clock, which may jump.
    virtual Duration wall_time() = 0;
    /// Calls `task` once, in a later step, when `delay` has passed on the monotonic clock.
    virtual TimerId after(Duration delay, std::function<void()> task) = 0;
    virtual void cancel(TimerId timer) = 0;
    /// A number from 0 to `bound` - 1.
    virtual std::uint64_t random(std::uint64_t bound) = 0;

    /// Sends a datagram, which may be lost, duplicated, delayed or overtaken, but never altered.
    virtual void send(NodeId to, std::string_view message) = 0;
    /// Answers the oldest open request of a Kafka client. frame: without its length.
    virtual void respond(ConnectionId connection, std::string_view frame) = 0;
    virtual void close(ConnectionId connection) = 0;
    virtual Disk& disk() = 0;
    /// Ends the process when this step returns; nothing that it does until then has an effect. The
    /// run fails unless the process was asked to stop, or its disk has reported an error.
    virtual void exit(std::string_view why) = 0;

    virtual Facts& facts(LogId log = 0) = 0;
    /// Fails the run: a rule of your own is broken. rule: its name, of [a-z0-9_].
    virtual void broken(std::string_view rule, std::string_view text) = 0;
    /// State for your own rules, which all processes of a run share. It begins empty.
    virtual std::any& shared() = 0;
    /// Counts one of Description::probes, for which faults may wait.
    virtual void reached(std::string_view probe,
                         std::source_location where = std::source_location::current()) = 0;
    /// Adds a line to the event log of `replay`. `explain` looks for rare ones, by their source.
    void log(std::string_view line, std::source_location where = std::source_location::current()) {
        log(line, where.file_name(), where.line());
    }
    virtual void log(std::string_view line, std::string_view file, std::uint32_t number) = 0;
    /// Whether anyone reads the log of this run. Let nothing but log() depend on it.
    [[nodiscard]] virtual bool is_logged() const = 0;

protected:
    virtual ~Machine() = default;
};

/// Why a client's request has no result.
enum class Failure : std::uint8_t {
    refused,  // it had no effect, and never will; the client asks the next node
    unknown,  // an append may still take effect; the client does not repeat it
};

struct Record {
    std::uint64_t offset = 0;
    std::string value;
};

/// Each answers one request, in any step. A client that gets no answer takes that for `unknown`.
using AppendDone = std::function<void(std::expected<std::uint64_t, Failure> offset)>;
using ReadDone = std::function<void(std::expected<std::vector<Record>, Failure> records)>;

/// Takes what a process believes, value by value: add("peers.n2.match", 7).
class StateView {
public:
    virtual void add(std::string_view name, std::string_view value) = 0;
    void add(std::string_view name, std::integral auto value) {
        add(name, std::same_as<decltype(value), bool> ? (value != 0 ? "true" : "false")
                                                      : std::to_string(value));
    }

protected:
    virtual ~StateView() = default;
};

/// Override append() and read(), or request() if the description sets speaks_kafka.
class Process {
public:
    Process() = default;
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;
    virtual ~Process() = default;

    /// A client appends a value, which is unique and has only letters, digits and hyphens. An
    /// offset promises that the value stays there. Offsets rise along the log, and may have gaps.
    virtual void append(std::string /*value*/, AppendDone /*done*/) { lacks("append()"); }
    /// A client asks for records from offset `from` on. Answer with the next ones that are
    /// committed, in order: as many as you like, but none only if this node has none.
    virtual void read(std::uint64_t /*from*/, ReadDone /*done*/) { lacks("read()"); }
    /// A Kafka client has sent a frame, which comes without its length and stays valid until the
    /// step returns. A connection keeps its order, and exists from its first request on.
    virtual void request(ConnectionId /*connection*/, std::string_view /*frame*/) {
        lacks("request()");
    }
    /// The client has closed the connection, or it broke. A dead link gives no such notice.
    virtual void closed(ConnectionId /*connection*/) {}
    /// A datagram has arrived. The bytes stay valid until the step returns.
    virtual void receive(NodeId /*from*/, std::string_view /*message*/) {}

    /// An operator asks for a graceful stop. Returns whether the process may end now; otherwise it
    /// must call Machine::exit() later.
    virtual bool stop() { return true; }
    /// An operator asks the leader to hand over. Returns whether it accepts.
    virtual bool transfer_leadership(NodeId /*to*/, LogId /*log*/) { return false; }
    /// An operator asks the leader to add, remove or promote one node. Returns whether it accepts.
    virtual bool change_members(const Members& /*members*/, LogId /*log*/) { return false; }

    /// Shows what the facts do not, for `replay --state-at`, `explain` and the page of a run. It is
    /// called after a step, or while one is blocked, and must not call the machine.
    virtual void show_state(StateView& /*view*/) const {}

private:
    static void lacks(const std::string& call) {
        throw std::logic_error{"the process does not override " + call};
    }
};

/// The key SYSTEM.NAME in the "tuning" of a scenario, which may fix it or let each run draw it.
struct Setting {
    enum class Type : std::uint8_t { integer, flag, duration, size, word };

    std::string name;
    Type type = Type::integer;
    std::int64_t fallback = 0;  // if the scenario gives none
    std::int64_t low = 0;
    std::int64_t high = 1'000'000'000'000;
    std::string words = {};  // for Type::word: separated by blanks
};

/// The values of a fault's arguments, by name. A word is its index, and a duration has nanoseconds.
using Arguments = std::map<std::string, std::int64_t, std::less<>>;

/// A kind of fault that only your system has, such as a forced compaction. Scenarios call it
/// SYSTEM.NAME, and aim it at nodes like a crash. Each function runs as a step of the process.
struct Fault {
    std::string name;
    std::string text;                     // what it does, for reports
    std::vector<Setting> arguments = {};  // its "args"; a swarm draws each from `low` to `high`
    /// Returns whether it has changed anything. A scripted fault that has not makes its run void.
    std::function<bool(Process&, const Arguments&)> begin;
    /// If set, the fault accepts "for", and this undoes it, unless the process has crashed since.
    std::function<void(Process&)> end = {};
    std::uint32_t swarm_percent = 30;  // the share of a swarm's seeds that have this kind
};

struct Description {
    std::string name;  // scenarios choose the system by it: [a-z0-9-]
    /// Makes a process, at first and after each crash. It may block, to recover from its disk.
    /// Returns nullptr only after Machine::exit().
    std::function<std::unique_ptr<Process>(Machine&)> start;
    /// The longest time for which a node waits before it acts on silence, such as an election
    /// timeout. Faults come at this pace, and the system has 60 times as long to recover.
    Duration timeout = std::chrono::milliseconds{300};
    std::uint32_t nodes_max = 9;
    bool speaks_kafka = false;          // whether its clients call Process::request()
    bool transfers_leadership = false;  // whether Process::transfer_leadership() works
    bool changes_members = false;       // whether Process::change_members() works
    std::vector<Setting> settings = {};
    std::vector<std::string> probes = {};  // a scenario calls them SYSTEM.NAME
    /// Describes a datagram for the event log; may be empty.
    std::function<std::string(std::string_view message)> describe = {};
    std::vector<Fault> faults = {};
    /// Whole numbers of Process::show_state() that conditions may name, as SYSTEM.NAME.
    std::vector<std::string> measurements = {};
};

}  // namespace brokersim::sys

/// The adapter defines this function.
brokersim::sys::Description brokersim_system() asm("brokersim_system");
