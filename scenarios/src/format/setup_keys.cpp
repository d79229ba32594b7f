// The keys of what runs: the file itself, cluster, workload and tuning. Times are in nanoseconds,
// sizes in bytes.
#include "scenarios/src/format/key_row.h"
#include "scenarios/src/format/key_sections.h"

namespace brokersim {
namespace {

using namespace key_row;
using enum ValueType;

// clang-format off
constexpr Row table[] = {
    key("", "$schema", any, "path of the schema, for editors"),
    key("", "format", integer, "version of the format").range(1, 1).needed(),
    key("", "name", text, "file name without extension; 3 to 64 characters of [a-z0-9-]")
        .needed(),
    key("", "why", text, "what happens and what must hold, up to 200 characters").needed(),
    key("", "comment", any, "free text, ignored"),
    key("", "covers", texts, "ids of what this scenario tests: T07, FD-06, M34a, R16"),
    key("", "tags", texts, "words to select scenarios by"),
    key("", "extends", any,
        "scenarios to inherit from: a path relative to this file, a name, or a list of them"),
    key("", "cluster", object, "brokers, topics, network, disks, clocks"),
    key("", "workload", object, "what the clients do"),
    key("", "tuning", object, "knobs of the broker: its settings"),
    key("", "plant", texts, "a list with one planted bug, by id or name"),
    key("", "faults", object, "faults to inject"),
    key("", "run", object, "length, limits and seeds"),
    key("", "expect", object, "what a passing run must show"),
    key("", "matrix", object, "one scenario per combination of these values"),
    key("", "regressions", list, "seeds that failed before; they run first"),

    key("cluster", "brokers", integer, "number of brokers").range(1, 9).or_else("3").drawn(),
    key("cluster", "durability", word,
        "when an entry counts as stored: after its sync (fsync), or after its write, with syncs "
        "at intervals (write_cache) or only when a segment rolls (none)")
        .of("fsync write_cache none").or_else("fsync").drawn(),
    key("cluster", "strict_unknown_producer", boolean,
        "reject an unknown producer whose first sequence number is not 0")
        .or_else("true").drawn(),
    key("cluster", "image", text, "no effect; a path that format 1 keeps"),
    key("cluster", "topics", list, "topics and their partitions"),
    key("cluster", "network", object, "latencies and queues"),
    key("cluster", "disk", object, "speed, size and behaviour of the disks"),
    key("cluster", "clocks", object, "clock offset and drift"),
    key("cluster", "start", object, "order of the first start and time between brokers"),
    key("cluster", "comment", any, "free text, ignored"),

    key("cluster.topics[]", "name", text, "name of the topic").needed(),
    key("cluster.topics[]", "partitions", integer, "number of partitions")
        .range(1, 64).or_else("1").drawn(),
    key("cluster.topics[]", "replication_factor", integer,
        "replicas of each partition; a drawn number is at most brokers; default: the smaller of 3 "
        "and brokers")
        .range(1, 9).drawn(),
    key("cluster.topics[]", "min_insync_replicas", integer,
        "reject acks=all with fewer in-sync replicas; 0: off")
        .range(0, 9).or_else("0").drawn(),
    key("cluster.topics[]", "retention_bytes", size,
        "delete the oldest records above this size; 0: use partition.retention_bytes")
        .range(0, std::int64_t{1} << 40)
        .or_else("0B").drawn(),
    key("cluster.topics[]", "retention_time", duration,
        "delete records older than this; 0: use partition.retention_time")
        .range(0, year).or_else("0s").drawn(),
    key("cluster.topics[]", "first_offset", integer,
        "offset of the first record, as in a copy of a topic that keeps its offsets")
        .range(0, 9'223'372'036'000'000'000).or_else("0").drawn(),
    key("cluster.topics[]", "comment", any, "free text, ignored"),

    key("cluster.network", "latency", duration,
        "time of a message between brokers, drawn per message")
        .range(0, minute).or_else(R"({"uniform": ["200us", "1ms"]})").drawn(),
    key("cluster.network", "client_latency", duration,
        "time of a message between clients and brokers, drawn per message")
        .range(0, minute).or_else(R"({"uniform": ["100us", "500us"]})").drawn(),
    key("cluster.network", "queue_capacity", integer,
        "messages in flight from one broker to another, until the faults end; with one more, "
        "a random one is dropped; 0: no limit")
        .range(0, 1'000'000).or_else("0").drawn(),
    key("cluster.network", "comment", any, "free text, ignored"),

    key("cluster.disk", "write", duration, "time of a write, drawn per operation")
        .range(0, minute).or_else(R"({"uniform": ["20us", "200us"]})").drawn(),
    key("cluster.disk", "sync", duration, "time of a sync, drawn per operation")
        .range(0, minute).or_else(R"({"exponential": {"mean": "2ms", "max": "200ms"}})").drawn(),
    key("cluster.disk", "read", duration,
        "time of a read, also during recovery; default: as a write, and no time during recovery")
        .range(0, minute).drawn(),
    key("cluster.disk", "sector", word, "unit that a power loss keeps or drops as a whole")
        .of("512B 4KiB").or_else("512B").drawn(),
    key("cluster.disk", "profile", word,
        "guarantees of disk and file system: see faults/disk_profile.h")
        .of("strict ext4_ordered xfs ext4_data btrfs odirect_dsync nopsow liar slow full")
        .or_else("strict").drawn(),
    key("cluster.disk", "capacity", size,
        "capacity of each disk until the faults end; 0: from the profile")
        .range(0, std::int64_t{1} << 40).or_else("0B").drawn(),
    key("cluster.disk", "reserve", size,
        "space beyond the capacity that a broker uses only to start and to free space, as brokerd "
        "uses its file `reserve`; default: none")
        .range(0, std::int64_t{1} << 40).drawn(),
    key("cluster.disk", "mixed", boolean,
        "true: draw profile and capacity for each broker; false: once for all of them")
        .or_else("false").drawn(),
    key("cluster.disk", "comment", any, "free text, ignored"),

    key("cluster.clocks", "offset", duration, "offset of each broker's wall clock")
        .range(-year, year).or_else(R"({"uniform": ["-1ms", "1ms"]})").drawn(),
    key("cluster.clocks", "drift_ppm", integer,
        "drift of each broker's clocks, in parts per million; brokers that draw the same value "
        "are set 1 apart")
        .range(-100'000, 100'000).or_else(R"({"uniform": [-200, 200]})").drawn(),
    key("cluster.clocks", "comment", any, "free text, ignored"),

    key("cluster.start", "order", word, "order in which the brokers first start")
        .of("ascending any").or_else("ascending"),
    key("cluster.start", "stagger", duration, "time between two starts, within run.warm_up")
        .range(0, minute).or_else("0s").drawn(),
    key("cluster.start", "comment", any, "free text, ignored"),

    key("workload", "producers", integer, "number of producers").range(1, 64).or_else("1").drawn(),
    key("workload", "consumers", integer, "number of consumers; each reads all partitions")
        .range(0, 64).or_else("1").drawn(),
    key("workload", "acks", word,
        "acks setting of the producers").of("0 1 all").or_else("all").drawn(),
    key("workload", "idempotent", boolean,
        "idempotent producers, with producer ids and sequence numbers; only effective with "
        "acks=all").or_else("true").drawn(),
    key("workload", "messages", integer, "messages of all producers together")
        .range(1, 10'000'000).or_else("100").drawn(),
    key("workload", "rate", rate, "messages per second or minute, of all producers together")
        .range(1, 10'000'000'000).or_else("100/s").drawn(),
    key("workload", "payload", size,
        "size of a message value, drawn per message; a value has at least its 20B of identity")
        .range(1, 524'288).or_else("100B").drawn(),
    key("workload", "payload_content", word,
        "content of a message value: random bytes, zeros, or both in turn")
        .of("random zeros zero_runs").or_else("random").drawn(),
    key("workload", "batch_records", integer, "maximum records per batch")
        .range(1, 10'000).or_else("1").drawn(),
    key("workload", "linger", duration, "how long a producer waits for more records for a batch")
        .range(0, 10 * second).or_else("0s").drawn(),
    key("workload", "max_in_flight", integer, "maximum requests in flight per connection")
        .range(1, 5).or_else("5").drawn(),
    key("workload", "partitions_per_request", integer,
        "maximum partitions of one broker that a client names in a produce or fetch request; above "
        "1, one request in 16 also names a partition that does not exist")
        .range(1, 1'000).or_else("1").drawn(),
    key("workload", "first_sequence", integer,
        "sequence number of a producer's first record; only effective if strict_unknown_producer "
        "is false")
        .range(0, 2'147'483'647).or_else("0").drawn(),
    key("workload", "flavour", word,
        "what a producer does with a batch of unknown fate. default, bump: it retries the batch "
        "unchanged; when it gives up, it takes a new producer id (default) or a new epoch (bump). "
        "naive_bump: it retries the batch under a new epoch. implicit_ack: it retries and gives "
        "up as with bump, and counts the batch as delivered once a later one is acknowledged, as "
        "librdkafka does")
        .of("default naive_bump bump implicit_ack").or_else("default").drawn(),
    key("workload", "timestamps", word,
        "what a producer stamps its records with: the time, the time in a wrong unit, a clock that "
        "is 1.5 s (skewed), two days (ahead) or thirty days (days_ahead) ahead or ten years behind "
        "(past), or one log-append time per batch, as a mirror of another cluster sends it")
        .of("now seconds microseconds ahead past skewed days_ahead log_append")
        .or_else("now").drawn(),
    key("workload", "record_age", duration,
        "how much older than its batch a record is, drawn per record: its timestamp is earlier")
        .range(0, hour).or_else("0s").drawn(),
    key("workload", "compression", word, "codec with which a producer compresses its batches")
        .of("none gzip snappy lz4 zstd").or_else("none").drawn(),
    key("workload", "pause_for", duration,
        "how long a producer pauses after one message in 8, drawn per producer; 0s: never. With "
        "flavour bump another instance takes over meanwhile: it raises the epoch, and the first "
        "one returns with a batch of the old epoch")
        .range(0, hour).or_else("0s").drawn(),
    key("workload", "retry_backoff", duration,
        "wait before a retry; it doubles with each failure at one leader, up to 1 s; with "
        "the client latency it takes at least 100us")
        .range(0, minute).or_else("100ms").drawn(),
    key("workload", "retry_attempts", integer, "retries of one batch")
        .range(0, 2'147'483'647).or_else("2147483647").drawn(),
    key("workload", "retry_budget", size,
        "bytes that each producer without idempotence may send again after an unknown outcome, at "
        "least 1KiB a batch; beyond that it gives such batches up. 0B: no limit")
        .range(0, 1'073'741'824).or_else("0B").drawn(),
    key("workload", "request_timeout", duration,
        "time after which a producer gives up a request without a response")
        .range(ms, 10 * minute).or_else("1s").drawn(),
    key("workload", "ack_timeout", duration,
        "time after which brokers answer a producer whose batch too few replicas have stored; "
        "0s: as request_timeout")
        .range(0, 10 * minute).or_else("0s").drawn(),
    key("workload", "delivery_timeout", duration,
        "time after which a producer gives up a batch without an ack; it still waits for a "
        "request in flight")
        .range(ms, hour).or_else("30s").drawn(),
    key("workload", "fetch_bytes", size,
        "maximum bytes per partition that a consumer fetches at once")
        .range(1, 1 << 20).or_else("256KiB").drawn(),
    key("workload", "fetch_min_bytes", size,
        "bytes for which a consumer's fetch waits at the broker, for half a second at most")
        .range(1, 1 << 20).or_else("1B").drawn(),
    key("workload", "reread_after", duration,
        "interval at which a consumer starts over from the first record; 0s: never")
        .range(0, hour).or_else("0s").drawn(),
    key("workload", "lookup_every", duration,
        "interval at which a client looks up an offset in each partition: the first, the last, or "
        "that of a time; 0s: never")
        .range(0, hour).or_else("0s").drawn(),
    key("workload", "read_via", target, "the broker that consumers contact first, such as n2"),
    key("workload", "reader_stops_at", integer,
        "consumers stop after this many records; only for demonstrations").range(0, 1'000'000'000),
    key("workload", "steps", list, "bursts of messages, instead of one stream"),
    key("workload", "comment", any, "free text, ignored"),

    key("workload.steps[]", "id", text, "name of the burst").needed(),
    key("workload.steps[]", "at", duration, "start time, from the start of the run phase")
        .range(0, 24 * hour).drawn(),
    key("workload.steps[]", "when", object, "start on an event"),
    key("workload.steps[]", "messages", integer, "messages of the burst")
        .range(1, 10'000'000).or_else("1").drawn(),
    key("workload.steps[]", "rate", rate,
        "messages per second or minute; default: the rate of the workload")
        .range(1, 10'000'000'000),
    key("workload.steps[]", "via", target, "the broker that producers contact first"),
    key("workload.steps[]", "comment", any, "free text, ignored"),

    key("tuning", "swarm", boolean,
        "true: a quarter of the knobs not given here get an unusual value")
        .or_else("false"),
    key("tuning", "comment", any, "free text, ignored"),
};
// clang-format on

constexpr auto rows = plain(table);

}  // namespace

std::span<const KeyRow> setup_keys() {
    return rows;
}

}  // namespace brokersim
