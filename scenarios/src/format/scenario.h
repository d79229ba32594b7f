// Scenario: a checked scenario file as typed data, with every default filled in.
//
// Keys and units are those of the file format (`brokersim scenario doc`); durations are
// nanoseconds, sizes bytes, probabilities parts per billion. A Distribution is drawn once per run
// unless noted. For a key that takes a word, the Distribution holds the index of the word.
#pragma once

#include "broker_core/base/ids.h"
#include "faults/fault.h"
#include "scenarios/src/format/condition.h"
#include "scenarios/src/format/value.h"
#include "scenarios/src/format/variation.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

namespace sys {
struct Description;
}

/// A number of a fault, or of a step's trigger, that the file gives as a distribution.
struct DrawnField {
    std::string path;  // within its fault or step: "for", "when/after", "args/by"
    KeyRow row;
    Distribution value;
};

struct TopicSpec {
    std::string name = "orders";
    Distribution partitions = Distribution::fixed(1);
    std::optional<Distribution> replication_factor;  // if absent: min(3, brokers)
    Distribution min_insync_replicas = Distribution::fixed(0);
    Distribution retention_bytes = Distribution::fixed(0);
    Distribution retention_time = Distribution::fixed(0);
    Distribution first_offset = Distribution::fixed(0);
    /// The numbers of brokers: one list for each partition, or one for all; empty: not given.
    std::vector<std::vector<std::uint32_t>> replicas = {};
};

struct ZoneSpec {
    std::string name;
    std::vector<Target> members;  // brokers and clients
};
/// The name of a zone of cluster.zone_count: "a", "b".
inline std::string numbered_zone(std::int64_t index) {
    return {static_cast<char>('a' + index)};
}

struct ClusterSpec {
    Distribution brokers = Distribution::fixed(3);
    Distribution durability = Distribution::fixed(0);  // a broker::Durability
    Distribution strict_unknown_producer = Distribution::fixed(1);
    Distribution version = Distribution::fixed(0);  // a BrokerVersion
    std::vector<TopicSpec> topics = {TopicSpec{}};
    // Drawn per message.
    Distribution latency = Distribution::uniform(200'000, 1'000'000);
    Distribution client_latency = Distribution::uniform(100'000, 500'000);
    Distribution queue_capacity = Distribution::fixed(0);  // datagrams per link; 0: no limit
    // Drawn per operation.
    Distribution disk_write = Distribution::uniform(20'000, 200'000);
    Distribution disk_sync = Distribution::exponential(2'000'000, 200'000'000);
    /// If absent, a read takes as long as a write, and no time during recovery.
    std::optional<Distribution> disk_read;
    std::optional<Distribution> disk_joins_syncs;
    Distribution disk_sector = Distribution::fixed(0);    // 0: 512 bytes, 1: 4 KiB
    Distribution disk_profile = Distribution::fixed(0);   // a DiskProfile
    Distribution disk_capacity = Distribution::fixed(0);  // bytes; 0: from the profile
    Distribution disk_mixed = Distribution::fixed(0);     // 1: each broker draws its own disk
    // Drawn per broker. Clock rates always differ: equal rates would hide split votes.
    Distribution clock_offset = Distribution::uniform(-1'000'000, 1'000'000);
    Distribution clock_drift_ppm = Distribution::uniform(-200, 200);
    bool start_any_order = false;                         // false: brokers start in ascending order
    Distribution start_stagger = Distribution::fixed(0);  // time between the starts of two brokers
    std::string image;                         // path; format 1 keeps the key, but it has no effect
    std::optional<Distribution> disk_reserve;  // bytes held back for a full disk; default 0
    std::vector<ZoneSpec> zones = {};
    Distribution zone_count = Distribution::fixed(0);  // instead of `zones`
    Distribution zone_latency = Distribution::fixed(0);
};

enum class ProducerAcks : std::uint8_t { none, leader, all };

/// One burst of a workload made of steps.
struct StepSpec {
    std::string id;
    std::optional<Duration> at;   // from the start of the run phase
    std::optional<Trigger> when;  // instead of `at`: starts on an event
    Distribution messages = Distribution::fixed(1);
    std::optional<std::int64_t> rate_mhz;  // per 1000 s; none: the rate of the workload
    std::optional<Target> via;             // the broker contacted first
    std::string to;                        // a topic or a partition; empty: all
    std::vector<DrawnField> drawn;         // fields of the trigger that are distributions
};

/// The content of message values after their id.
enum class PayloadContent : std::uint8_t {
    random,     // random bytes
    zeros,      // only zeros, like an unwritten disk
    zero_runs,  // random bytes and zeros in turn, 64 bytes each
};

/// How an idempotent producer treats a batch of unknown fate (KIP-360). "default" and "bump" retry
/// it with the same id, epoch and sequence number. After the producer gives up the batch, no later
/// batch may use that sequence number.
enum class ProducerFlavour : std::uint8_t {
    careful,     // after giving up, takes a new producer id; "default" in files
    naive_bump,  // retries at once under a new epoch, so brokers cannot recognise the batch
    bump,        // after giving up, raises its epoch, as Kafka clients do since 2.5
    /// Like `bump`, and an ack also confirms all earlier batches, as in librdkafka.
    implicit_ack,
};

/// The clock with which a producer stamps its records.
enum class Timestamps : std::uint8_t {
    now,           // the true time in milliseconds, as Kafka's format has it
    seconds,       // the true time, wrongly in seconds
    microseconds,  // the true time, wrongly in microseconds
    ahead,         // two days ahead
    past,          // ten years ago; negative, as the clock of a run begins at 0
    skewed,        // 1.5 s ahead: about as long as the timeouts and limits of a run
    days_ahead,    // thirty days ahead: more milliseconds than a signed 32-bit integer holds
    log_append,    // the true time; batches are marked LogAppendTime and have one timestamp
};

/// The codec of a producer's batches, in the order of their numbers in Kafka's record format.
enum class Compression : std::uint8_t { none, gzip, snappy, lz4, zstd };

/// How the leader of a group deals out partitions. The first two are eager: every member gives up
/// all its partitions before it rejoins. `cooperative` moves only those that must move (KIP-429).
enum class Assignor : std::uint8_t { range, round_robin, cooperative };

/// The client library whose behaviour a simulated member has.
enum class MemberClient : std::uint8_t { java, librdkafka };

/// When a member commits: at intervals, or for each poll before or after it handles the records, or
/// in one transaction with what it writes for them.
enum class CommitMode : std::uint8_t { automatic, before_handling, after_handling, transaction };

/// Kafka's auto.offset.reset.
enum class OffsetReset : std::uint8_t { earliest, latest };

struct WorkloadSpec {
    Distribution producers = Distribution::fixed(1);
    Distribution consumers = Distribution::fixed(1);
    // Drawn per producer; acks holds a ProducerAcks.
    Distribution acks = Distribution::fixed(2);
    Distribution idempotent = Distribution::fixed(1);
    Distribution messages = Distribution::fixed(100);       // of all producers together
    Distribution rate_mhz = Distribution::fixed(100'000);   // messages per 1000 s, together
    Distribution payload = Distribution::fixed(100);        // bytes of a value, per message
    Distribution payload_content = Distribution::fixed(0);  // a PayloadContent
    Distribution batch_records = Distribution::fixed(1);    // maximum records per batch
    Distribution linger = Distribution::fixed(0);
    Distribution max_in_flight = Distribution::fixed(5);
    Distribution partitions_per_request = Distribution::fixed(1);
    Distribution first_sequence = Distribution::fixed(0);
    Distribution flavour = Distribution::fixed(0);      // per producer; a ProducerFlavour
    Distribution timestamps = Distribution::fixed(0);   // per producer; a Timestamps value
    Distribution record_age = Distribution::fixed(0);   // per record: age when batched
    Distribution compression = Distribution::fixed(0);  // per producer; a Compression
    Distribution pause_for = Distribution::fixed(0);    // per producer; 0: no pauses
    Distribution retry_backoff = Distribution::fixed(100'000'000);
    Distribution retry_attempts = Distribution::fixed(INT32_MAX);
    Distribution retry_budget = Distribution::fixed(0);  // bytes per producer; 0: no limit
    Distribution request_timeout = Distribution::fixed(1'000'000'000);
    Distribution ack_timeout = Distribution::fixed(0);  // 0: same as request_timeout
    Distribution delivery_timeout = Distribution::fixed(30'000'000'000);
    Distribution fetch_bytes = Distribution::fixed(1 << 18);
    Distribution fetch_min_bytes = Distribution::fixed(1);
    Distribution reread_after = Distribution::fixed(0);  // 0: consumers never start over
    Distribution lookup_every = Distribution::fixed(0);  // 0: no client looks up offsets
    Distribution mixed_versions = Distribution::fixed(0);
    Distribution sloppy = Distribution::fixed(0);
    std::optional<Target> read_via;               // the broker consumers contact first
    std::optional<std::int64_t> reader_stops_at;  // consumers stop after this many records
    std::vector<StepSpec> steps;                  // bursts; empty: one continuous stream

    std::string group;  // of the first consumer group; empty: none, and the keys below are unused
    std::optional<Distribution> members;  // if absent, the consumers are the members
    Distribution groups = Distribution::fixed(1);
    Distribution assignor = Distribution::fixed(0);  // per group; an Assignor
    // Drawn per member.
    Distribution member_client = Distribution::fixed(0);  // a MemberClient
    Distribution static_member = Distribution::fixed(0);
    Distribution session_timeout = Distribution::fixed(6'000'000'000);
    std::optional<Distribution> heartbeat_every;  // if absent: a sixth of the session timeout
    Distribution max_poll_interval = Distribution::fixed(10'000'000'000);
    Distribution commit = Distribution::fixed(0);  // a CommitMode
    Distribution commit_every = Distribution::fixed(1'000'000'000);
    Distribution offset_reset = Distribution::fixed(0);  // an OffsetReset
    Distribution poll_records = Distribution::fixed(500);
    Distribution join_after = Distribution::fixed(0);
    Distribution handling_time = Distribution::fixed(0);  // drawn per record
    Distribution metadata_lag = Distribution::fixed(0);   // drawn per process

    Distribution transaction_records = Distribution::fixed(0);  // per producer; 0: no transactions
    // The keys below are unused without transactions.
    Distribution transaction_time = Distribution::fixed(20'000'000);
    Distribution transaction_timeout = Distribution::fixed(10'000'000'000);
    Probability transaction_aborts{100'000'000};
    Distribution isolation = Distribution::fixed(0);  // 1: read_uncommitted

    /// Whether a run may have transactions, which only `live` plays.
    [[nodiscard]] bool has_transactions() const {
        return transaction_records.largest() > 0 ||
               commit.largest() == static_cast<std::int64_t>(CommitMode::transaction);
    }
    /// The number of members of all groups together.
    [[nodiscard]] Distribution member_count() const {
        return group.empty() ? Distribution::fixed(0) : members.value_or(consumers);
    }
    /// The name of the group with this 0-based index: billing, billing-2, billing-3.
    [[nodiscard]] std::string group_name(std::uint32_t index) const {
        return index == 0 ? group : group + "-" + std::to_string(index + 1);
    }
};

/// The topic that a run with members gets behind those of its scenario.
inline constexpr std::string_view offsets_topic_name = "__consumer_offsets";

/// Knobs of the broker, each fixed or drawn; all others have their default.
struct TuningSpec {
    bool swarm = false;  // a quarter of the knobs not listed get an unusual value
    struct Knob {
        std::string name;  // "wal.segment_bytes"; table: scenarios/src/format/knobs.h
        Distribution value;
    };
    std::vector<Knob> knobs;
};

/// A scripted fault. A field given as a distribution holds its smallest value until a run draws it.
struct ScriptElement : Element {
    ScriptElement() = default;
    // Implicit, so that a drawn plan can be written as a script.
    ScriptElement(Element element) : Element{std::move(element)} {}

    std::vector<DrawnField> drawn;
};

/// Random faults of one kind. The element has what they share: kind, direction, "only" and "args".
struct RandomFault : ScriptElement {
    Probability enabled{1'000'000'000};  // probability that a seed has this kind
    std::optional<Distribution> every;   // time between two faults; none for message faults
    Probability probability;             // per message, for drop, duplicate, reorder
    std::optional<Distribution> length;
    std::vector<Target> targets;        // each fault draws one target
    std::vector<Shape> shapes;          // each network partition draws one shape
    bool any_direction = false;         // each fault draws its direction
    std::vector<std::string> events;    // each fault draws one event and waits for it
    std::optional<Distribution> after;  // delay between that event and the fault
    Duration from;                      // the window in which they start
    std::optional<Duration> until;
};

/// strict: never more damage at once than a correct broker survives. beyond: more, on purpose; loss
/// and standstill that the damage causes are excused, and nothing else.
enum class Budget : std::uint8_t { strict, beyond };

struct FaultLimits {
    Budget budget = Budget::strict;
    bool keep_quorum = false;  // at most a minority down or cut off at a time
    std::optional<std::int64_t> max_down;
    /// Maximum number of brokers with disk damage at a time; applies with either Budget.
    std::optional<std::int64_t> max_damaged;
    bool unsafe_wipe = false;  // a wiped disk may keep its identity
    Duration stop_before_end;
};

/// The brokers that heal when the fault phase ends. core: only a drawn set of brokers with a quorum
/// of every partition; all others stay as they are.
enum class HealMode : std::uint8_t { all, core };

struct FaultSpec {
    std::vector<ScriptElement> script;
    /// Whether each seed draws its own fault kinds and intensities, except for the kinds in
    /// `random`.
    bool swarm = false;
    Distribution swarm_kinds = Distribution::fixed(0);  // 0: each kind has its own probability
    Distribution swarm_pace = Distribution::fixed(100);
    Distribution swarm_aimed = Distribution::fixed(0);
    std::vector<RandomFault> random;
    Distribution heal = Distribution::fixed(0);  // HealMode
    FaultLimits limits;
};

struct RunSpec {
    Distribution warm_up = Distribution::fixed(2'000'000'000);
    Distribution virtual_time = Distribution::fixed(10'000'000'000);
    std::optional<Duration> settle;  // none: as long as the cluster makes progress
    std::uint64_t max_events = 20'000'000;
    Duration wall_limit = Duration{60'000'000'000};
    std::uint64_t seed_count = 1;
    std::vector<std::uint64_t> seed_list;  // distinct; if not empty, replaces the count
    Variation variation = {};
};

enum class VoidReason : std::uint8_t {
    none,
    start_failed,
    fault_without_effect,
    fault_refused,
    probe_not_reached,
    broken_accounting,
};

struct ExpectSpec {
    enum class Kind : std::uint8_t { holds, violates, voids } kind = Kind::holds;
    std::vector<std::string> holds;  // properties or groups that this scenario tests
    std::string violates;            // a property, an invariant id or an anomaly code
    std::uint64_t in_seeds_at_least_ppb = 1'000'000'000;
    /// How many seeds to search for the violation, unless --seeds is given; 0: use run.seeds.
    std::uint64_t in_seeds_of = 0;
    VoidReason voids = VoidReason::none;
    std::vector<std::string> reaches;          // probes that every run must reach
    std::vector<std::string> sometimes;        // probes or judge notes that one seed must reach
    std::optional<Duration> max_ack_gap = {};  // short for an item of `that`
    std::vector<Expectation> that = {};
};

/// A seed that failed before; `run` plays it first.
struct Regression {
    std::uint64_t seed = 0;
    std::string violated;   // property, check id or anomaly; empty: unknown
    std::string signature;  // the failure's signature, as printed when it was found
    std::string commit;
    std::string issue;
    std::string found;  // date
    std::string repro;  // path of a pinned file
};

struct Scenario {
    std::string name;  // a child of a matrix has a suffix: name@acks=1,brokers=3
    std::string why;
    std::vector<std::string> tags;
    std::vector<std::string> covers;
    std::optional<std::uint64_t> weight;       // in a campaign; none: the default
    std::string path;                          // the file that the scenario was read from
    const sys::Description* system = nullptr;  // nullptr: the broker
    ClusterSpec cluster;
    WorkloadSpec workload;
    TuningSpec tuning;
    std::string plant;  // planted bug, by id or name; empty: none
    FaultSpec faults;
    RunSpec run;
    ExpectSpec expect;
    std::vector<Regression> regressions;
    /// 64-bit hash of the resolved form, without names and comments.
    std::uint64_t hash = 0;
};

/// The part of draw_run() that tools show and store. They need not know the broker's tuning.
struct DrawnRun {
    std::uint32_t brokers = 0;
    std::vector<Element> plan;
    std::vector<std::string> values;  // RunConfig::drawn_values
};
DrawnRun drawn_run(const Scenario& scenario, std::uint64_t seed);

}  // namespace brokersim
