// The history of a run: what clients sent, received and read, as flat arrays of plain data.
//
// A recorder (the simulator, or the JSON reader for histories from other sources) appends ops in
// the order in which they happened. The judge reads nothing else. Keys, values and processes are
// interned to dense 32-bit ids, so recording an op copies a few words and no strings. The file
// format is brokersim-history/1, see history_json.h.
//
// As in Jepsen's Kafka test, an op is one event, a mop (micro-operation) is one message of a send
// or one response of a poll, and a key is a partition. A drain is the final read of a key. J1 to
// J23 are defined in reports/judge.h.
#pragma once

#include "reports/history/names.h"

#include <array>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

namespace brokersim::reports {

/// "Not given", for offsets, watermarks, epochs and times. Every recorded number is within [-2^62,
/// 2^62], except that offsets reach up to offset_max.
inline constexpr std::int64_t absent = std::numeric_limits<std::int64_t>::min();

/// Clients report -1 or -1001 for an offset, a producer id or a sequence that they do not know.
constexpr std::int64_t unless_negative(std::int64_t number) {
    return number < 0 ? absent : number;
}
inline constexpr std::int64_t number_max = std::int64_t{1} << 62;
/// 2^63 - 2^28: Kafka's offsets have 63 bits, and the judge adds the length of a batch to them.
inline constexpr std::int64_t offset_max = number_max - (std::int64_t{1} << 28) + number_max;

enum class OpType : std::uint8_t { invoke, ok, fail, info };
enum class OpKind : std::uint8_t {
    send,
    poll,
    assign,
    subscribe,
    drain,
    crash,
    restart,
    leader,
    partition,
    heal,
    hw,
    leo,
    replica,
    budget_exceeded,
    deleted,       // the key's topic was deleted permanently
    end,           // sampled end offset up to which a reader could read; no rule uses it
    ignored,       // any other observation of the simulator: counted only
    failed_drain,  // the final read of a key did not reach the end of the log
    // Consumer groups, together with assign and subscribe: see GroupOp.
    join,          // JoinGroup
    leave,         // ok: the member closed; info: it crashed
    handle,        // the application has finished records
    commit,        // OffsetCommit
    committed,     // OffsetFetch
    reset,         // auto.offset.reset moved the member
    delete_group,  // DeleteGroups
    // Transactions: see history/transactions.h.
    init_transactions,
    begin_transaction,
    commit_transaction,
    abort_transaction,
};
enum class Acks : std::uint8_t { zero, one, all, unset };
enum class Choice : std::uint8_t { no, yes, unset };
enum class DurableEnd : std::uint8_t { flushed, leo };
/// When the brokers count a record as stored: after a sync, or after the write.
enum class DurabilityMode : std::uint8_t { fsync, write_cache, none };
constexpr std::array<std::string_view, 3> durability_words = {"fsync", "write_cache", "none"};
/// The `reason` of a budget_exceeded op for a power loss. A power loss excuses lost records only if
/// brokers count records as stored before syncing them, so never under `fsync`.
constexpr std::string_view power_loss_reason = "power_loss";
enum class Disk : std::uint8_t { kept, lost, wiped, damaged };
/// vanished: the brokers say that the partition no longer exists, so the drain is empty.
enum class DrainSource : std::uint8_t { client, oracle, vanished };

/// Facts that the recorder could not observe (yes: unknown; unset counts as known). The judge
/// reports a note instead of an anomaly if an unknown fact could explain the finding.
struct Unknown {
    Choice retries = Choice::unset;     // the number of attempts of a send that lacks `attempts`
    Choice rebalances = Choice::unset;  // when a consumer was rewound to its committed offset
    Choice control = Choice::unset;     // which offsets hold nothing that a client can read
    Choice commits = Choice::unset;     // the commits of members that have no op

    friend bool operator==(const Unknown&, const Unknown&) = default;
};

/// The settings of the recorder and of the producers. A send may override `acks`,
/// `idempotent` and `transactional`.
struct Config {
    Acks acks = Acks::all;
    bool idempotent = false;
    std::int64_t max_in_flight = 1;
    bool contiguous = true;
    bool realtime = true;
    std::int64_t required_acks = 1;  // replicas that must have a record before its ack
    DurableEnd durable = DurableEnd::flushed;
    DurabilityMode durability = DurabilityMode::fsync;
    std::int64_t network_dup = 0;
    bool retention = false;
    std::int64_t reader_stops_at = 0;  // the reader's record limit; 0: no limit
    bool compacted = false;            // the log keeps only the last record per record key
    Unknown unknown;
    /// The recorder writes a leader op whenever leadership may have moved to another broker, so a
    /// crash that leaves the disk intact excuses no loss by itself (J6).
    bool leaders_recorded = false;
    /// The shortest time after a commit at which its offset may expire; `absent`: none does.
    std::int64_t offsets_retention_ms = absent;
    bool transactional = false;  // a send outside a transaction is a transaction of its own

    friend bool operator==(const Config&, const Config&) = default;
};

/// Descriptive labels of the run. The writer omits empty ones.
struct Header {
    std::string name;
    std::string seed;
    std::string scenario;
    std::string recorder;

    friend bool operator==(const Header&, const Header&) = default;
};

/// One message of a send. `offset` is the acknowledged offset, set only in an `ok` op.
struct SendMop {
    KeyId key;
    ValueId value;
    std::int64_t offset = absent;

    friend bool operator==(const SendMop&, const SendMop&) = default;
};

/// Optional fields of a send. The invocation and the completion may both have them; each field of
/// the completion overrides that of the invocation.
struct SendFields {
    std::int64_t pid = absent;
    std::int64_t epoch = absent;
    std::int64_t sequence = absent;  // sequence of the first record, without wraparound
    std::uint32_t attempts = 0;      // produce requests made; 0: not given (counts as 1)
    std::uint32_t max_copies = 0;    // copies the fault model allows; 0: not given
    Acks acks = Acks::unset;
    Choice idempotent = Choice::unset;
    Choice batch = Choice::unset;  // yes: the mops are one record batch of one key
    Choice transactional = Choice::unset;

    friend bool operator==(const SendFields&, const SendFields&) = default;
};

/// The value of a tombstone, which deletes its record key from a compacted topic.
inline constexpr std::string_view deletion_value = "(deletion)";

/// One record as a client or a drain read it.
struct Record {
    std::int64_t offset;
    ValueId value;

    friend bool operator==(const Record&, const Record&) = default;
};

/// The part of a poll response about one key. Spans are copied when the op is recorded.
struct PollPart {
    KeyId key;
    std::int64_t hw = absent;
    std::int64_t from = absent;   // fetch offset of the request
    std::int64_t epoch = absent;  // leader epoch of the response
    std::span<const Record> records;
    std::span<const std::int64_t> corrupt;  // offsets whose checksum failed
    std::uint32_t mop = 0;                  // index of the response within the op, ascending
};

/// An authoritative read of all of [start, hw) of one key, after clients and brokers are quiet.
struct Drain {
    KeyId key;
    std::int64_t start;
    std::int64_t hw;
    std::span<const Record> records;
    std::span<const std::int64_t> control;
    std::span<const std::int64_t> corrupt;
    std::int64_t epoch = absent;
    DrainSource source = DrainSource::client;
};

struct ReplicaEntry {
    std::int64_t offset;
    std::int64_t epoch;
    ValueId value;  // no_value: a control entry

    friend auto operator<=>(const ReplicaEntry&, const ReplicaEntry&) = default;
};

/// The log of one broker at the end of the run.
struct Replica {
    KeyId key;
    std::uint32_t node;
    std::int64_t start;
    std::int64_t hw;
    std::span<const ReplicaEntry> entries;
};

/// The offset from which a group reads a key next. In a `committed` op, -1 means that it has none.
struct KeyOffset {
    KeyId key;
    std::int64_t offset;

    friend bool operator==(const KeyOffset&, const KeyOffset&) = default;
};

/// An op of a member or an administrator of a consumer group. Spans are copied when it is recorded.
struct GroupOp {
    OpKind kind;
    OpType type = OpType::ok;
    TextId group = Texts::missing;  // missing: the group that the process names in other ops
    std::int64_t generation = absent;
    TextId member = Texts::missing;        // the member id
    std::span<const KeyId> keys{};         // subscribe; assign: all that the member owns now
    std::span<const KeyOffset> offsets{};  // commit, committed, reset
    KeyId key = no_key;                    // handle
    std::span<const Record> records{};     // handle
    bool to_latest = false;                // reset
    bool seek = false;                     // subscribe, assign: the member drops its positions
    bool is_transactional = false;         // commit: it takes effect with the open transaction
};

/// The data of a run: ops are appended in the order of events, then only read.
/// Invariant: ids in ops come from this history's own `names`.
class History {
public:
    /// A range of elements in one of the history's flat arrays.
    struct Range {
        std::uint32_t first = 0;
        std::uint32_t count = 0;
    };
    struct Op {
        std::int64_t time;  // virtual ns, or absent
        ProcessId process;
        KeyId key = no_key;  // set if the op concerns a single key
        /// With `count`, the range of the op's messages, poll parts, keys, nodes, key offsets
        /// or replica entries.
        std::uint32_t first = 0;
        std::uint32_t count = 0;
        /// Index of the op's SendFields, drain, Fact, Membership or transactional id, depending on
        /// its kind.
        std::uint32_t details = none;
        OpKind kind;
        OpType type;
        bool seek : 1 = false;               // assign, subscribe
        bool is_transactional : 1 = false;   // commit
        bool reads_uncommitted : 1 = false;  // poll, committed
        Disk disk = Disk::kept;              // for crash and restart ops: what happened to the disk
    };
    struct StoredPart {
        std::int64_t hw;
        std::int64_t from;
        std::int64_t epoch;
        KeyId key;  // no_key: the poll response has no partitions
        std::uint32_t mop;
        Range records;
        Range corrupt;
        bool has_records;  // the key was in `records`; for an empty mop: `records` was not null
    };
    struct StoredDrain {
        std::int64_t start;
        std::int64_t hw;
        std::int64_t epoch;
        Range records;
        Range control;
        Range corrupt;
        DrainSource source;
    };
    /// The arguments of a simulator op, by op kind. leader: epoch. hw: first = hw, epoch. leo:
    /// first = log end, second = durable end. replica: first = start, second = hw. end: first =
    /// start, second = end, epoch = control entries between them. ignored, budget_exceeded,
    /// failed_drain: text = name, reason, error.
    struct Fact {
        std::int64_t first = absent;
        std::int64_t second = absent;
        std::int64_t epoch = absent;
        std::uint32_t node = none;
        TextId text = none;

        friend bool operator==(const Fact&, const Fact&) = default;
    };

    static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

    /// The fields of a GroupOp that are no lists.
    struct Membership {
        std::int64_t generation = absent;
        TextId group = none;
        TextId member = none;
        bool to_latest = false;

        friend bool operator==(const Membership&, const Membership&) = default;
    };

    /// The state that append_to() keeps to delta-encode consecutive `hw` or `leo` ops from one
    /// source in one history.
    struct Series {
        std::uint32_t fact = none;
    };

    Config config;
    Header header;
    Names names;

    /// Recording. time: virtual ns or `absent`. Every op takes the next position.
    void send_invoke(std::int64_t time, ProcessId process, std::span<const SendMop> mops,
                     const SendFields& fields = {}) {
        send_done(time, process, OpType::invoke, mops, fields);
    }
    /// type: ok (took place), fail (definitely did not), info (unknown).
    void send_done(std::int64_t time, ProcessId process, OpType type, std::span<const SendMop> mops,
                   const SendFields& fields = {});
    void poll_invoke(std::int64_t time, ProcessId process);
    /// Empty `parts` records a response without a result.
    void poll_done(std::int64_t time, ProcessId process, OpType type,
                   std::span<const PollPart> parts);
    void assign(std::int64_t time, ProcessId process, OpType type, std::span<const KeyId> keys,
                Choice seek = Choice::no, OpKind kind = OpKind::assign);
    /// A handle op stores its records as a part, and add_part() appends those of further keys.
    void group_op(std::int64_t time, ProcessId process, const GroupOp& op);
    /// kind: one of the four of transactions. id: for init_transactions, the transactional id.
    void transaction_op(std::int64_t time, ProcessId process, OpKind kind, OpType type,
                        TextId id = none);
    /// The latest op, a poll or an OffsetFetch, had the isolation level read_uncommitted.
    void mark_uncommitted() { ops_.back().reads_uncommitted = true; }
    void drain(std::int64_t time, const Drain& drain);
    /// Records a failed final read. The history cannot pass unless another attempt drains the key.
    /// `error` may be empty.
    void failed_drain(std::int64_t time, KeyId key, std::string_view error);

    void crash(std::int64_t time, std::uint32_t node, Disk disk);
    void restart(std::int64_t time, std::uint32_t node, Disk disk);
    /// key: no_key if the change concerns all keys.
    void leader(std::int64_t time, KeyId key, std::uint32_t node, std::int64_t epoch);
    void partition(std::int64_t time, std::span<const std::uint32_t> nodes);
    void heal(std::int64_t time, std::span<const std::uint32_t> nodes);
    /// The broker exposed this high watermark (exclusive) to clients.
    void hw(std::int64_t time, KeyId key, std::uint32_t node, std::int64_t hw,
            std::int64_t epoch = absent);
    /// Log end and durable end (both exclusive) of a broker; one op per change, including
    /// decreases.
    void leo(std::int64_t time, KeyId key, std::uint32_t node, std::int64_t leo,
             std::int64_t flushed);
    /// Like hw() or leo(), but delta-encoded in half the memory: while only their offsets grow, the
    /// ops of a series share one Fact and store their delta from it in Op::first. Read them with
    /// offsets_of().
    void append_to(Series& series, OpKind kind, std::int64_t time, KeyId key, const Fact& fact);
    void replica(std::int64_t time, const Replica& replica);
    /// From here on, acknowledged data may legally be lost. key: no_key means every key.
    void budget_exceeded(std::int64_t time, KeyId key, std::string_view reason);
    /// Whether this budget_exceeded makes later losses legal. Under `fsync` a power loss does not,
    /// because it destroys no synced data.
    [[nodiscard]] bool excuses(const Op& op) const {
        return config.durability != DurabilityMode::fsync ||
               names.free_text(fact_of(op).text) != power_loss_reason;
    }
    /// The topic of this key was deleted, and the client that requested it received success. A
    /// topic that is created later under the same name is another key.
    void deleted(std::int64_t time, KeyId key);
    /// The end offset of a key, sampled while clients and brokers were idle: [start, end) has
    /// `control` control entries, and the rest are records.
    void end(std::int64_t time, KeyId key, std::int64_t start, std::int64_t end,
             std::int64_t control = 0);
    /// Any other observation: stored and counted, but not judged.
    void ignored(std::int64_t time, std::string_view name);

    /// For the JSON reader, whose mops may have "no result" (null) or an empty one ({}): appends a
    /// poll op, then its parts one by one.
    void begin_poll(std::int64_t time, ProcessId process, OpType type);
    void add_part(const PollPart& part, bool has_records);

    /// Reading.
    [[nodiscard]] const std::vector<Op>& ops() const { return ops_; }
    [[nodiscard]] bool has_transactions() const {
        return has_transactions_ || config.transactional;
    }
    [[nodiscard]] std::span<const SendMop> sends(const Op& op) const {
        return std::span{sends_}.subspan(op.first, op.count);
    }
    [[nodiscard]] SendFields send_fields(const Op& op) const {
        if (op.details == none) {
            return {};
        }
        StoredFields const stored = stored_fields_[op.details];
        SendFields fields = fields_[stored.base];
        fields.sequence += stored.sequence_ahead;
        return fields;
    }
    [[nodiscard]] std::span<const StoredPart> parts(const Op& op) const {
        return std::span{parts_}.subspan(op.first, op.count);
    }
    /// The keys or brokers that the op lists.
    [[nodiscard]] std::span<const std::uint32_t> listed(const Op& op) const;
    /// The offsets of a commit, committed or reset op.
    [[nodiscard]] std::span<const KeyOffset> key_offsets(const Op& op) const {
        return std::span{key_offsets_}.subspan(op.first, op.count);
    }
    /// Requires an op of a kind that GroupOp has.
    [[nodiscard]] Membership membership_of(const Op& op) const {
        return op.details == none ? Membership{} : memberships_[op.details];
    }
    [[nodiscard]] const StoredDrain& drain_of(const Op& op) const { return drains_[op.details]; }
    [[nodiscard]] const Fact& fact_of(const Op& op) const { return facts_[op.details]; }
    /// The broker and offsets that a `hw` or `leo` op reports, decoded if append_to() stored them
    /// as a delta.
    [[nodiscard]] Fact offsets_of(const Op& op) const { return ahead_of(fact_of(op), op.first); }
    [[nodiscard]] std::span<const ReplicaEntry> entries(const Op& op) const;
    [[nodiscard]] std::span<const Record> records(Range range) const {
        return std::span{records_}.subspan(range.first, range.count);
    }
    [[nodiscard]] std::span<const std::int64_t> offsets(Range range) const {
        return std::span{offsets_}.subspan(range.first, range.count);
    }

    /// Calls visit(op, key, range of records) for every drain, and for every key of a poll.
    template <class Visit>
    void each_read(Visit visit) const {
        for (const Op& op : ops_) {
            if (op.kind == OpKind::drain) {
                visit(op, op.key, drain_of(op).records);
            } else if (op.kind == OpKind::poll) {
                for (const StoredPart& part : parts(op)) {
                    if (part.key != no_key) {
                        visit(op, part.key, part.records);
                    }
                }
            }
        }
    }

    /// Sets the Kafka record key, which compaction uses, for message number `mop` of the latest op,
    /// which must be a send.
    void name_record_key(std::uint32_t mop, std::string_view record_key);
    /// Returns no_record_key if the op has no record key for that message.
    [[nodiscard]] TextId record_key(const Op& op, std::uint32_t mop) const {
        std::size_t const place = std::size_t{op.first} + mop;
        return place < record_keys_.size() ? record_keys_[place] : no_record_key;
    }
    static constexpr TextId no_record_key = none;

    /// Mutators for renaming messages and records whose payload was sent more than once
    /// (equal_payloads.h). A value is "counted" if its offset is unknown: the judge then checks
    /// only the number of its copies, not their order.
    [[nodiscard]] std::span<SendMop> rename_sends(const Op& op);
    [[nodiscard]] std::span<Record> rename_records(Range range) {
        return std::span{records_}.subspan(range.first, range.count);
    }
    void rename_process(std::uint32_t position, ProcessId process) {
        ops_[position].process = process;
    }
    void count_only(ValueId value);
    [[nodiscard]] bool is_counted(ValueId value) const {
        return value < counted_.size() && counted_[value];
    }
    void set_payload(ValueId name, ValueId payload);
    /// The value that a message had before it was renamed.
    [[nodiscard]] ValueId payload_of(ValueId name) const {
        return name < payloads_.size() ? payloads_[name] : name;
    }

    /// Reserves room for that many sends and records read, so that recording them does not
    /// allocate.
    void reserve(std::size_t sends, std::size_t records);

private:
    /// Delta-encoded SendFields: the sends of a producer mostly differ only in their sequence.
    struct StoredFields {
        std::uint32_t base;  // index into fields_
        std::int32_t sequence_ahead;
    };

    static Fact ahead_of(Fact fact, std::uint32_t distance) {
        fact.first += distance;
        fact.second += fact.second == absent ? 0 : distance;
        return fact;
    }

    Op& append(OpKind kind, OpType type, std::int64_t time, ProcessId process,
               Range range = {0, 0});
    /// Stores the fields of a send, and returns the index to put into Op::details.
    std::uint32_t store(const Op& send, const SendFields& fields);
    Op& append_fact(OpKind kind, std::int64_t time, const Fact& fact, Range range = {0, 0});

    std::vector<Op> ops_;
    std::vector<SendMop> sends_;
    std::vector<StoredFields> stored_fields_;
    std::vector<SendFields> fields_;
    std::vector<StoredPart> parts_;
    std::vector<Record> records_;
    std::vector<std::int64_t> offsets_;
    std::vector<std::uint32_t> lists_;
    std::vector<StoredDrain> drains_;
    std::vector<Fact> facts_;
    std::vector<ReplicaEntry> entries_;
    std::vector<KeyOffset> key_offsets_;
    std::vector<Membership> memberships_;
    /// Record key of each message in sends_, up to the last message that has one.
    std::vector<TextId> record_keys_;
    std::vector<bool> counted_;      // by value
    std::vector<ValueId> payloads_;  // by value
    // Indices of stored entries that later ops reuse.
    std::vector<std::uint32_t> latest_fields_;  // two per process: last invocation, last completion
    std::uint32_t empty_part_ = none;           // shared by all polls without a result
    bool has_transactions_ = false;
};

}  // namespace brokersim::reports
