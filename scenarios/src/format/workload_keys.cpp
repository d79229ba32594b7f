// The keys of the workload and of its steps.
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/run_config.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim::key_tables {
namespace {

/// Without acks=all, the parser accepts idempotence only as the default (SCN208).
bool may_write_idempotent(const Writing& /*out*/, const WorkloadSpec& workload) {
    return workload.idempotent.largest() == 0 ||
           workload.acks.largest() == to_number(ProducerAcks::all);
}

void check_group_name(Reading& in, WorkloadSpec& workload) {
    constexpr std::size_t longest = 190;  // leaves room for a suffix within the broker's limit
    auto const is_legal = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '.' || c == '_' || c == '-';
    };
    const std::string& name = workload.group;
    if (in.has("group") && !in.findings().broken(in.pointer("group")) &&
        (name.empty() || name.size() > longest || !std::ranges::all_of(name, is_legal))) {
        in.error("group", "SCN014",
                 fmt::format("a group name has 1 to {} letters, digits and . _ -", longest));
    }
}

void need_group(Reading& in, WorkloadSpec& /*workload*/) {
    if (in.has(in.key()) && !in.has("group")) {
        in.error(
            in.key(), "SCN208",
            fmt::format("{} is only effective in a consumer group, but there is none", in.key()),
            R"(name one in the workload: "group": "billing")");
    }
}

bool has_group(const Writing& /*out*/, const WorkloadSpec& workload) {
    return !workload.group.empty();
}

/// Makes `row` a key that only a workload with a group has.
constexpr Key<WorkloadSpec> of_group(Key<WorkloadSpec> row) {
    return row.checked_by(need_group).written_if(has_group);
}

/// The same for a key that is drawn once for each member or group.
constexpr Key<WorkloadSpec> of_each(Key<WorkloadSpec> row) {
    row.is_per_client = true;
    return of_group(row);
}

void need_transactions(Reading& in, WorkloadSpec& workload) {
    if (in.has(in.key()) && !workload.has_transactions()) {
        in.error(
            in.key(), "SCN208",
            fmt::format("{} is only effective with transactions, but there are none", in.key()),
            R"(write "transaction_records": 5, or for a group "commit": "transaction")");
    }
}

bool writes_transactions(const Writing& /*out*/, const WorkloadSpec& workload) {
    return workload.has_transactions();
}

/// Makes `row` a key that only a workload with transactions has.
constexpr Key<WorkloadSpec> of_transactions(Key<WorkloadSpec> row) {
    return row.checked_by(need_transactions).written_if(writes_transactions);
}

void read_step_trigger(Reading& in, StepSpec& step) {
    std::optional<Trigger> trigger = read_trigger(in, Arming::refused);
    if (trigger && trigger->kind == Trigger::Kind::at) {
        step.at = trigger->at;
    } else {
        step.when = std::move(trigger);
    }
}

std::string write_step_event(const Writing& out, const StepSpec& step) {
    return step.when ? as_object(write_members(out, when_keys, *step.when)) : "";
}

// clang-format off
constexpr Key<WorkloadSpec> workload_rows[] = {
    key<&WorkloadSpec::producers>("producers", integer, "number of producers")
        .range(1, 64).or_else("1"),
    key<&WorkloadSpec::consumers, &RunConfig::consumers>("consumers", integer,
        "number of consumers; each reads all partitions, unless `group` makes them members")
        .range(0, 64).or_else("1").drawn(Pass::early),
    key<&WorkloadSpec::acks, &ProducerConfig::acks>("acks", word, "acks, drawn per producer")
        .of("0 1 all").or_else("all").drawn(Pass::per_producer),
    key<&WorkloadSpec::idempotent, &ProducerConfig::idempotent>("idempotent", boolean,
        "idempotent producers, with producer ids and sequence numbers; only effective with "
        "acks=all").or_else("true").drawn(Pass::per_producer).written_if(may_write_idempotent),
    key<&WorkloadSpec::messages>("messages", integer, "messages of all producers together")
        .range(1, 10'000'000).or_else("100"),
    key<&WorkloadSpec::rate_mhz>("rate", rate,
        "messages per second or minute, of all producers together; spread: the rate at which the "
        "messages take four fifths of the run phase")
        .range(1, 10'000'000'000).or_else("100/s"),
    key<&WorkloadSpec::payload, &RunConfig::payload>("payload", size,
        "size of a message value, drawn per message; a value has at least its 20B of identity")
        .range(1, 524'288).or_else("100B"),
    key<&WorkloadSpec::payload_content, &ProducerConfig::payload_content>("payload_content", word,
        "content of a message value: random bytes, zeros, or both in turn")
        .of("random zeros zero_runs").or_else("random"),
    key<&WorkloadSpec::batch_records, &ProducerConfig::batch_records>("batch_records", integer,
        "maximum records per batch").range(1, 10'000).or_else("1").drawn(Pass::early),
    key<&WorkloadSpec::linger, &ProducerConfig::linger>("linger", duration,
        "how long a producer waits for more records for a batch")
        .range(0, 10 * second).or_else("0s"),
    key<&WorkloadSpec::max_in_flight, &ProducerConfig::max_in_flight>("max_in_flight", integer,
        "maximum requests in flight per connection").range(1, 5).or_else("5").drawn(Pass::early),
    key<&WorkloadSpec::partitions_per_request, &ProducerConfig::partitions_per_request>(
        "partitions_per_request", integer,
        "maximum partitions of one broker that a client names in a produce or fetch request; "
        "above 1, one request in 16 also names a partition that does not exist")
        .range(1, 1'000).or_else("1").drawn(Pass::early),
    key<&WorkloadSpec::first_sequence>("first_sequence", integer,
        "sequence number of a producer's first record; only effective if strict_unknown_producer "
        "is false").range(0, 2'147'483'647).or_else("0"),
    key<&WorkloadSpec::flavour, &ProducerConfig::flavour>("flavour", word,
        "what a producer does with a batch of unknown fate. default, bump: it retries the batch "
        "unchanged; when it gives up, it takes a new producer id (default) or a new epoch (bump). "
        "naive_bump: it retries the batch under a new epoch. implicit_ack: it retries and gives "
        "up as with bump, and counts the batch as delivered once a later one is acknowledged, as "
        "librdkafka does")
        .of("default naive_bump bump implicit_ack").or_else("default").drawn(Pass::per_producer),
    key<&WorkloadSpec::timestamps, &ProducerConfig::timestamps>("timestamps", word,
        "what a producer stamps its records with: the time, the time in a wrong unit, a clock "
        "that is 1.5 s (skewed), two days (ahead) or thirty days (days_ahead) ahead or ten years "
        "behind (past), or one log-append time per batch, as a mirror of another cluster sends it")
        .of("now seconds microseconds ahead past skewed days_ahead log_append").or_else("now")
        .drawn(Pass::per_producer),
    key<&WorkloadSpec::record_age, &ProducerConfig::record_age>("record_age", duration,
        "how much older than its batch a record is, drawn per record: its timestamp is earlier")
        .range(0, hour).or_else("0s"),
    key<&WorkloadSpec::compression, &ProducerConfig::compression>("compression", word,
        "codec with which a producer compresses its batches")
        .of("none gzip snappy lz4 zstd").or_else("none").drawn(Pass::per_producer),
    key<&WorkloadSpec::pause_for, &ProducerConfig::pause_for>("pause_for", duration,
        "how long a producer pauses after one message in 8, drawn per producer; 0s: never. With "
        "flavour bump another instance takes over meanwhile: it raises the epoch, and the first "
        "one returns with a batch of the old epoch")
        .range(0, hour).or_else("0s").drawn(Pass::per_producer),
    key<&WorkloadSpec::retry_backoff, &ProducerConfig::retry_backoff>("retry_backoff", duration,
        "wait before a retry; it doubles with each failure at one leader, up to 1 s; with the "
        "client latency it takes at least 100us").range(0, minute).or_else("100ms"),
    key<&WorkloadSpec::retry_attempts, &ProducerConfig::retry_attempts>("retry_attempts", integer,
        "retries of one batch").range(0, 2'147'483'647).or_else("2147483647"),
    key<&WorkloadSpec::retry_budget, &ProducerConfig::retry_budget>("retry_budget", size,
        "bytes that each producer without idempotence may send again after an unknown outcome, at "
        "least 1KiB a batch; beyond that it gives such batches up. 0B: no limit")
        .range(0, 1'073'741'824).or_else("0B"),
    key<&WorkloadSpec::request_timeout, &ProducerConfig::request_timeout>(
        "request_timeout", duration,
        "time after which a producer gives up a request without a response")
        .range(ms, 10 * minute).or_else("1s"),
    key<&WorkloadSpec::ack_timeout, &ProducerConfig::ack_timeout>("ack_timeout", duration,
        "time after which brokers answer a producer whose batch too few replicas have stored; 0s: "
        "as request_timeout").range(0, 10 * minute).or_else("0s"),
    key<&WorkloadSpec::delivery_timeout, &ProducerConfig::delivery_timeout>(
        "delivery_timeout", duration,
        "time after which a producer gives up a batch without an ack; it still waits for a "
        "request in flight").range(ms, hour).or_else("30s"),
    key<&WorkloadSpec::fetch_bytes, &RunConfig::fetch_bytes>("fetch_bytes", size,
        "maximum bytes per partition that a consumer fetches at once")
        .range(1, 1 << 20).or_else("256KiB"),
    key<&WorkloadSpec::fetch_min_bytes, &RunConfig::fetch_min_bytes>("fetch_min_bytes", size,
        "bytes for which a consumer's fetch waits at the broker, for half a second at most")
        .range(1, 1 << 20).or_else("1B"),
    key<&WorkloadSpec::reread_after, &RunConfig::reread_after>("reread_after", duration,
        "interval at which a consumer starts over from the first record; 0s: never")
        .range(0, hour).or_else("0s"),
    key<&WorkloadSpec::lookup_every, &RunConfig::lookup_every>("lookup_every", duration,
        "interval at which a client looks up an offset in each partition: the first, the last, or "
        "that of a time; 0s: never").range(0, hour).or_else("0s"),
    key<&WorkloadSpec::mixed_versions, &RunConfig::mixed_versions>("mixed_versions", boolean,
        "whether each client draws the version of each request from all that the broker serves; "
        "else clients use those of librdkafka").or_else("false"),
    key<&WorkloadSpec::sloppy, &RunConfig::sloppy>("sloppy", boolean,
        "whether producers and consumers send legal but unusual requests: batches with keys, "
        "headers, or a wrong maximum timestamp, and fetches with fields that a broker may ignore")
        .or_else("false"),
    key<&WorkloadSpec::read_via, &RunConfig::read_via>("read_via", target,
        "the broker that consumers contact first, such as n2"),
    key<&WorkloadSpec::reader_stops_at, &RunConfig::reader_stops_at>("reader_stops_at", integer,
        "consumers stop after this many records; only for demonstrations").range(0, 1'000'000'000),
    key<&WorkloadSpec::group>("group", text,
        "name of a consumer group; without `members` the consumers are its members")
        .checked_by(check_group_name),
    of_group(key<&WorkloadSpec::members>("members", integer,
        "members of all groups together, in addition to the consumers; 0: the run has no group")
        .range(0, 64)),
    of_group(key<&WorkloadSpec::groups>("groups", integer,
        "number of groups, named billing, billing-2 and so on; the members are dealt to them in "
        "turn, and a group without a member is dropped").range(1, 8).or_else("1")),
    of_each(key<&WorkloadSpec::assignor, &GroupConfig::assignor>("assignor", word,
        "how a group deals out partitions, drawn per group. range, round_robin: every member gives "
        "up all of its partitions in a rebalance. cooperative: only those that move")
        .of("range round_robin cooperative").or_else("range")),
    of_each(key<&WorkloadSpec::member_client, &MemberConfig::client>("member_client", word,
        "client library that a simulated member imitates; this key and those below are drawn per "
        "member").of("java librdkafka").or_else("java")),
    of_each(key<&WorkloadSpec::static_member, &MemberConfig::is_static>("static_member", boolean,
        "whether a member has a group.instance.id, so that it keeps its partitions over a restart")
        .or_else("false")),
    of_each(key<&WorkloadSpec::session_timeout, &MemberConfig::session_timeout>(
        "session_timeout", duration, "time after which the coordinator removes a silent member")
        .range(10 * ms, 30 * minute).or_else("6s")),
    of_each(key<&WorkloadSpec::heartbeat_every, &MemberConfig::heartbeat_every>(
        "heartbeat_every", duration,
        "time between two heartbeats of a member; default: a sixth of its session_timeout")
        .range(ms, 10 * minute)),
    of_each(key<&WorkloadSpec::max_poll_interval, &MemberConfig::max_poll_interval>(
        "max_poll_interval", duration,
        "time without a poll after which a member leaves, and the time that it has to rejoin in a "
        "rebalance; at least its session_timeout").range(10 * ms, hour).or_else("10s")),
    of_each(key<&WorkloadSpec::commit, &MemberConfig::commit>("commit", word,
        "when a member commits: at intervals (auto), or for each poll, before or after it handles "
        "the records. transaction: a read-process-write loop, which writes one message for each "
        "input, and commits those with its offsets; only `live --cluster` plays it")
        .of("auto before_handling after_handling transaction").or_else("auto")),
    of_each(key<&WorkloadSpec::commit_every, &MemberConfig::commit_every>("commit_every", duration,
        "time between two automatic commits").range(ms, hour).or_else("1s")),
    of_each(key<&WorkloadSpec::offset_reset, &MemberConfig::offset_reset>("offset_reset", word,
        "where a member begins without a valid committed offset, as auto.offset.reset")
        .of("earliest latest").or_else("earliest")),
    of_each(key<&WorkloadSpec::poll_records, &MemberConfig::poll_records>("poll_records", integer,
        "maximum records that one poll hands to the application")
        .range(1, 10'000).or_else("500")),
    of_each(key<&WorkloadSpec::join_after, &MemberConfig::join_after>("join_after", duration,
        "when a member starts, from the start of the run phase; 0s: in the warm-up")
        .range(0, 24 * hour).or_else("0s")),
    of_group(key<&WorkloadSpec::handling_time, &MemberConfig::handling_time>(
        "handling_time", duration, "time that the application needs for a record, drawn per record")
        .range(0, hour).or_else("0s")),
    of_group(key<&WorkloadSpec::metadata_lag, &MemberConfig::metadata_lag>(
        "metadata_lag", duration,
        "time until a new process knows of the last partition, drawn per process")
        .range(0, minute).or_else("0s")),
    key<&WorkloadSpec::transaction_records, &ProducerConfig::transaction_records>(
        "transaction_records", integer,
        "maximum messages in a transaction of a producer, which then has acks=all and idempotence; "
        "0: no transactions. Only `live --cluster` plays them")
        .range(0, 1'000).or_else("0").drawn(Pass::per_producer).written_if(writes_transactions),
    of_transactions(key<&WorkloadSpec::transaction_time, &RunConfig::transaction_time>(
        "transaction_time", duration, "time over which a transaction spreads its sends")
        .range(0, hour).or_else("20ms")),
    of_transactions(key<&WorkloadSpec::transaction_timeout, &RunConfig::transaction_timeout>(
        "transaction_timeout", duration, "time after which the coordinator aborts a transaction")
        .range(second, 15 * minute).or_else("10s")),
    of_transactions(key<&WorkloadSpec::transaction_aborts, &RunConfig::transaction_aborts>(
        "transaction_aborts", probability, "share of the transactions that are aborted on purpose")
        .range(0, 1'000'000'000).or_else("0.1")),
    of_transactions(key<&WorkloadSpec::isolation, &RunConfig::reads_uncommitted>("isolation", word,
        "isolation level of the consumers; members always read committed records")
        .of("read_committed read_uncommitted").or_else("read_committed")),
    objects<&WorkloadSpec::steps, step_keys, as_lines>("steps",
        "bursts of messages, instead of one stream"),
};

constexpr Key<StepSpec> step_rows[] = {
    key<&StepSpec::id, &StepConfig::id>("id", text, "name of the burst").needed(),
    key<&StepSpec::at>("at", duration, "start time, from the start of the run phase")
        .range(0, 24 * hour).drawn_as("at").read_by(read_step_trigger),
    key<StepSpec>("when", object, "start on an event").written_by(write_step_event),
    key<&StepSpec::messages, &StepConfig::messages>("messages", integer, "messages of the burst")
        .range(1, 10'000'000).or_else("1"),
    key<&StepSpec::rate_mhz>("rate", rate,
        "messages per second or minute; default: the rate of the workload")
        .range(1, 10'000'000'000),
    key<&StepSpec::via, &StepConfig::via>("via", target, "the broker that producers contact first"),
    key<&StepSpec::to, &StepConfig::to>("to", text,
        "the topic or the partition that gets the messages; default: all partitions in turn"),
};
// clang-format on

}  // namespace

constexpr Table<WorkloadSpec> workload_keys{"workload", workload_rows};
constexpr Table<StepSpec> step_keys{"workload.steps[]", step_rows};

}  // namespace brokersim::key_tables
