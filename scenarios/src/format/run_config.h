// RunConfig: everything that one run needs, with all values of the run drawn from scenario and
// seed.
#pragma once

#include "broker_core/base/tuning.h"
#include "broker_core/broker/topics.h"
#include "faults/disk_profile.h"
#include "faults/fault_type.h"
#include "scenarios/src/format/scenario.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// Upper bound on the producer ids of a run. A partition that remembers the batches of this many
/// expired producers never retires one.
inline constexpr std::uint32_t producers_of_a_run_max = 1000;

/// Whether a partition with these limits may forget a producer of a run altogether. A producer
/// takes a place among the retired ones each time that it retires.
constexpr bool may_forget_producers(std::uint32_t idle_max, std::uint32_t retired_max) {
    return idle_max < producers_of_a_run_max && retired_max < 20 * producers_of_a_run_max;
}

struct ProducerConfig {
    ProducerAcks acks = ProducerAcks::all;
    bool idempotent = true;
    std::uint32_t batch_records = 1;  // maximum records per batch
    std::uint32_t max_in_flight = 5;
    std::uint32_t partitions_per_request = 1;  // maximum partitions in a produce request
    std::int32_t first_sequence = 0;
    ProducerFlavour flavour = ProducerFlavour::careful;
    Timestamps timestamps = Timestamps::now;
    Distribution record_age;  // drawn for each record
    Compression compression = Compression::none;
    PayloadContent payload_content = PayloadContent::random;
    Duration pause_for;  // length of the pause after one message in 8; 0: no pauses
    Duration linger;
    Duration retry_backoff;
    std::uint32_t retry_attempts = INT32_MAX;
    /// Bytes that may be resent at the risk of a duplicate; 0: no limit.
    std::uint64_t retry_budget = 0;
    Duration request_timeout;
    Duration ack_timeout;  // how long brokers may wait for replicas; 0: request_timeout
    Duration delivery_timeout;
    std::uint32_t transaction_records = 0;  // maximum messages per transaction; 0: it has none

    /// The timeout field of a produce request. Kafka's Java producer sends its own request timeout
    /// there; librdkafka sends a shorter one.
    [[nodiscard]] Duration broker_timeout() const {
        return ack_timeout != Duration{} && ack_timeout < request_timeout ? ack_timeout
                                                                          : request_timeout;
    }
};

struct GroupConfig {
    std::string name;
    Assignor assignor = Assignor::range;
};

/// A member of a consumer group. It subscribes to all topics of the scenario.
struct MemberConfig {
    std::uint32_t group = 0;  // index into RunConfig::groups
    MemberClient client = MemberClient::java;
    bool is_static = false;  // has a group.instance.id (KIP-345)
    Duration session_timeout;
    Duration heartbeat_every;
    Duration max_poll_interval;  // also the rebalance timeout; at least the session timeout
    Duration commit_every;       // for CommitMode::automatic
    Duration join_after;         // from the start of the run phase; 0: it starts in the warm-up
    CommitMode commit = CommitMode::automatic;
    OffsetReset offset_reset = OffsetReset::earliest;
    std::uint32_t poll_records = 500;  // maximum records that one poll returns
    Distribution handling_time;        // drawn for each record
    Distribution metadata_lag;         // drawn for each process
};

/// A burst of messages, one every `interval`, that starts at a time or on an event.
struct StepConfig {
    std::string id;
    Trigger trigger;
    std::uint32_t messages = 0;
    Duration interval;
    std::optional<Target> via;
    std::string to = {};  // a topic or a partition; empty: all
};

struct NodeStart {
    std::uint32_t broker = 1;
    Duration at;  // from the start of the run, during the warm-up
};

struct NodeClock {
    Duration offset;             // how far the wall clock is ahead of the true time
    std::int32_t drift_ppm = 0;  // applies to the wall clock and the monotonic clock alike
};

struct DiskOfBroker {
    DiskProfile profile = DiskProfile::strict;
    std::uint64_t capacity = 0;  // bytes until the faults end; 0: no limit
    std::uint64_t sector = 512;  // bytes that a power loss keeps or drops together
    std::int64_t slowness = 1;   // factor on the operation times of the run
    std::uint64_t reserve = 0;   // bytes beyond the capacity, for the reserve file
};

/// From this time on, another seed draws the latencies and orders simultaneous events.
struct Reseed {
    Time at;
    std::uint64_t seed = 0;
};

struct RunConfig {
    std::uint64_t seed = 0;
    /// The run id is part of the ids of messages and disks, which affect compressed sizes and the
    /// order of members. It depends only on the seed, so that equivalent scenarios give the same
    /// run.
    std::uint64_t run_id = 0;
    std::uint32_t brokers = 3;
    std::vector<broker::TopicConfig> topics;
    bool movable = false;  // every broker may become a replica of every partition
    broker::Tuning tuning;
    BrokerVersion version = BrokerVersion::current;  // of every broker at first

    // Drawn for each message or operation.
    Distribution latency;
    Distribution client_latency;
    std::uint32_t queue_capacity = 0;  // datagrams in flight between two brokers; 0: no limit
    Distribution disk_write;
    Distribution disk_sync;
    /// Read latency. If absent, a read takes as long as a write, and no time during recovery.
    std::optional<Distribution> disk_read;
    bool disk_joins_syncs = false;
    std::vector<DiskOfBroker> disks;  // index: broker number - 1
    Distribution payload;

    std::vector<NodeClock> clocks;  // index: broker number - 1
    std::vector<NodeStart> starts;  // ascending by time; every broker once

    std::vector<ProducerConfig> producers;
    std::uint32_t consumers = 1;
    std::int32_t fetch_bytes = 1 << 18;  // bytes per partition that a consumer fetches at once
    std::int32_t fetch_min_bytes = 1;    // a fetch waits at the broker for this many bytes
    std::uint32_t partitions_per_request = 1;  // maximum partitions in a fetch request
    Duration reread_after;                     // 0: consumers never start over
    Duration lookup_every;                     // 0: no client looks up offsets
    bool mixed_versions = false;               // each client draws its protocol versions
    bool sloppy = false;                       // clients vary what the protocol leaves open
    /// The bursts of the workload. Never empty: a continuous stream is one step at time 0.
    std::vector<StepConfig> steps;
    std::optional<Target> read_via;
    std::optional<std::uint64_t> reader_stops_at;

    /// All faults of the run, scripted and random. Random ones have an `at` or `arm` trigger inside
    /// the run phase.
    std::vector<Element> plan;
    FaultLimits limits;
    HealMode heal = HealMode::all;

    Duration warm_up;
    Duration virtual_time;
    std::optional<Duration> settle;
    std::uint64_t max_events = 0;
    Duration wall_limit;

    /// All drawn values, as "pointer = value" lines for reports.
    std::vector<std::string> drawn_values;

    std::vector<GroupConfig> groups;    // each has a member
    std::vector<MemberConfig> members;  // dealt to the groups in turn
    /// The only partition of the offsets topic, which follows the topics of the scenario and
    /// precedes created ones. A run without members has none.
    std::optional<std::uint32_t> offsets_partition;
    std::vector<Reseed> reseeds;  // ascending by time

    const sys::Description* system = nullptr;  // nullptr: the broker
    std::vector<std::int64_t> settings;        // in the order of that description

    std::vector<Expectation> expectations;  // with that of max_ack_gap
    std::vector<Zone> zones;                // empty: the cluster has none
    Duration zone_latency;

    Duration transaction_time;  // over which a transaction spreads its sends
    Duration transaction_timeout;
    Probability transaction_aborts;  // that a producer aborts on purpose
    bool reads_uncommitted = false;  // the consumers; members and the final read never do
};

/// Draws a run. Each value has a random stream named by its JSON pointer, so adding, moving or
/// removing a key changes no other draw.
RunConfig draw_run(const Scenario& scenario, std::uint64_t seed);

/// Returns the random faults that the seed `other` draws for the cluster and workload of `seed`.
/// None of them creates or deletes a topic, because topics are part of the cluster.
std::vector<Element> draw_other_faults(const Scenario& scenario, std::uint64_t seed,
                                       std::uint64_t other);

/// Adds an expectation that only measures for each name that fits the run.
void add_survey(RunConfig& config);

/// Whether retention or a fault may delete records, and so advance a log start offset.
bool deletes_records(const RunConfig& config);

inline bool has_transactions(const RunConfig& config) {
    return std::ranges::any_of(config.producers, &ProducerConfig::transaction_records) ||
           std::ranges::contains(config.members, CommitMode::transaction, &MemberConfig::commit);
}

/// Whether some broker is to run the previous version.
inline bool needs_previous_version(const RunConfig& config) {
    return config.version == BrokerVersion::previous ||
           std::ranges::any_of(config.plan, [](const Element& element) {
               return element[arg::version] == BrokerVersion::previous;
           });
}

}  // namespace brokersim
