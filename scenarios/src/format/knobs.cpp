// The table of knobs: each is a field of broker::Tuning, in nanoseconds, bytes or a count.
#include "scenarios/src/format/knobs.h"

#include "scenarios/src/format/scalar.h"

#include <array>
#include <iterator>

namespace brokersim {
namespace {

using broker::Duration;
using broker::Tuning;

constexpr std::int64_t us = 1'000;
constexpr std::int64_t ms = 1'000'000;
constexpr std::int64_t s = 1'000'000'000;
constexpr std::int64_t kib = 1'024;
constexpr std::int64_t gib = 1'073'741'824;

/// The presets of group commit.
struct Preset {
    Duration window;
    std::uint32_t batches;
    std::uint64_t bytes;
    std::uint32_t queue;
};
constexpr std::array presets = {
    Preset{Duration{0}, 1'000, 5'000'000, 2'500},              // immediate
    Preset{Duration{2 * ms}, 1'000, 5'000'000, 2'500},         // default
    Preset{Duration{10 * ms}, 2'000, 15'000'000, 10'000},      // medium
    Preset{Duration{50 * ms}, 10'000, 50'000'000, 50'000},     // high
    Preset{Duration{100 * ms}, 20'000, 100'000'000, 100'000},  // ultra
    Preset{Duration{100 * ms}, 10'000, 50'000'000, 50'000},    // incident
};

void set_preset(Tuning& tuning, std::int64_t index) {
    const Preset& preset = presets[static_cast<std::size_t>(index)];
    tuning.wal.group_window = preset.window;
    tuning.wal.group_max_batches = preset.batches;
    tuning.wal.group_max_bytes = preset.bytes;
    tuning.wal.queue_max = preset.queue;
}

constexpr KeyRow key(std::string_view name, ValueType type, std::int64_t low, std::int64_t high,
                     std::string_view text, std::string_view words = "") {
    return {.place = "tuning",
            .key = name,
            .type = type,
            .low = low,
            .high = high,
            .words = words,
            .distribution = true,
            .text = text};
}

// The setter and the getter of a field of broker::Tuning.
#define BROKERSIM_KNOB(field)                                      \
    [](Tuning& tuning, std::int64_t value) {                       \
        tuning.field = from_number<decltype(tuning.field)>(value); \
    },                                                             \
        [](const Tuning& tuning) { return to_number(tuning.field); }

constexpr std::int64_t segment_rare[] = {4 * kib, 8 * kib, 32 * kib, 256 * kib};
constexpr std::int64_t window_rare[] = {0, 20 * ms, 100 * ms};
constexpr std::int64_t few_rare[] = {1, 2};
constexpr std::int64_t one_rare[] = {1};
constexpr std::int64_t zero_rare[] = {0};
constexpr std::int64_t writes_rare[] = {1, 2, 8};
constexpr std::int64_t syncs_rare[] = {2};
constexpr std::int64_t interval_rare[] = {5 * ms, 2 * s};
constexpr std::int64_t sync_bytes_rare[] = {1, 4 * kib};
constexpr std::int64_t jitter_rare[] = {30 * ms};
constexpr std::int64_t heartbeat_rare[] = {100 * ms};
constexpr std::int64_t request_rare[] = {1 * ms, 10 * ms, 50 * ms};
constexpr std::int64_t expiry_rare[] = {1 * s};
constexpr std::int64_t idle_rare[] = {0, 1};
constexpr std::int64_t transfer_rare[] = {15 * ms};
constexpr std::int64_t stall_rare[] = {200 * ms};
constexpr std::int64_t preferred_rare[] = {200 * ms, 2 * s};
constexpr std::int64_t threshold_rare[] = {1, 10};
constexpr std::int64_t trailing_rare[] = {0, 5};
constexpr std::int64_t chunk_rare[] = {64};
constexpr std::int64_t buffer_rare[] = {0, 1 * kib, 16 * kib};
constexpr std::int64_t shared_rare[] = {100 * kib, 200 * kib, 400 * kib};
constexpr std::int64_t retention_rare[] = {1, 8 * kib};
constexpr std::int64_t age_rare[] = {1 * s, 3 * s};

using enum ValueType;

const KnobRow rows[] = {
    {key("wal.group_preset", word, 0, 5,
         "sets window, batches, bytes and queue of group commit together; tuning.swarm then varies "
         "none of these",
         "immediate default medium high ultra incident"),
     set_preset,
     [](const Tuning&) { return std::int64_t{1}; },
     {}},
    {key("wal.segment_bytes", size, 4 * kib, gib, "size of a log segment, a multiple of 512"),
     [](Tuning& tuning, std::int64_t value) {
         tuning.wal.segment_bytes = static_cast<std::uint64_t>(value / 512 * 512);
     },
     [](const Tuning& tuning) { return to_number(tuning.wal.segment_bytes); }, segment_rare},
    {key("wal.group_window", duration, 0, 10 * s,
         "longest time that a group of frames waits for more; an idle disk writes it as soon as it "
         "has as many batches as the one before"),
     BROKERSIM_KNOB(wal.group_window), window_rare},
    {key("wal.group_max_batches", integer, 1, 1'000'000,
         "a group is also written when it has this many batches"),
     BROKERSIM_KNOB(wal.group_max_batches), few_rare},
    {key("wal.group_max_bytes", size, 1, gib,
         "a group is also written when it has this many bytes"),
     BROKERSIM_KNOB(wal.group_max_bytes), one_rare},
    {key("wal.queue_max", integer, 1, 1'000'000,
         "maximum batches of a log that are not stored yet; above it, produce requests wait"),
     BROKERSIM_KNOB(wal.queue_max), few_rare},
    {key("wal.max_inflight_writes", integer, 1, 64, "maximum writes of one log in flight"),
     BROKERSIM_KNOB(wal.max_inflight_writes), writes_rare},
    {key("wal.max_inflight_syncs", integer, 1, 64, "maximum syncs of one log in flight"),
     BROKERSIM_KNOB(wal.max_inflight_syncs), syncs_rare},
    {key("wal.preallocate", boolean, 0, 1, "allocate the whole segment file before it is used"),
     BROKERSIM_KNOB(wal.preallocate), zero_rare},
    {key("wal.index_bytes", size, 1, gib,
         "a segment with at least this many bytes gets an index, so that a later start need not "
         "read it"),
     BROKERSIM_KNOB(wal.index_bytes), one_rare},
    {key("wal.sync_interval", duration, 0, 600 * s,
         "write_cache: longest time from a write to its sync"),
     BROKERSIM_KNOB(wal.sync_interval), interval_rare},
    {key("wal.sync_bytes", size, 1, gib, "write_cache: maximum bytes that wait for a sync"),
     BROKERSIM_KNOB(wal.sync_bytes), sync_bytes_rare},
    {key("raft.election_timeout", duration, 1 * ms, 3'600 * s, "smallest election timeout"),
     BROKERSIM_KNOB(raft.election_timeout),
     {}},
    {key("raft.election_jitter", duration, 1 * us, 3'600 * s,
         "maximum random time added to each election timeout"),
     BROKERSIM_KNOB(raft.election_jitter), jitter_rare},
    {key("raft.heartbeat", duration, 100 * us, 600 * s,
         "time between two heartbeats of a leader; cut to 3/4 of the election timeout"),
     BROKERSIM_KNOB(raft.heartbeat), heartbeat_rare},
    {key("raft.max_inflight", integer, 1, 10'000, "maximum appends in flight to one follower"),
     BROKERSIM_KNOB(raft.max_inflight), few_rare},
    {key("raft.max_append_bytes", size, 1, gib,
         "maximum payload of one append; it has at least one entry"),
     BROKERSIM_KNOB(raft.max_append_bytes), one_rare},
    {key("raft.max_uncommitted_bytes", size, 1, gib,
         "maximum uncommitted bytes of one partition; above it, produce requests wait"),
     BROKERSIM_KNOB(raft.max_uncommitted_bytes), one_rare},
    {key("raft.max_inflight_bytes", size, 1, gib,
         "the leader sends a follower no further append while this much payload is in flight"),
     BROKERSIM_KNOB(raft.max_inflight_bytes), one_rare},
    {key("raft.transfer_timeout", duration, 1 * ms, 600 * s,
         "time after which a leadership transfer is abandoned"),
     BROKERSIM_KNOB(raft.transfer_timeout), transfer_rare},
    {key("raft.stall_timeout", duration, 1 * ms, 3'600 * s,
         "a leader gives up if its own disk stores nothing for this long beyond wal.group_window "
         "while a quorum of others does"),
     BROKERSIM_KNOB(raft.stall_timeout), stall_rare},
    {key("raft.snapshot_threshold", integer, 1, 1'000'000,
         "number of deletable entries at which a snapshot replaces them"),
     BROKERSIM_KNOB(raft.snapshot_threshold), threshold_rare},
    {key("raft.trailing", integer, 0, 1'000'000,
         "entries kept in the log although their records are deleted"),
     BROKERSIM_KNOB(raft.trailing), trailing_rare},
    {key("raft.snapshot_chunk", size, 1, gib, "maximum bytes of a snapshot in one message"),
     BROKERSIM_KNOB(raft.snapshot_chunk), chunk_rare},
    {key("partition.retention_bytes", size, 0, gib * 1024,
         "for topics without their own value: delete the oldest records above this size; 0: no "
         "limit"),
     BROKERSIM_KNOB(broker.retention_bytes), retention_rare},
    {key("partition.retention_time", duration, 0, 31'536'000 * s,
         "for topics without their own value: delete records older than this; 0: no limit"),
     BROKERSIM_KNOB(broker.retention_time), age_rare},
    {key("broker.request_timeout", duration, 1 * ms, 3'600 * s,
         "upper limit for the timeout of a produce request"),
     BROKERSIM_KNOB(broker.request_timeout), request_rare},
    {key("broker.message_max_bytes", size, kib, 1'024 * kib,
         "largest record batch; a group's generation is stored whole up to half of this"),
     BROKERSIM_KNOB(broker.message_max_bytes),
     {}},
    {key("broker.shutdown_grace", duration, 0, 3'600 * s,
         "time from the stop signal until the process is killed"),
     BROKERSIM_KNOB(broker.shutdown_grace), zero_rare},
    {key("broker.preferred_leader_after", duration, 0, 3'600 * s,
         "a leader hands over to the preferred replica once that one has been in sync, with free "
         "space, for this long; 0: never"),
     BROKERSIM_KNOB(broker.preferred_leader_after), preferred_rare},
    {key("broker.admission_bytes", size, 1, gib,
         "maximum bytes of produce requests in memory per broker; above it, produce requests wait"),
     BROKERSIM_KNOB(broker.admission_bytes), one_rare},
    {key("broker.pipelined_max", integer, 1, 100'000,
         "maximum unanswered requests of one connection; above it, the broker stops reading from "
         "it"),
     BROKERSIM_KNOB(broker.pipelined_max), few_rare},
    {key("broker.fetch_max_bytes", size, 1, gib,
         "maximum bytes of a fetch response; it has at least one batch"),
     BROKERSIM_KNOB(broker.fetch_max_bytes), one_rare},
    {key("broker.hot_buffer_bytes", size, 0, gib,
         "bytes of the newest entries of a partition kept in memory for consumers and followers; "
         "older entries are read from disk"),
     BROKERSIM_KNOB(broker.hot_buffer_bytes), buffer_rare},
    {key("broker.shared_memory_bytes", size, 0, gib,
         "memory that the replicas of a broker share equally; each needs 96 KiB, and keeps its "
         "newest entries in the rest of its share"),
     BROKERSIM_KNOB(broker.shared_memory_bytes), shared_rare},
    {key("partition.producer_expiry", duration, 1 * ms, 31'536'000 * s,
         "time after which the state of an idle producer expires"),
     BROKERSIM_KNOB(broker.producer_expiry), expiry_rare},
    {key("partition.idle_producers", integer, 0, 1'000'000,
         "expired producers whose last five batches a partition remembers; older ones retire"),
     BROKERSIM_KNOB(broker.idle_producers), idle_rare},
    {key("partition.retired_producers", integer, 0, 1'000'000,
         "retired producers whose epoch and last sequence a partition remembers; older ones are "
         "forgotten"),
     BROKERSIM_KNOB(broker.retired_producers),
     {}},
    {key("groups.initial_delay", duration, 0, 600 * s,
         "time that an empty consumer group waits for more members before its next generation"),
     BROKERSIM_KNOB(groups.initial_delay),
     {}},
    {key("groups.commit_timeout", duration, 1 * ms, 3'600 * s,
         "longest time that a commit of offsets, or a new generation, waits for a quorum"),
     BROKERSIM_KNOB(groups.commit_timeout),
     {}},
    {key("groups.rewrite_from_bytes", size, 1, gib,
         "the coordinator rewrites the log of offsets once it has this many bytes, and four times "
         "those of its latest records"),
     BROKERSIM_KNOB(groups.rewrite_from_bytes),
     {}},
    {key("groups.rewrite_portion_bytes", size, 1, gib,
         "bytes that a rewrite of the log of offsets copies before it waits for their commit"),
     BROKERSIM_KNOB(groups.rewrite_portion_bytes),
     {}},
    {key("groups.batch_bytes", size, 1, 512 * kib,
         "a batch of the log of offsets takes no further record once it has this many bytes"),
     BROKERSIM_KNOB(groups.batch_bytes),
     {}},
    {key("groups.load_bytes", size, 1, gib,
         "bytes of the log of offsets that a new coordinator reads from its disk at a time"),
     BROKERSIM_KNOB(groups.load_bytes),
     {}},
    {key("groups.member_list_max_bytes", size, 1, gib,
         "maximum bytes of the ids and metadata of a group's members; above it, JoinGroup is "
         "refused"),
     BROKERSIM_KNOB(groups.member_list_max_bytes),
     {}},
    {key("groups.empty_retention", duration, 0, 31'536'000 * s,
         "time for which a group without members and offsets keeps its last generation"),
     BROKERSIM_KNOB(groups.empty_retention),
     {}},
    {key("groups.offsets_retention", duration, 1 * ms, 31'536'000 * s,
         "a committed offset expires once its commit and the group's last member are this long "
         "ago"),
     BROKERSIM_KNOB(groups.offsets_retention),
     {}},
};
#undef BROKERSIM_KNOB

}  // namespace

std::span<const KnobRow> knob_table() {
    return rows;
}

std::optional<std::string_view> deleted_knob(std::string_view name) {
    constexpr std::pair<std::string_view, std::string_view> deleted[] = {
        {"wal.group_early", "an idle disk always writes a group as soon as it is complete"},
        {"wal.recycle", "each segment is a new file"},
        {"wal.frontier_slot", "the log always records its synced end"},
        {"wal.track_newest_segment", "the log always records its synced end"},
        {"wal.mirror_hard_state", "term and vote always have three copies"},
        {"wal.pad_groups", "groups are never padded"},
        {"raft.commit_before_own_sync", "a leader commits only what it has stored"},
        {"raft.read_index", "ListOffsets always waits until a quorum confirms the leader"},
        {"raft.snapshot_ratio", "a snapshot always waits until it frees twice its size"},
        {"partition.count_records", "offsets always count records"},
        {"broker.acks1", "acks=1 always waits for the write"},
    };
    for (const auto& [knob, instead] : deleted) {
        if (knob == name) {
            return instead;
        }
    }
    return std::nullopt;
}

const KnobRow* find_knob(std::string_view name) {
    for (const KnobRow& row : rows) {
        if (row.key.key == name) {
            return &row;
        }
    }
    return nullptr;
}

}  // namespace brokersim
