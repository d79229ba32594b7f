// The tables of properties, anomalies, events and notes.
#include "scenarios/src/format/properties.h"

#include "broker_core/base/probes.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace brokersim {
namespace {

// Faults after which a broker recovers from its disk.
constexpr std::string_view restarts =
    "crash shutdown all_down start_order rolling_restart crash_loop sync_error write_error "
    "read_error disk_full bit_rot sector_error misdirected_write read_flip misdirected_read "
    "lost_write stale_read stale_image wipe replace start_conflict file_error lost_file cut_file";

const PropertyRow properties[] = {
    {"no_lost_acks", {"B2"}, false, "", "every acknowledged message can be read"},
    {"no_duplicates", {"B3", "B4"}, false, "", "no message is stored twice"},
    {"no_phantoms", {"B4", "B14"}, false, "", "consumers read only messages that were sent"},
    {"no_reorder", {"B7", "B8"}, false, "", "messages of a producer keep their order"},
    {"offsets_consistent", {"B5"}, false, "", "an offset always refers to the same record"},
    {"bytes_intact",
     {"B12", "B16"},
     false,
     "",
     "consumers read complete batches, with the bytes that were sent"},
    {"high_watermark_sound",
     {"B6", "B21", "B22"},
     false,
     "",
     "consumers read only committed records, and the high watermark never falls"},
    {"ack_is_durable",
     {"B1", "B19", "R16"},
     false,
     "",
     "an ack is sent only after the syncs that cover the record, on as many brokers as demanded"},
    {"election_safety",
     {"R1", "R10", "R11", "R18", "R19", "R26"},
     false,
     "",
     "one leader per term, one vote per term, terms only rise"},
    {"log_matching",
     {"R2", "R3", "R14"},
     false,
     "",
     "logs with an entry of the same index and term are identical up to it"},
    {"commit_safety",
     {"R4", "R5", "R6", "R7", "R8", "R13", "R17"},
     false,
     "",
     "a committed entry stays committed, on every broker"},
    {"raft_state_sound",
     {"R9", "R12", "R15", "R20", "R21", "R23"},
     false,
     "",
     "the Raft state of each broker is consistent after every step"},
    {"persist_before_send",
     {"R16"},
     false,
     "",
     "a vote, ack or append reply is sent only after the sync that covers it"},
    {"recovery_sound",
     {"R22", "R24", "R25"},
     false,
     restarts,
     "a restart finds everything the broker confirmed, and nothing that was truncated"},
    {"operations_safe",
     {"R27", "R28", "R29"},
     false,
     "drill",
     "a broker refuses a wrong directory or peer, and a repair loses only what the manual says"},
    {"requests_sound",
     {"R30", "R31"},
     false,
     "request add_voter remove_voter replace_voter joint_change force_leader",
     "the newest accepted reassignment wins, and administrative or wrong requests get the "
     "documented reaction"},
    {"dedup_sound", {"B9", "B10"}, false, "", "the producer table matches the log"},
    {"retention_sound",
     {"B11"},
     false,
     "",
     "retention and deletion remove only records that they may remove"},
    {"lookups_sound",
     {"B17"},
     false,
     "",
     "ListOffsets returns the right offset, also for a time within a compressed batch"},
    {"polls_answered",
     {"B18"},
     false,
     "",
     "a waiting fetch is answered when a record comes, or when its time is over"},
    {"groups_sound",
     {"G1", "G2", "G5", "G6"},
     false,
     "",
     "a partition has one owner per generation, former members cannot commit, and rebalances have "
     "causes"},
    {"commits_survive", {"G3"}, false, "", "acknowledged offsets and deletions of groups survive"},
    {"clean_shutdown",
     {"B15"},
     false,
     "shutdown rolling_restart",
     "after a graceful stop everything the broker accepted is durable"},
    {"recovers",
     {"L1", "L2", "L3"},
     true,
     "",
     "after the faults every partition has a leader and makes progress"},
    {"all_requests_answered",
     {"L4", "B13", "B20"},
     true,
     "",
     "every request gets an answer in time"},
    {"progress_during_faults",
     {"L5", "L6", "L7", "L9", "L10", "L11"},
     true,
     "",
     "during the faults healthy quorums keep committing, followers catch up, leaderships "
     "return to the preferred replicas, and graceful stops end"},
    {"acks_continue",
     {"L12"},
     true,
     "",
     "no partition leaves its producers without an acknowledgement for longer than "
     "expect.max_ack_gap"},
    {"groups_progress",
     {"G4"},
     true,
     "",
     "after the faults every consumer group becomes stable and reads its partitions to the end"},
    {"space_returned",
     {"L8"},
     true,
     "",
     "brokers give back the disk space that they do not use, also on a full disk"},
    {"replicas_identical",
     {"L3"},
     true,
     "",
     "after the faults all replicas of a partition are identical"},
    {"checks_hold", {"CHECK"}, false, "", "no assertion of the broker fails"},
};

constexpr std::array<std::string_view, 29> anomalies = {
    "LOST_ACKED",          "DUPLICATE",        "ABORTED_READ",         "PHANTOM",
    "WRONG_PARTITION",     "READ_BEFORE_SEND", "CORRUPT_RECORD",       "INCONSISTENT_OFFSET",
    "ACK_OFFSET_MISMATCH", "REALTIME_REORDER", "PRODUCER_REORDER",     "POLL_NONMONOTONIC",
    "POLL_SKIP",           "OFFSET_GAP",       "READ_THEN_LOST",       "READ_ABOVE_HW",
    "HW_REGRESSION",       "HW_AHEAD",         "ACK_BEFORE_DURABLE",   "REPLICA_DIVERGENCE",
    "COMMITTED_TRUNCATED", "TORN_BATCH",       "ACKED_AFTER_DELETION", "GROUP_SKIP",
    "COMMIT_LOST",         "DELETION_LOST",    "PHANTOM_OFFSET",       "TWO_OWNERS",
    "ZOMBIE_COMMIT",
};

struct EventRow {
    std::string_view name;
    std::string_view meaning;
};

// Events of the simulation; the probes of the broker are events, too.
constexpr EventRow event_rows[] = {
    {"node_up", "a broker starts"},
    {"node_down", "a broker's process ends"},
    {"node_recovered", "a broker has read all its logs, and serves"},
    {"fault_started", "a fault begins"},
    {"fault_ended", "a fault ends"},
    {"step_done", "a step of the workload has passed all its messages to the producers"},
    {"wal_sync_failed", "a sync reported an error"},
    {"response_lost", "a response to a client was lost"},
    {"first_reply_after_restart", "a restarted broker sends its first reply"},
    {"producer_retry", "a producer retries a batch"},
    {"producer_expired", "a producer gives up a batch after its delivery timeout"},
    {"member_joining", "a member begins to join its group; the broker is the coordinator"},
    {"member_assigned", "a member has its assignment; the broker is the coordinator"},
    {"offsets_committed", "a member's commit is acknowledged; the broker is the coordinator"},
    {"rare_probe", "a broker reaches a probe that no broker has reached for half a second"}};

constexpr auto events = [] {
    std::array<std::string_view, std::size(event_rows)> names;
    std::ranges::transform(event_rows, names.begin(), &EventRow::name);
    return names;
}();

constexpr std::array<std::string_view, 7> of_partitions = {
    "leader_elected",     "leader_stepped_down", "log_truncated",    "raft_committed",
    "snapshot_installed", "log_compacted",       "log_start_applied"};

constexpr std::array<std::string_view, 13> notes = {
    "judge.duplicate_allowed",   "judge.lost_excused",
    "judge.recovered",           "judge.unseen",
    "judge.committed_unhandled", "judge.skipped_by_reset",
    "judge.skipped_by_admin",    "judge.expired_unhandled",
    "judge.not_reached",         "judge.repeated_uncommitted",
    "judge.repeated_by_zombie",  "judge.repeated_by_reset",
    "judge.repeated_by_rewind"};

}  // namespace

std::span<const PropertyRow> property_table() {
    return properties;
}
std::span<const std::string_view> anomaly_codes() {
    return anomalies;
}
std::span<const std::string_view> world_events() {
    return events;
}
std::string_view meaning_of_event(std::string_view name) {
    if (std::optional<broker::Probe> const probe = broker::probe_named(name)) {
        return broker::probe_meanings[static_cast<std::size_t>(*probe)];
    }
    const auto* const row = std::ranges::find(event_rows, name, &EventRow::name);
    return row == std::end(event_rows) ? "" : row->meaning;
}
std::span<const std::string_view> partition_events() {
    return of_partitions;
}
std::span<const std::string_view> judge_notes() {
    return notes;
}

bool is_invariant(std::string_view id) {
    return std::any_of(std::begin(properties), std::end(properties), [&](const PropertyRow& row) {
        return std::find(row.ids.begin(), row.ids.end(), id) != row.ids.end();
    });
}

std::optional<std::string_view> threats_of(std::string_view name) {
    // Unlike the other rules of recovery_sound, these two can fail without a restart: a leader that
    // sends a snapshot or truncates a follower's log suffices.
    if (name == "R22" || name == "R25") {
        return "";
    }
    for (const PropertyRow& row : properties) {
        if (row.name == name || std::ranges::count(row.ids, name) > 0) {
            return row.threats;
        }
    }
    return std::nullopt;
}

std::vector<std::string_view> ids_of_property(std::string_view name) {
    std::vector<std::string_view> ids;
    bool const group = name == "safety" || name == "liveness";
    for (const PropertyRow& row : properties) {
        bool const member = name == any_property || (group && row.liveness == (name == "liveness"));
        if (row.name == name || member) {
            ids.insert(ids.end(), row.ids.begin(), row.ids.end());
        }
        for (std::string_view const id : row.ids) {
            if (id == name && ids.empty()) {
                ids.push_back(id);
            }
        }
    }
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
}

}  // namespace brokersim
